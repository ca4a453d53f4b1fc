package io.quorate.failover.detector;

import io.quorate.topology.api.Stable;
import java.time.Duration;
import java.util.Objects;

/**
 * The timings of a health monitor, each from 1 ms to one hour. All nodes of a cluster should use the same.
 *
 * @param pollInterval how often each node is polled; at least 20 ms
 * @param toleratedPause how late an answer may be without raising any suspicion; at least two poll intervals
 * @param degradeAfter how long a symptom must last before the state is {@link Health#DEGRADED}
 * @param recoverAfter how long all symptoms must be gone before the state improves; up to four times as long after relapses
 * @param slowFsync a disk that syncs faster than this is never called slow
 * @param diskTimeout a node whose fsync hangs or fails for this long is {@link Health#FAILED}
 */
@Stable
public record HealthSettings(
        Duration pollInterval,
        Duration toleratedPause,
        Duration degradeAfter,
        Duration recoverAfter,
        Duration slowFsync,
        Duration diskTimeout) {
    public HealthSettings {
        check("pollInterval", pollInterval, 20);
        check("toleratedPause", toleratedPause, 2 * pollInterval.toMillis());
        check("degradeAfter", degradeAfter, 1);
        check("recoverAfter", recoverAfter, 1);
        check("slowFsync", slowFsync, 1);
        check("diskTimeout", diskTimeout, 1);
    }

    private static void check(String name, Duration value, long minMillis) {
        Objects.requireNonNull(value, name);
        if (value.compareTo(Duration.ofMillis(minMillis)) < 0 || value.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException(
                    name + " is " + value + ", but must be from " + minMillis + " ms to one hour");
        }
    }

    /** Returns the defaults, for round trips far below 500 ms. */
    public static HealthSettings lan() {
        return new HealthSettings(
                Duration.ofMillis(500),
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                Duration.ofSeconds(5),
                Duration.ofMillis(10),
                Duration.ofSeconds(20));
    }

    /** Returns settings for round trips far below 3 s. */
    public static HealthSettings wan() {
        return new HealthSettings(
                Duration.ofSeconds(2),
                Duration.ofSeconds(5),
                Duration.ofSeconds(8),
                Duration.ofSeconds(15),
                Duration.ofMillis(10),
                Duration.ofSeconds(20));
    }

    long tickMillis() {
        return pollInterval.toMillis() / 2;
    }

    long pollTimeoutMillis() {
        return pollInterval.toMillis() + 3 * toleratedPause.toMillis();
    }

    /** Returns the time in which a lost poll times out and the next one is answered. */
    long settleMillis() {
        return pollTimeoutMillis() + pollInterval.toMillis();
    }
}
