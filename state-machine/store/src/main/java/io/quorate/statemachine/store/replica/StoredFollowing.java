package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.FollowedLog;

/** What a log follows as a row of {@link Keyspace#SYSTEM}: the only one that a standby does not take from its primary. */
final class StoredFollowing {
    static final Bytes KEY = Bytes.utf8("following");

    private StoredFollowing() {}

    static FollowedLog load(StateStore store, LogBeginning beginning) {
        return store.view(Keyspace.SYSTEM).get(KEY).map(FollowedLog::load).orElseGet(beginning::followed);
    }

    /** Adds what changed since the last call. */
    static void drain(FollowedLog followed, StateBatch batch) {
        followed.drainChange().ifPresent(changed -> batch.put(Keyspace.SYSTEM, KEY, changed));
    }
}
