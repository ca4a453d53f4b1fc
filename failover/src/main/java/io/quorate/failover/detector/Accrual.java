package io.quorate.failover.detector;

import java.util.Arrays;

/**
 * An accrual failure detector (Hayashibara et al., 2004) with a fixed threshold. It takes the recent intervals between answers as
 * normally distributed, so a node that answers irregularly is given more time.
 */
final class Accrual {
    private static final int WINDOW = 64;

    /** A normal variable exceeds its mean by this many deviations with probability 1e-8, which is phi = 8. */
    private static final double DEVIATIONS = 5.612;

    private final long[] intervals = new long[WINDOW];
    private final double minDeviation;
    private int next;

    Accrual(long expectedMillis) {
        Arrays.fill(intervals, expectedMillis);
        minDeviation = expectedMillis / 5.0;
    }

    void add(long intervalMillis) {
        intervals[next] = intervalMillis;
        next = (next + 1) % WINDOW;
    }

    /** Returns the silence at which phi reaches the threshold. */
    long limitMillis() {
        double mean = Arrays.stream(intervals).average().orElseThrow();
        double variance = Arrays.stream(intervals)
                        .mapToDouble(each -> (each - mean) * (each - mean))
                        .sum()
                / WINDOW;
        return Math.round(mean + DEVIATIONS * Math.max(minDeviation, Math.sqrt(variance)));
    }
}
