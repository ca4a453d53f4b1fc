package io.quorate.statemachine.store.apply;

/**
 * The apply versions from which a replica may have to replay its log: that of its newest checkpoint, where every start begins, and that of
 * the one before, to which a recovery falls back after damage. The log's beginning stands in for a missing checkpoint.
 *
 * <p>Only the opened checkpoint is read, so an earlier one counts as having the same version. Thread-safe.
 */
final class CheckpointVersions {
    private int fallback;
    private int newest;
    private long newestIndex = -1;

    CheckpointVersions(int first) {
        fallback = first;
        newest = first;
    }

    /** The state was opened from a checkpoint, or empty at index -1. */
    synchronized void opened(int version, long index) {
        fallback = version;
        newest = version;
        newestIndex = index;
    }

    /**
     * A checkpoint is durable. One at the index of the newest replaces nothing.
     *
     * @param version was in force at or before its index
     */
    synchronized void written(int version, long index) {
        if (index > newestIndex) {
            fallback = newest;
            newestIndex = index;
        }
        if (index == newestIndex) {
            newest = version;
        }
    }

    synchronized int newest() {
        return newest;
    }

    synchronized int oldest() {
        return Math.min(fallback, newest);
    }

    /**
     * Returns true if a checkpoint would end, or help to end, the need for an older version than the one in force.
     *
     * @param hasChanges whether entries were applied after the newest checkpoint
     */
    synchronized boolean isCheckpointDue(int current, boolean hasChanges) {
        return newest < current || fallback < current && hasChanges;
    }
}
