package io.quorate.paxos.core;

import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;

/**
 * Keeps at most one tick for all groups in the queue of a node's event loops, and measures that queue by the tick's wait. While the node
 * is behind, ticks become rarer, because each costs an event for every active group. Times are milliseconds that never fall. Thread-safe.
 */
public final class TickQueue {
    /** A wait is forgotten over this many times its length, so that a short gap in the work lets no timeout expire. */
    private static final int MEMORY = 4;

    private final long tickMillis;
    private boolean queued;
    private long queuedAt;
    private long ranAt;
    private long lastWaitMillis;
    private long peakMillis;

    public TickQueue(long now, long tickMillis) {
        this.tickMillis = tickMillis;
        this.queuedAt = now - Timeout.TICK.of(tickMillis, Slowdown.MAX);
        this.ranAt = now;
    }

    /**
     * Returns true if the caller must now queue a tick, which calls {@link #ran} when it leaves the queue.
     *
     * @param slowdown makes the ticks rarer
     */
    public synchronized boolean offer(long now, Slowdown slowdown) {
        if (queued
                || now - ranAt < lastWaitMillis
                || slowdown.isShort() && now - queuedAt < Timeout.TICK.of(tickMillis, slowdown)) {
            return false;
        }
        queued = true;
        queuedAt = now;
        return true;
    }

    /** Reports that the tick has left the queue. */
    public synchronized void ran(long now) {
        lastWaitMillis = waitMillis(now);
        peakMillis = delayMillis(now);
        ranAt = now;
        queued = false;
    }

    /** Returns the longest recent wait, including one that has not ended. */
    public synchronized long delayMillis(long now) {
        return Math.max(waitMillis(now), peakMillis - Math.max(0, now - ranAt) / MEMORY);
    }

    /** The ordinary timeouts allow for a wait of one tick. */
    private long waitMillis(long now) {
        return queued ? Math.max(0, now - queuedAt - tickMillis) : 0;
    }
}
