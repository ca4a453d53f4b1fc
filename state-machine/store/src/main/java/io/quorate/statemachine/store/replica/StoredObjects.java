package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.stripe.StripedObjects;
import java.util.Optional;

/** Striped objects as rows of {@link Keyspace#SYSTEM}: "objects/" and a name to what there is of that name; without a name
 * the policy for the committed log. */
final class StoredObjects {
    private static final String PREFIX = "objects/";
    /** The first key behind all of them. */
    private static final Bytes BEHIND = Bytes.utf8("objects0");

    private StoredObjects() {}

    static StripedObjects load(StateStore store) {
        StripedObjects objects = new StripedObjects();
        store.view(Keyspace.SYSTEM).scan(Bytes.utf8(PREFIX), Optional.of(BEHIND), (key, stored) -> {
            objects.load(key.utf8().substring(PREFIX.length()), stored);
            return true;
        });
        return objects;
    }

    static boolean isKey(Bytes key) {
        return key.compareTo(Bytes.utf8(PREFIX)) >= 0 && key.compareTo(BEHIND) < 0;
    }

    /** Adds what changed since the last call. */
    static void drain(StripedObjects objects, StateBatch batch) {
        objects.drainChanges().forEach((name, stored) -> {
            Bytes key = Bytes.utf8(PREFIX + name);
            if (stored.isPresent()) {
                batch.put(Keyspace.SYSTEM, key, stored.get());
            } else {
                batch.delete(Keyspace.SYSTEM, key);
            }
        });
    }
}
