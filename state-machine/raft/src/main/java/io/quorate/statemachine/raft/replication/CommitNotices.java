package io.quorate.statemachine.raft.replication;

/**
 * Decides which commit index a follower is told. While entries keep coming, that index rises once per delay, so the follower applies them
 * in one store batch and wakes its apply thread once. An older commit index is always safe to tell. One thread at a time may write.
 */
final class CommitNotices {
    private final long delayNanos;
    private volatile long toldIndex = -1;
    private long raisedNanos;

    CommitNotices(long delayNanos) {
        this.delayNanos = delayNanos;
    }

    /** The index in the last notice. If that was lost, the next heartbeat repeats it. */
    long toldIndex() {
        return toldIndex;
    }

    /**
     * Returns the index to put into a request.
     *
     * @param committed the highest index that the request may carry
     * @param urgent true if nothing may be held back
     */
    long tell(long committed, boolean urgent, long nowNanos) {
        if (urgent || toldIndex < 0 || committed < toldIndex || nowNanos - raisedNanos >= delayNanos) {
            toldIndex = committed;
            raisedNanos = nowNanos;
        }
        return toldIndex;
    }
}
