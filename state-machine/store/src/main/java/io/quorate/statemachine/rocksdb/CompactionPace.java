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
    static final long MIN_BYTES_PER_SECOND = 16 << 20;
    /** This exceeds any disk's speed. */
    static final long MAX_BYTES_PER_SECOND = 16L << 30;
    /** The least rate of a compaction after deletions. */
    static final long AFTER_DELETIONS = 50 << 20;

    /** The rate hardly rises up to this many waiting tables, and has no limit at 32, where writes are still hardly delayed. */
    private static final double TABLES_AT_DOUBLE_RATE = 15;
    /** Until a compaction ends, each read asks all of its tables, and the disk holds both its input and its output. */
    private static final long SECONDS_FOR_BACKLOG = 15;

    private static final long REFILL_MICROS = 10_000;

    /** A store that compacts. */
    interface Demand {
        /** Returns the rate that its compactions need; 0 once it is closed. */
        long neededBytesPerSecond();
    }

    private final RateLimiter limiter = new RateLimiter(
            MIN_BYTES_PER_SECOND, REFILL_MICROS, RateLimiter.DEFAULT_FAIRNESS, RateLimiterMode.READS_ONLY);
    private final Set<Demand> behind = ConcurrentHashMap.newKeySet();

    /** Returns the rate that ends a backlog soon, and before it delays writes much. */
    static long rateFor(StoreBacklog backlog) {
        int waitingTables = Math.max(0, backlog.tables() - StoreShape.DEFAULT_TABLES);
        double forTables = MIN_BYTES_PER_SECOND * Math.pow(2, Math.pow(waitingTables / TABLES_AT_DOUBLE_RATE, 3));
        // A store keeps few tables because each slows its reads much, so it also waits less for their compaction.
        double seconds = SECONDS_FOR_BACKLOG * Math.min(1, (double) backlog.mergedTables() / StoreShape.DEFAULT_TABLES);
        return (long) Math.min(MAX_BYTES_PER_SECOND, Math.max(forTables, backlog.pendingBytes() / seconds));
    }

    RateLimiter limiter() {
        return limiter;
    }

    /** Adjusts the rate to a store whose backlog may have changed. If calls race, the next one corrects the rate. */
    void update(Demand changed) {
        behind.add(changed);
        long most = MIN_BYTES_PER_SECOND;
        for (Demand store : behind) {
            long needed = store.neededBytesPerSecond();
            most = Math.max(most, needed);
            if (needed <= MIN_BYTES_PER_SECOND) {
                behind.remove(store);
            }
        }
        limiter.setBytesPerSecond(most);
    }

    @Override
    public void close() {
        limiter.close();
    }
}
