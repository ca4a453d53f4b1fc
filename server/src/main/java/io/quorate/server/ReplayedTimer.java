package io.quorate.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;

/**
 * Copies a histogram of seconds into a Micrometer timer, which is the only kind of meter that Micrometer's Prometheus registry gives
 * {@code _bucket} series. A timer takes only single values, so this records as many as each bucket has gained, placed within their
 * buckets so that the sum is right too. Not thread-safe.
 */
final class ReplayedTimer {
    /** A longer history from before the timer existed is left out, which changes no rate. */
    private static final long MAX_HISTORY = 1_000_000;

    private static final double NANOS_PER_SECOND = 1e9;

    private final Timer timer;
    /** The upper bounds, without the infinite one. */
    private final long[] boundsNanos;
    /** The values in each bucket at the last update; null before the first. */
    private long[] seen;

    private double seenNanos;
    /** What the recorded values lack of the histogram's sum. */
    private double owedNanos;

    /** @param counts the number of values up to each bound in seconds, of which the last is infinite */
    ReplayedTimer(MeterRegistry registry, String name, List<Tag> tags, String help, SortedMap<Double, Long> counts) {
        boundsNanos = counts.headMap(Double.POSITIVE_INFINITY).keySet().stream()
                .mapToLong(seconds -> Math.round(seconds * NANOS_PER_SECOND))
                .toArray();
        timer = Timer.builder(name)
                .tags(tags)
                .description(help)
                .serviceLevelObjectives(
                        Arrays.stream(boundsNanos).mapToObj(Duration::ofNanos).toArray(Duration[]::new))
                .register(registry);
    }

    Timer meter() {
        return timer;
    }

    /** A histogram in which a bucket has shrunk began again at zero. */
    void update(SortedMap<Double, Long> counts, double sumSeconds) {
        long[] now = counts.values().stream().mapToLong(Long::longValue).toArray();
        for (int i = now.length - 1; i > 0; i--) {
            now[i] -= now[i - 1];
        }
        double nowNanos = sumSeconds * NANOS_PER_SECOND;
        if (seen != null || counts.get(counts.lastKey()) <= MAX_HISTORY) {
            long[] gained = now.clone();
            for (int i = 0; seen != null && i < now.length; i++) {
                gained[i] -= seen[i];
            }
            boolean reset = Arrays.stream(gained).anyMatch(count -> count < 0);
            owedNanos += reset ? nowNanos : nowNanos - seenNanos;
            record(reset ? now : gained);
        }
        seen = now;
        seenNanos = nowNanos;
    }

    private void record(long[] gained) {
        double spare = owedNanos;
        double room = 0;
        for (int i = 0; i < gained.length; i++) {
            spare -= (double) gained[i] * lowest(i);
            room += i < boundsNanos.length ? (double) gained[i] * (boundsNanos[i] - lowest(i)) : 0;
        }
        double share = room == 0 ? 0 : Math.max(0, Math.min(1, spare / room));
        for (int i = 0; i < gained.length; i++) {
            double above = i < boundsNanos.length
                    ? share * (boundsNanos[i] - lowest(i))
                    : Math.max(0, spare - room) / Math.max(1, gained[i]);
            long nanos = lowest(i) + Math.round(above);
            for (long left = gained[i]; left > 0; left--) {
                timer.record(nanos, TimeUnit.NANOSECONDS);
            }
            owedNanos -= (double) gained[i] * nanos;
        }
    }

    private long lowest(int bucket) {
        return bucket == 0 ? 0 : boundsNanos[bucket - 1] + 1;
    }
}
