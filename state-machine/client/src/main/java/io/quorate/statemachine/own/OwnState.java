package io.quorate.statemachine.own;

import io.quorate.statemachine.app.ApplyContext;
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
 * <p>Queries may run beside each other. Every other method runs alone, so the state needs no lock, and a slow call delays writes.
 */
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
     */
    Bytes query(Bytes query) throws Exception;

    /**
     * Saves the state as regular files and directories in an empty directory. Quorate checksums and syncs them. One save runs at a time.
     *
     * @return {@link Saver#DONE}, or the rest of the work, which must write the state as it was during this call
     * @throws Exception discards this save; the previous one and the log stay
     */
    Saver save(Path directory) throws Exception;

    /**
     * Returns a value that is equal for equal states, however they were saved and opened. Without one, {@code quorate verify} reports that
     * it cannot compare the replicas. Writes wait for it, so a large state should maintain it in {@link #apply}.
     */
    default Optional<Bytes> digest() throws Exception {
        return Optional.empty();
    }

    /**
     * Tells the state which apply version is in force, so that it can save and hash itself as the other builds of that version do. It is
     * called before any other method with the version of the save, and again whenever the log raises the version.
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

    /** Releases connections and memory. It need not write anything. */
    default void close() throws Exception {}

    /** The part of a save that runs while entries are applied again. */
    @FunctionalInterface
    interface Saver {
        /** Says that the save is complete. */
        Saver DONE = () -> {};

        /** Writes the remaining files. It is called exactly once. */
        void finish() throws Exception;
    }
}
