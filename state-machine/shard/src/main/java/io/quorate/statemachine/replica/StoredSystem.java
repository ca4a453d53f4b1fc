package io.quorate.statemachine.replica;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.apply.SystemState;

/** What entries of the log's own change, as rows of {@link io.quorate.statemachine.store.Keyspace#SYSTEM}. */
final class StoredSystem {
    private StoredSystem() {}

    static SystemState load(StateStore store, Application application, LogBeginning beginning) {
        return new SystemState(
                StoredVersions.load(store, application, beginning.versions()),
                StoredSlots.load(store),
                StoredObjects.load(store),
                StoredFollowing.load(store, beginning));
    }

    /** Adds what changed since the last call. */
    static void drain(SystemState system, StateBatch batch) {
        StoredVersions.drain(system.versions(), batch);
        StoredSlots.drain(system.slots(), batch);
        StoredObjects.drain(system.objects(), batch);
        StoredFollowing.drain(system.followed(), batch);
    }
}
