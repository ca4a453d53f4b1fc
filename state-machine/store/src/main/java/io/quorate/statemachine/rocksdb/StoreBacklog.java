package io.quorate.statemachine.rocksdb;

/**
 * The work that waits for a store's compactions, and the delay of writes that follows from it. RocksDB's own delay grows with each full
 * memtable, so with small memtables it stops writes within seconds. This one begins earlier, and depends only on the backlog.
 *
 * @param levelZeroTables tables that were flushed and not yet compacted
 * @param pendingBytes RocksDB's estimate of what compactions must rewrite
 * @param mergedTables the number of tables at which the store compacts them
 */
public record StoreBacklog(int levelZeroTables, long pendingBytes, int mergedTables) {
    public static final StoreBacklog NONE = new StoreBacklog(0, 0);

    /** RocksDB delays writes from this many tables on. */
    static final int STALL_TABLES = 96;

    /** RocksDB also delays writes from this many pending bytes on. */
    static final long STALL_BYTES = 64L << 30;

    private static final int UNDELAYED_TABLES = 32;
    private static final double TABLES_PER_DOUBLING = 6;
    private static final double NANOS_PER_BYTE = 2;

    StoreBacklog(int levelZeroTables, long pendingBytes) {
        this(levelZeroTables, pendingBytes, StoreShape.DEFAULT_TABLES);
    }

    /** Returns the worse of the two measures, in tables. Those that a store keeps on purpose beyond the default are no backlog. */
    int tables() {
        int waiting = levelZeroTables - Math.max(0, mergedTables - StoreShape.DEFAULT_TABLES);
        return (int) Math.max(waiting, pendingBytes / (STALL_BYTES / STALL_TABLES));
    }

    /** Returns the delay for a write. It allows about 70 MiB/s at 50 tables, 4 MiB/s at 74, and 0.3 MiB/s at the least. */
    long delayNanos(long bytes) {
        int excess = Math.min(tables(), STALL_TABLES) - UNDELAYED_TABLES;
        return excess <= 0 ? 0 : (long) (bytes * NANOS_PER_BYTE * (Math.pow(2, excess / TABLES_PER_DOUBLING) - 1));
    }
}
