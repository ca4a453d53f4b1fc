package io.quorate.wal.stripe.store;

import io.quorate.wal.resource.RateLimiter;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Keeps work in the background to so many bytes a second, and to a part of the time, by letting it wait. For one thread. */
final class Pace {
    /** What was not used earlier than this is not made up for. */
    private static final Duration MOST_BEHIND = Duration.ofSeconds(2);

    /** After a step that was long for another reason than a busy machine: a node has read a whole file. */
    private static final long MOST_REST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LongSupplier clockNanos;
    private final LongConsumer parkNanos;
    private final long bytesPerSecond;
    private final int restsForWork;
    private final RateLimiter limiter;
    /** Since when there was no wait. */
    private long workingSinceNanos;

    /** @param bytesPerSecond 0 for no limit */
    Pace(long bytesPerSecond) {
        this(bytesPerSecond, 0);
    }

    /**
     * The same for work that leaves time to others.
     *
     * @param restsForWork how much longer to wait than the work before took: where a machine is busy, it takes longer, and so does the wait
     */
    Pace(long bytesPerSecond, int restsForWork) {
        this(bytesPerSecond, restsForWork, System::nanoTime, LockSupport::parkNanos);
    }

    /** @param parkNanos waits that long, or less */
    Pace(long bytesPerSecond, int restsForWork, LongSupplier clockNanos, LongConsumer parkNanos) {
        this.clockNanos = clockNanos;
        this.parkNanos = parkNanos;
        this.workingSinceNanos = clockNanos.getAsLong();
        this.limiter = new RateLimiter(MOST_BEHIND, workingSinceNanos);
        this.bytesPerSecond = bytesPerSecond;
        this.restsForWork = restsForWork;
    }

    /** Waits until as many bytes more may have been worked on. */
    void spend(long bytes) {
        long now = clockNanos.getAsLong();
        long restNanos = Math.min(MOST_REST_NANOS, restsForWork * (now - workingSinceNanos));
        long rested = now + Math.max(restNanos, limiter.spend(bytes, bytesPerSecond, now));
        for (long left = rested - now; left > 0 && !Thread.currentThread().isInterrupted(); ) {
            parkNanos.accept(left);
            left = rested - clockNanos.getAsLong();
        }
        workingSinceNanos = clockNanos.getAsLong();
    }
}
