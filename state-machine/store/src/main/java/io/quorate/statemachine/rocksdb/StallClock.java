package io.quorate.statemachine.rocksdb;

/** Measures how long a store's writer waits, including a wait that has not ended. Times are those of one monotonic clock. Thread-safe. */
public final class StallClock {
    private static final double WINDOW_NANOS = 30e9;
    private static final double LASTING_SHARE = 0.5;

    private boolean waiting;
    private long changedNanos;
    private long totalNanos;
    /** The exponential average of the share of time spent waiting, at {@link #changedNanos}. */
    private double share;

    /** Notes that a wait begins or ends. */
    public synchronized void setWaiting(boolean now, long nowNanos) {
        totalNanos = totalNanos(nowNanos);
        share = shareAt(nowNanos);
        changedNanos = nowNanos;
        waiting = now;
    }

    public synchronized long totalNanos(long nowNanos) {
        return totalNanos + (waiting ? elapsed(nowNanos) : 0);
    }

    /** Returns true if the writer has waited for most of the last half minute. */
    public synchronized boolean isLasting(long nowNanos) {
        return shareAt(nowNanos) > LASTING_SHARE;
    }

    private double shareAt(long nowNanos) {
        double kept = Math.exp(-elapsed(nowNanos) / WINDOW_NANOS);
        return share * kept + (waiting ? 1 - kept : 0);
    }

    private long elapsed(long nowNanos) {
        return Math.max(0, nowNanos - changedNanos);
    }
}
