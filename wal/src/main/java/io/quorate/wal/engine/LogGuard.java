package io.quorate.wal.engine;

import io.quorate.topology.PeerId;

/**
 * What the node knows about a replica's log beyond the engine's own files. Consensus assumes that a voter never forgets; this limits the
 * damage if a disk goes back to an image. Thread-safe.
 */
public interface LogGuard {
    /** Knows nothing and objects to nothing. */
    LogGuard NONE = new LogGuard() {};

    /** Returns an index that this replica had applied before it was opened, and that its log still reaches; -1 if none is known. */
    default long appliedBefore() {
        return -1;
    }

    /** Returns false if a candidate, which may be this replica, must not be elected with this replica's help. */
    default boolean mayElect(PeerId candidate) {
        return true;
    }

    /** Returns true if a peer's log is known to have forked from this replica's. */
    default boolean hasForked(PeerId peer) {
        return false;
    }

    /** Compares logs with a leader whose checkpoint is about to replace this replica's data. May block for seconds. */
    default boolean mayInstallFrom(PeerId leader) {
        return true;
    }

    /** Reports that the leader has another entry at an index that this replica has applied. The node stops the replica. */
    default void forkedAt(long index) {}
}
