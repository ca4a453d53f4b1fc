package io.quorate.statemachine.rocksdb;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the dirty rows of all stores of a node, and the lists of their keys. Stores read it before a write and report afterwards, so the sum may
 * exceed a limit by one write of each. The row cache itself never exceeds its memory. Thread-safe.
 */
final class DirtyBudget {
    /** The rest of the row cache is for rows that are only read, and for the versions that snapshots need. */
    private static final double SHARE_OF_CACHE = 0.75;

    /** A store begins to write its rows back at this share of a limit, so that it can go on deferring meanwhile. */
    private static final double CROWDED = 0.85;

    /** A checkpoint must write the dirty rows before any log is deleted, and compactions then need room too. */
    private static final int FREE_DISK_PER_BYTE = 4;

    private final long maxRowBytes;
    private final long maxKeyBytes;
    private final AtomicLong rowBytes = new AtomicLong();
    private final AtomicLong keyBytes = new AtomicLong();
    private final AtomicInteger dirtyStores = new AtomicInteger();

    /** @param cacheBytes 0 if no row may be deferred */
    DirtyBudget(long cacheBytes, long maxKeyBytes) {
        this.maxRowBytes = (long) (cacheBytes * SHARE_OF_CACHE);
        this.maxKeyBytes = maxKeyBytes;
    }

    /** Returns by how much the dirty rows may still grow. */
    long allowedBytes(long spareDiskBytes) {
        return keyBytes.get() >= maxKeyBytes ? 0 : Math.max(0, limit(spareDiskBytes) - rowBytes.get());
    }

    /** Returns true if the budget is nearly spent, and a store with this much has at least half of the average. */
    boolean isCrowdedBy(long storeRowBytes, long spareDiskBytes) {
        long all = rowBytes.get();
        return (all >= CROWDED * limit(spareDiskBytes) || keyBytes.get() >= CROWDED * maxKeyBytes)
                && 2 * storeRowBytes * dirtyStores.get() >= all;
    }

    private long limit(long spareDiskBytes) {
        return Math.min(maxRowBytes, spareDiskBytes / FREE_DISK_PER_BYTE);
    }

    /** Notes that one store's dirty rows have changed their size. */
    void rowsChanged(long beforeBytes, long afterBytes) {
        rowBytes.addAndGet(afterBytes - beforeBytes);
        if ((beforeBytes == 0) != (afterBytes == 0)) {
            dirtyStores.addAndGet(beforeBytes == 0 ? 1 : -1);
        }
    }

    void keysChanged(long growthBytes) {
        keyBytes.addAndGet(growthBytes);
    }

    long rowBytes() {
        return rowBytes.get();
    }

    long keyBytes() {
        return keyBytes.get();
    }
}
