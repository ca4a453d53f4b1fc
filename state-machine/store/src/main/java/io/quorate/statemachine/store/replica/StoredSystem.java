package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.apply.CurrentNumbering;
import io.quorate.wal.apply.SystemState;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.FollowedLog;
import io.quorate.wal.ship.Numbering;

/** What entries of the log's own change, as rows of {@link Keyspace#SYSTEM}. */
final class StoredSystem {
    private static final Bytes NUMBERING = Bytes.utf8("numbering1");

    private StoredSystem() {}

    static SystemState load(StateStore store, Application application, LogBeginning beginning) {
        FollowedLog followed = StoredFollowing.load(store, beginning);
        Numbering numbering = store.view(Keyspace.SYSTEM)
                .get(NUMBERING)
                .filter(row -> !followed.isCopying())
                .map(Numbering::decode)
                .orElse(Numbering.FIRST);
        return new SystemState(
                StoredVersions.load(store, application, beginning.versions()),
                StoredSlots.load(store),
                StoredObjects.load(store),
                followed,
                new CurrentNumbering(numbering));
    }

    /** Adds what changed since the last call. */
    static void drain(SystemState system, StateBatch batch) {
        StoredVersions.drain(system.versions(), batch);
        StoredSlots.drain(system.slots(), batch);
        StoredObjects.drain(system.objects(), batch);
        StoredFollowing.drain(system.followed(), batch);
        system.numbering().drainChange().ifPresent(changed -> {
            if (changed.equals(Numbering.FIRST)) {
                batch.delete(Keyspace.SYSTEM, NUMBERING);
            } else {
                batch.put(Keyspace.SYSTEM, NUMBERING, changed.encode());
            }
        });
    }
}
