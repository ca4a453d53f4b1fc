package io.quorate.wal.resource;

import java.time.Duration;

/**
 * Keeps background work to a rate: a token bucket that may run into debt, so that a step can have any size. Each call names the rate, because
 * that changes with the node's load. Pure: the caller passes a monotonic time, and does the waiting. Not thread-safe.
 */
public final class RateLimiter {
    private static final double NANOS_PER_SECOND = 1e9;

    private final long creditNanos;

    /** The time at which the work so far is paid for. */
    private long paidNanos;

    /**
     * Creates a limiter that has no debt, and gathers credit from the given time.
     *
     * @param credit how much unused time later work may make up for. With none, each step is followed by its full pause
     */
    public RateLimiter(Duration credit, long sinceNanos) {
        this.creditNanos = credit.toNanos();
        this.paidNanos = sinceNanos;
    }

    static long nanosFor(long bytes, long bytesPerSecond) {
        return bytesPerSecond == 0 ? 0 : (long) (bytes * NANOS_PER_SECOND / bytesPerSecond);
    }

    /**
     * Counts a step, and returns how long the caller must wait before the next one.
     *
     * @param bytesPerSecond 0 for no limit
     */
    public long spend(long bytes, long bytesPerSecond, long nowNanos) {
        paidNanos = nowNanos - unusedNanos(nowNanos) + nanosFor(bytes, bytesPerSecond);
        return waitNanos(nowNanos);
    }

    /** Returns how long the caller must still wait, or 0. */
    public long waitNanos(long nowNanos) {
        return Math.max(0, paidNanos - nowNanos);
    }

    /** Uses up the credit, and returns the bytes that it allows. This serves a caller that must know the size of a step beforehand. */
    public long takeBytes(long bytesPerSecond, long nowNanos) {
        long unused = Math.max(0, unusedNanos(nowNanos));
        paidNanos = nowNanos + waitNanos(nowNanos);
        return (long) (unused / NANOS_PER_SECOND * bytesPerSecond);
    }

    /** Negative for a debt. */
    private long unusedNanos(long nowNanos) {
        return Math.min(creditNanos, nowNanos - paidNanos);
    }
}
