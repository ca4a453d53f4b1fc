package io.quorate.statemachine.rocksdb;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.RateLimiter;
import org.rocksdb.RateLimiterMode;

/**
 * Spreads compactions over time, so that they leave the disk and the processors to the log. It limits their reads, and thus neither flushes
 * nor queries. Stores share the compaction threads, so the one with the longest backlog sets the rate. Thread-safe.
 */
final class CompactionPace implements AutoCloseable {
    private static final long MIN_BYTES_PER_SECOND = 16 << 20;
    /** The rate hardly rises up to this backlog, and exceeds any disk's speed at 32 tables, where writes are still hardly delayed. */
    private static final double TABLES_AT_DOUBLE_RATE = 15;

    /** The backlog that a compaction after deletions counts as, which gives it about 50 MiB/s. */
    static final int AFTER_DELETIONS = 18;

    private static final int MAX_DOUBLINGS = 10;
    private static final long REFILL_MICROS = 10_000;

    /** Counts a store's tables of level 0 beyond those that start a compaction; at most 0 once the store is closed. */
    interface Backlog {
        int waitingTables();
    }

    private final RateLimiter limiter = new RateLimiter(
            MIN_BYTES_PER_SECOND, REFILL_MICROS, RateLimiter.DEFAULT_FAIRNESS, RateLimiterMode.READS_ONLY);
    private final Set<Backlog> behind = ConcurrentHashMap.newKeySet();

    RateLimiter limiter() {
        return limiter;
    }

    /** Adjusts the rate to a store whose backlog may have changed. If calls race, the next one corrects the rate. */
    void update(Backlog changed) {
        behind.add(changed);
        int most = 0;
        for (Backlog store : behind) {
            int tables = store.waitingTables();
            most = Math.max(most, tables);
            if (tables <= 0) {
                behind.remove(store);
            }
        }
        double doublings = Math.min(MAX_DOUBLINGS, Math.pow(most / TABLES_AT_DOUBLE_RATE, 3));
        limiter.setBytesPerSecond((long) (MIN_BYTES_PER_SECOND * Math.pow(2, doublings)));
    }

    @Override
    public void close() {
        limiter.close();
    }
}
