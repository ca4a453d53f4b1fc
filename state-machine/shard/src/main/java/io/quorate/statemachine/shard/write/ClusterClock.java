package io.quorate.statemachine.shard.write;

import java.util.function.LongSupplier;

/**
 * Cluster time: where this leader found it, plus its monotonic elapsed time since it began to lead. No jump of a wall clock
 * moves it, and it stands still without a leader. Only the first leader of a shard's life looks at its wall clock, to begin
 * somewhere. Thread-safe.
 */
public final class ClusterClock {
    private final LongSupplier committedMillis;
    private final LongSupplier nanoTime;
    private final LongSupplier wallMillis;
    private long term = -1;
    private long baseMillis;
    private long baseNanos;

    /** @param committedMillis where a new term begins; 0 before the first batch */
    public ClusterClock(LongSupplier committedMillis, LongSupplier nanoTime, LongSupplier wallMillis) {
        this.committedMillis = committedMillis;
        this.nanoTime = nanoTime;
        this.wallMillis = wallMillis;
    }

    /** Time to stamp on a batch that is submitted in a term. */
    public synchronized long now(long currentTerm) {
        if (currentTerm != term) {
            long committed = committedMillis.getAsLong();
            baseMillis = committed > 0 ? committed : Math.max(1, wallMillis.getAsLong());
            baseNanos = nanoTime.getAsLong();
            term = currentTerm;
        }
        return baseMillis + (nanoTime.getAsLong() - baseNanos) / 1_000_000;
    }

    /** Returns true if a term has its starting point. */
    synchronized boolean runsIn(long currentTerm) {
        return term == currentTerm;
    }

    /** Continues from the last committed time, as at the start of a term. */
    synchronized void restart() {
        term = -1;
    }

    /** Wall time less cluster time; that may change until the first batch of a term. */
    public synchronized long behindMillis(long currentTerm) {
        return wallMillis.getAsLong() - (currentTerm == term ? now(term) : committedMillis.getAsLong());
    }
}
