package io.quorate.statemachine.store.metrics;

import com.codahale.metrics.Reservoir;
import com.codahale.metrics.Snapshot;
import com.codahale.metrics.Timer;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.LongStream;

/**
 * A timer that also counts all its values by size, as a histogram of Prometheus does: unlike quantiles, such counts can be added over shards
 * and nodes, and miss nothing between two looks. Lock-free.
 */
public final class BucketTimer extends Timer {
    /** 1, 2.5 and 5 of each power of ten, from 0.1 ms to 50 s. */
    private static final long[] BOUNDS_NANOS = LongStream.iterate(100_000, decade -> 10 * decade)
            .limit(6)
            .flatMap(decade -> LongStream.of(decade, 5 * decade / 2, 5 * decade))
            .toArray();

    private final Buckets buckets;

    /** Without any value. */
    public BucketTimer() {
        this(new Buckets());
    }

    private BucketTimer(Buckets buckets) {
        super(buckets);
        this.buckets = buckets;
    }

    /** How many values were at most so many seconds; the last key is infinity. */
    public SortedMap<Double, Long> countsUpTo() {
        SortedMap<Double, Long> counts = new TreeMap<>();
        long count = 0;
        for (int i = 0; i <= BOUNDS_NANOS.length; i++) {
            count += buckets.counts.get(i);
            counts.put(i < BOUNDS_NANOS.length ? BOUNDS_NANOS[i] / 1e9 : Double.POSITIVE_INFINITY, count);
        }
        return counts;
    }

    /** Returns the upper bound of a bucket, from 0. */
    public static double boundSeconds(int bucket) {
        return BOUNDS_NANOS[bucket] / 1e9;
    }

    private static final class Buckets implements Reservoir {
        private final RecentReservoir recent = new RecentReservoir();
        private final AtomicLongArray counts = new AtomicLongArray(BOUNDS_NANOS.length + 1);

        @Override
        public void update(long nanos) {
            int found = Arrays.binarySearch(BOUNDS_NANOS, nanos);
            counts.incrementAndGet(found >= 0 ? found : -found - 1);
            recent.update(nanos);
        }

        @Override
        public int size() {
            return recent.size();
        }

        @Override
        public Snapshot getSnapshot() {
            return recent.getSnapshot();
        }
    }
}
