package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.NamedKeys;
import io.quorate.statemachine.store.replica.StoredOwnedKeys;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.OwnedKeys;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * What queries read from: a snapshot, so that all reads of a query see one state, and its position can be named. One snapshot serves
 * all queries until something was written: on a quiet shard it costs nothing, on a busy one a snapshot for each write at most.
 *
 * <p>Guarantee: a lease sees all that was written before it was taken. Thread-safe; the store stays open while a lease is out.
 */
final class QuerySnapshots {
    /** A snapshot with its readers. Guarded by the object around. */
    private static final class Shared {
        private final StateSnapshot snapshot;
        private final StateView view;
        private int readers;

        /** Null until a query asks. Two that ask at once find the same. */
        private volatile OwnedKeys owned;

        Shared(StateSnapshot snapshot) {
            this.snapshot = snapshot;
            this.view = snapshot.view(Keyspace.USER);
        }
    }

    /** One query's hold on a snapshot. */
    final class Lease implements AutoCloseable {
        private final Shared shared;

        private Lease(Shared shared) {
            this.shared = shared;
        }

        /** The owned keys are read only if the query asks for them. */
        StateView view() {
            return NamedKeys.view(this::ownedKeys, shared.view);
        }

        /** Returns the keys that the shard owned in this very state. */
        OwnedKeys ownedKeys() {
            if (shared.owned == null) {
                shared.owned = QuerySnapshots.this.ownedKeys(shared.snapshot.view(Keyspace.SYSTEM));
            }
            return shared.owned;
        }

        Position position() {
            return shared.snapshot.position();
        }

        @Override
        public void close() {
            returned(shared);
        }
    }

    /** The newest; null before the first query and after {@link #drop}. Written under this. */
    private volatile Shared current;

    /** The calls of {@link #withoutSharing} that are under way. Guarded by this. */
    private int unshared;

    private record Decoded(Bytes row, OwnedKeys owned) {}

    /** A busy shard takes a snapshot for each write, and a hash ring may be long. */
    private volatile Decoded decoded = new Decoded(Bytes.EMPTY, OwnedKeys.ALL);

    private record OwnedAt(Position position, OwnedKeys owned) {}

    /** Spares the queries of an own state a read of the store. */
    private volatile Optional<OwnedAt> ownedAt = Optional.empty();

    /** Returns the keys that the shard owns in a store, which must not change during the call. */
    OwnedKeys ownedKeys(StateStore store) {
        Position position = store.position();
        return ownedAt.filter(known -> known.position().equals(position))
                .map(OwnedAt::owned)
                .orElseGet(() -> {
                    OwnedKeys owned = ownedKeys(store.view(Keyspace.SYSTEM));
                    ownedAt = Optional.of(new OwnedAt(position, owned));
                    return owned;
                });
    }

    /** Returns the keys that the shard owns in the state with these system rows. */
    OwnedKeys ownedKeys(StateView system) {
        return StoredOwnedKeys.row(system).map(this::decode).orElse(OwnedKeys.ALL);
    }

    private OwnedKeys decode(Bytes row) {
        Decoded known = decoded;
        if (!known.row().equals(row)) {
            known = new Decoded(row, OwnedKeys.decode(row));
            decoded = known;
        }
        return known.owned();
    }

    /** Does not wait for a lease, which may be opening the store. */
    boolean isEmpty() {
        return current == null;
    }

    synchronized Lease lease(StateStore store) {
        if (current == null
                || current.snapshot.position().index() < store.position().index()) {
            drop();
            current = new Shared(store.snapshot());
        }
        current.readers++;
        Lease lease = new Lease(current);
        if (unshared > 0) {
            drop();
        }
        return lease;
    }

    /**
     * Runs work during which no snapshot outlasts its query. A purge waits for all snapshots from before its write-back of the dirty rows,
     * which changes no position and so outdates none.
     */
    boolean withoutSharing(BooleanSupplier work) {
        synchronized (this) {
            unshared++;
            drop();
        }
        try {
            return work.getAsBoolean();
        } finally {
            synchronized (this) {
                unshared--;
            }
        }
    }

    private synchronized void returned(Shared shared) {
        shared.readers--;
        if (shared != current && shared.readers == 0) {
            shared.snapshot.close();
        }
    }

    /** Lets go of a snapshot that no further query may use, so that what was overwritten since can be freed. */
    synchronized void dropOutdated(StateStore store) {
        if (current != null
                && current.snapshot.position().index() < store.position().index()) {
            drop();
        }
    }

    /** Before the store is closed. */
    synchronized void drop() {
        Shared dropped = current;
        current = null;
        if (dropped != null && dropped.readers == 0) {
            dropped.snapshot.close();
        }
    }
}
