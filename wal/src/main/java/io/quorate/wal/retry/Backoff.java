package io.quorate.wal.retry;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** Pauses that double from {@code first} up to {@code longest}, in the caller's unit of time. */
public record Backoff(long first, long longest) {
    public Backoff {
        if (first < 0 || longest < 0) {
            throw new IllegalArgumentException("backoff from " + first + " to " + longest);
        }
    }

    public static Backoff inNanos(Duration first, Duration longest) {
        return new Backoff(first.toNanos(), longest.toNanos());
    }

    /** @param failures in a row before this one, from 0 */
    public long pause(int failures) {
        int doublings = Math.min(failures, Long.SIZE - 1);
        return first > longest >> doublings ? longest : first << doublings;
    }

    /** The same, less up to half at random, so that callers do not return in step. */
    public long pause(int failures, RandomGenerator random) {
        long full = pause(failures);
        return full - random.nextLong(full / 2 + 1);
    }

    /** Returns the pause that follows another one, or the first for 0. */
    public long after(long previous) {
        return previous > longest / 2 ? longest : Math.max(pause(0), 2 * previous);
    }
}
