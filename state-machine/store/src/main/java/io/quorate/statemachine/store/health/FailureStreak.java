package io.quorate.statemachine.store.health;

import java.time.Duration;
import java.util.Optional;

/**
 * Tells a bug that fails every call of a request from one caller's bad input. A streak needs several failures without a success between them,
 * and is reported only while they go on. Times are nanoseconds of one monotonic clock. Thread-safe.
 */
public final class FailureStreak {
    /** How long a streak of clients' calls is reported after its last failure. */
    public static final Duration OF_CALLS = Duration.ofMinutes(1);

    /** A timer whose handler has failed tries again after five minutes. */
    static final Duration OF_TIMERS = Duration.ofMinutes(6);

    private static final int MIN_FAILURES = 3;

    /** Failures that are further apart do not add up. */
    private static final long MAX_GAP_NANOS = Duration.ofMinutes(10).toNanos();

    private final String subject;
    private final long reportedNanos;

    private volatile long failures;
    private long lastNanos;

    /** @param subject what has failed, such as {@code the command Pay} */
    public FailureStreak(String subject, Duration reported) {
        this.subject = subject;
        this.reportedNanos = reported.toNanos();
    }

    /** Costs one read while there is no streak. */
    public void succeeded() {
        if (failures != 0) {
            synchronized (this) {
                failures = 0;
            }
        }
    }

    public synchronized void failed(long nowNanos) {
        failures = nowNanos - lastNanos > MAX_GAP_NANOS ? 1 : failures + 1;
        lastNanos = nowNanos;
    }

    /** Describes the streak, if there is one. It quotes no exception. */
    public synchronized Optional<String> problem(long nowNanos) {
        return failures >= MIN_FAILURES && nowNanos - lastNanos < reportedNanos
                ? Optional.of(subject + " has thrown an exception in each of its last " + failures + " calls")
                : Optional.empty();
    }
}
