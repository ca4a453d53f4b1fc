package io.quorate.statemachine.store.apply;

import java.time.Duration;

/** Decides when one shard is checkpointed: after so many bytes, after a burst, or after so long with any change. One at a time. Thread-safe. */
public final class CheckpointSchedule {
    private static final Duration RETRY = Duration.ofSeconds(10);
    private static final long FEW_BYTES = 1 << 20;
    private static final int SHARDS_PER_INTERVAL = 200;
    private static final Duration WINDOW = Duration.ofSeconds(3);
    private static final long BURST_BYTES = 32 << 20;
    /** A burst has ended when one window adds less than this fraction of the most that a window has added. */
    private static final int QUIET_DIVISOR = 8;

    /** A checkpoint that would write more than its log has grown waits for at most so many intervals. */
    private static final int COSTLY_INTERVALS = 5;

    private final long intervalNanos;
    private final long bytes;
    private long lastNanos;
    private boolean running;
    private boolean failed;
    private long windowStartNanos;
    private long bytesAtWindowStart;
    private long mostBytesInWindow;
    private boolean busy;

    /** @param nowNanos the interval begins here */
    public CheckpointSchedule(Duration interval, long bytes, long nowNanos) {
        this.intervalNanos = interval.toNanos();
        this.bytes = bytes;
        this.lastNanos = nowNanos;
        this.windowStartNanos = nowNanos;
    }

    /**
     * True if a checkpoint shall be made now; the caller then makes it and reports {@link #finished}.
     *
     * @param pendingBytes applied since the last checkpoint
     */
    public boolean isDue(long pendingBytes, long nowNanos) {
        return isDue(pendingBytes, nowNanos, 1);
    }

    /** The same on a node with this many shards. A checkpoint has a fixed cost, so among hundreds, those with few changes wait longer. */
    public boolean isDue(long pendingBytes, long nowNanos, int shards) {
        return isDue(pendingBytes, nowNanos, shards, 0);
    }

    /**
     * The same for a store with dirty rows. While those exceed the log and writes continue, waiting lets more changes of a row share one write.
     * The size of the log still bounds what a restart must apply.
     */
    public synchronized boolean isDue(long pendingBytes, long nowNanos, int shards, long dirtyBytes) {
        boolean burstEnded = hasBurstEnded(pendingBytes, nowNanos);
        int intervals = pendingBytes < FEW_BYTES ? 1 + shards / SHARDS_PER_INTERVAL : 1;
        if (busy && dirtyBytes >= Math.max(BURST_BYTES, pendingBytes)) {
            intervals = Math.max(intervals, COSTLY_INTERVALS);
        }
        boolean mayTry = !failed || nowNanos - lastNanos >= Math.min(intervalNanos, RETRY.toNanos());
        boolean retry = failed && pendingBytes >= BURST_BYTES;
        boolean due = ((burstEnded || pendingBytes >= bytes || retry) && mayTry)
                || (pendingBytes > 0 && (nowNanos - lastNanos) / intervals >= intervalNanos);
        if (running || !due) {
            return false;
        }
        running = true;
        lastNanos = nowNanos;
        mostBytesInWindow = 0;
        return true;
    }

    /** Returns true if so much log waits for a checkpoint that nothing should postpone it. */
    public boolean isUrgent(long pendingBytes) {
        return pendingBytes >= bytes;
    }

    /** As {@link #isDue}, for a disk that is short of space: true if none has begun in the last ten seconds. */
    public synchronized boolean beginsEarly(long nowNanos) {
        if (running || nowNanos - lastNanos < RETRY.toNanos()) {
            return false;
        }
        running = true;
        lastNanos = nowNanos;
        return true;
    }

    /** As {@link #isDue}, for a checkpoint that should come at once: true unless one is running, or one has failed lately. */
    public synchronized boolean beginsAtOnce(long nowNanos) {
        if (running || failed && nowNanos - lastNanos < RETRY.toNanos()) {
            return false;
        }
        running = true;
        lastNanos = nowNanos;
        return true;
    }

    /** After a burst or a replay, a checkpoint disturbs few writers, and spares a restart from applying all of it again. */
    private boolean hasBurstEnded(long pendingBytes, long nowNanos) {
        if (nowNanos - windowStartNanos < WINDOW.toNanos()) {
            return false;
        }
        long added = pendingBytes >= bytesAtWindowStart ? pendingBytes - bytesAtWindowStart : pendingBytes;
        windowStartNanos = nowNanos;
        bytesAtWindowStart = pendingBytes;
        mostBytesInWindow = Math.max(mostBytesInWindow, added);
        busy = added > 0 && added >= mostBytesInWindow / QUIET_DIVISOR;
        return pendingBytes >= Math.max(BURST_BYTES, bytes / 8) && added < mostBytesInWindow / QUIET_DIVISOR;
    }

    /** It was made, or not: then the next one waits for ten seconds or the interval, however much is pending. */
    public synchronized void finished(boolean made) {
        running = false;
        failed = !made;
    }
}
