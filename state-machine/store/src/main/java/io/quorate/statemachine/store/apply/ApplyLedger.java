package io.quorate.statemachine.store.apply;

import java.io.IOException;

/**
 * A durable upper bound on what a replica has applied. The state itself restarts at a checkpoint, but an entry may be skipped only if no
 * replica has ever applied it ({@link EntrySkips}). Used by the thread that applies.
 */
public interface ApplyLedger extends GatheredEntries.Log {
    /** Returns an index above which nothing was applied before the group was opened. */
    long appliedBefore();

    /** Notes durably that the replica halted, and that it applies nothing after an index without a further note. */
    void parked(long lastApplied) throws IOException;

    /** Returns true if the engine is closing the group and waits for the thread that applies. */
    boolean isClosing();

    /** Returns true if the replica's own log has an applied entry on disk. Raft may apply one that only the other voters have there. */
    default boolean isOnDisk(long index) {
        return true;
    }

    /** The state was opened at an index, in a live directory where the ledger may keep a file until the next opening. */
    default void liveDirectoryWiped(long index) throws IOException {}

    /** Closes such a file. */
    default void release() {}
}
