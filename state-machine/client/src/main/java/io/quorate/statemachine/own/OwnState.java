package io.quorate.statemachine.own;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * One replica's state. After any restart, Quorate opens the last save and applies the later entries again, so the running state need not
 * survive a crash.
 *
 * <p>Queries may run beside each other. Every other method runs alone, so the state needs no lock, and a slow call delays writes. A
 * {@link #view} lets queries and digests run beside writes.
 */
@Stable
public interface OwnState {
    /**
     * Applies one entry. The result and the new state must depend only on the entry and the old state. Nothing is rolled back, so a
     * refusal must leave the state unchanged. The payload shares a larger buffer: use {@link Bytes#compact} on what you keep.
     *
     * @throws Exception halts this replica; the object is then never queried or saved again
     */
    ApplyResult apply(LogEntry entry, ApplyContext context) throws Exception;

    /**
     * Answers a query without changing the state.
     *
     * @throws IllegalArgumentException if the query is malformed; its message goes to the client
     * @throws Exception fails only this query, and the client gets its class and message. A {@code StateStoreException} makes the client
     *     ask another replica instead
     */
    Bytes query(Bytes query) throws Exception;

    /**
     * Answers a query that needs to know the shard's keys, such as a count. Quorate calls this form, whose default calls the other.
     *
     * @param owns answers as {@link io.quorate.statemachine.app.StateView#owns} does, for this state
     */
    default Bytes query(Bytes query, Predicate<Bytes> owns) throws Exception {
        return query(query);
    }

    /**
     * Saves the state as regular files and directories in an empty directory. Quorate checksums and syncs them. One save runs at a time.
     *
     * @return {@link Saver#DONE}, or the rest of the work, which must write the state as it was during this call
     * @throws Exception discards this save; the previous one and the log stay
     */
    Saver save(Path directory) throws Exception;

    /**
     * Returns a value that is equal for equal states, however they were saved and opened. Without one, {@code quorate verify} reports that
     * it cannot compare the replicas. Writes wait for it, so a large state should offer a {@link #view}, or maintain it in
     * {@link #apply}.
     */
    default Optional<Bytes> digest() throws Exception {
        return Optional.empty();
    }

    /**
     * Tells the state which apply version is in force. Save and hash the state as the older builds of that version do, so that they can
     * open and compare it during a rolling deploy.
     *
     * <p>The first call precedes every other method, including {@link MemoryState#readFrom}. It gives the version under which the save was
     * written, or the first version of a new shard. Each later call comes between two entries, where the log raises the version, and may
     * convert the state as deterministically as {@link #apply}. The version is always one that this build supports.
     *
     * @throws Exception halts this replica
     */
    default void useVersion(int applyVersion) throws Exception {}

    /**
     * Drops data and timers that belong to other shards, as {@link io.quorate.statemachine.app.Application#trim} describes. It is called only
     * if the application implements {@link io.quorate.statemachine.app.Application#trimsSinceVersion}.
     *
     * @return where the next call continues, or empty at the end
     * @throws Exception halts this replica, as in {@link #apply}
     */
    default Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, ApplyContext context)
            throws Exception {
        throw new UnsupportedOperationException("trimsSinceVersion is implemented, but OwnState.trim is not");
    }

    /**
     * Takes one step after a raise of the apply version, as {@link io.quorate.statemachine.app.Application#migrate} describes. It is called only
     * if the application implements {@link io.quorate.statemachine.app.Application#migratesSinceVersion}.
     *
     * @return where the next call continues, or empty at the end
     * @throws Exception halts this replica, as in {@link #apply}
     */
    default Optional<Bytes> migrate(LogEntry entry, Bytes from, ApplyContext context) throws Exception {
        throw new UnsupportedOperationException("migratesSinceVersion is implemented, but OwnState.migrate is not");
    }

    /**
     * Returns a view of the current state that later entries do not change. Queries and digests then run on it, and writes do not wait for
     * them. It is called at most once between two batches, so it should be as cheap as a storage engine's snapshot.
     */
    default Optional<View> view() throws Exception {
        return Optional.empty();
    }

    /** Releases connections and memory. It need not write anything. */
    default void close() throws Exception {}

    /**
     * The state as it was at one LSN. Its methods run on any thread, beside each other and beside those of the state. Several views may be
     * open at once, and all are closed before their state is.
     */
    interface View {
        /** Returns what {@link OwnState#query(Bytes)} would have returned when the view was opened. */
        Bytes query(Bytes query) throws Exception;

        /** Does the same with the keys that the shard owned then. A state that overrides this form must override it here too. */
        default Bytes query(Bytes query, Predicate<Bytes> owns) throws Exception {
            return query(query);
        }

        /** Returns what {@link OwnState#digest} would have returned when the view was opened. */
        Optional<Bytes> digest() throws Exception;

        /** Releases the view. It is called once, after the last query or digest has returned, and should be quick. */
        default void close() throws Exception {}
    }

    /** The part of a save that runs while entries are applied again. */
    @FunctionalInterface
    interface Saver {
        /** Says that the save is complete. */
        Saver DONE = () -> {};

        /** Writes the remaining files. It is called exactly once. */
        void finish() throws Exception;
    }
}
