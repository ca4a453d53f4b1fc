package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.slot.Slots;

/** Replication slots as a row of {@link Keyspace#SYSTEM}. */
final class StoredSlots {
    static final Bytes KEY = Bytes.utf8("slots");

    private StoredSlots() {}

    static Slots load(StateStore store) {
        return store.view(Keyspace.SYSTEM).get(KEY).map(Slots::load).orElseGet(Slots::new);
    }

    /** Adds what changed since the last call. */
    static void drain(Slots slots, StateBatch batch) {
        slots.drainChange().ifPresent(changed -> batch.put(Keyspace.SYSTEM, KEY, changed));
    }
}
