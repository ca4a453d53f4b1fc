package io.quorate.wal.engine;

import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;
import java.util.Arrays;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Tells how long this node's threads wait for a processor, whether because of its own work, other processes or a container's quota. Only
 * liveness may depend on it. It reports no shortage until it has samples. Thread-safe, and reading it costs one volatile read.
 *
 * <p>A scheduler wakes a sleeping thread on time even while hundreds of others starve. The probe therefore also yields, which sends it to
 * the end of the run queue. A single long wait is a pause, for which there is {@link RunningClock}, and does not count here.
 */
public final class CpuShortage {
    private static final long PERIOD_MILLIS = 250;
    private static final int SAMPLES = 16;

    /** The delay is the wait that this many of the samples reach. */
    private static final int LONG_SAMPLES = 3;

    /** An exchange between nodes passes through dozens of threads. The default timeouts allow for this wait in each. */
    private static final long TOLERATED_MILLIS = 25;

    // Guarded by this.
    private final long[] waitsMillis = new long[SAMPLES];
    private int next;

    private volatile long delayMillis;
    private volatile Slowdown slowdown = Slowdown.NONE;

    /** Samples until the timer is shut down. The timer must have no other work, because the probe delays it. */
    void start(ScheduledExecutorService timer) {
        timer.scheduleWithFixedDelay(new Probe(), PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Adds one measured wait for a processor, and forgets the oldest. */
    public synchronized void record(long waitMillis) {
        waitsMillis[next] = waitMillis;
        next = (next + 1) % SAMPLES;
        long[] sorted = waitsMillis.clone();
        Arrays.sort(sorted);
        delayMillis = sorted[SAMPLES - LONG_SAMPLES];
        slowdown = Slowdown.of(delayMillis / TOLERATED_MILLIS);
    }

    /** Returns how long a runnable thread has waited for a processor in the last few seconds. This is for reports only. */
    public long delayMillis() {
        return delayMillis;
    }

    /** Returns the slowdown of this node, from which the rows of {@link Timeout} derive their lengths. */
    public Slowdown slowdown() {
        return slowdown;
    }

    /** Returns true if threads queue for the processors at all, so that work in the background takes time from requests. */
    public boolean isBusy() {
        return delayMillis > 0;
    }

    /** Returns true if the node is so short of CPU that it should put off work which can wait. */
    public boolean isShort() {
        return slowdown.isShort();
    }

    private final class Probe implements Runnable {
        private long endedNanos = System.nanoTime();

        @Override
        public void run() {
            Thread.yield();
            long now = System.nanoTime();
            record(Math.max(0, TimeUnit.NANOSECONDS.toMillis(now - endedNanos) - PERIOD_MILLIS));
            endedNanos = now;
        }
    }
}
