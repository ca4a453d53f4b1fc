package io.quorate.statemachine.rocksdb;

import java.util.Comparator;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * How many sorted runs a store keeps. Each run makes every read dearer, and merging them more often makes every write dearer, so the best
 * number follows from the size of the state and the mix of reads. The costs below were measured on one processor, and only their ratios
 * matter. A shape never changes what a read returns. Pure.
 *
 * @param mergedTables the number of tables in level 0 at which they are merged into the next level
 * @param memtableBytes the size of one memtable. Small ones stay in a core's cache, and a flush merges many; a scan must seek in each
 */
record StoreShape(int mergedTables, long memtableBytes) {
    /** A store begins with this, and keeps it while it is small and hardly read. */
    static final int DEFAULT_TABLES = 16;

    private static final long SMALL_MEMTABLE_BYTES = 1 << 20;
    private static final long MIN_BASE_BYTES = 256L << 20;

    private static final double MERGE_NANOS_PER_BYTE = 12;
    /** For each table of level 0, a lookup asks a filter, while a scan reads a block. */
    private static final double LOOKUP_NANOS = 400;

    /** This exceeds the measured time by half, because a scan holds up its shard while a compaction runs beside it. */
    private static final double SCAN_NANOS = 18_000;

    /** One scan of many small memtables loses as much as this many written rows gain by them. */
    private static final int ROWS_PER_SCAN = 12;

    /** Another number of tables must lower the cost to this share, so that noise changes nothing. */
    private static final double WORTH_A_CHANGE = 0.85;

    /** Another shape rewrites more at once or more often, while two checkpoints keep the old tables. It needs this multiple as free space. */
    private static final int ROOM_PER_REWRITTEN_BYTE = 3;

    /** What a store has recently done, on average, for each table that it has flushed. */
    record Load(double writtenBytes, double writtenRows, double lookups, double scans) {}

    static StoreShape initial(long bufferBytes) {
        return new StoreShape(DEFAULT_TABLES, Math.min(SMALL_MEMTABLE_BYTES, bufferBytes / 2));
    }

    /**
     * Returns the shape for a load, which is this one unless another is clearly better.
     *
     * @param bufferBytes the most that one flush writes
     * @param freeBytes the free space on the disk that other stores do not need
     */
    StoreShape next(Load load, long stateBytes, long bufferBytes, long freeBytes) {
        double scannedRows = load.scans() * ROWS_PER_SCAN * (hasOneMemtable(bufferBytes) ? 2 : 1);
        return new StoreShape(
                nextTables(load, stateBytes, bufferBytes, freeBytes),
                scannedRows > load.writtenRows()
                        ? bufferBytes
                        : initial(bufferBytes).memtableBytes());
    }

    boolean hasOneMemtable(long bufferBytes) {
        return memtableBytes == bufferBytes;
    }

    private int nextTables(Load load, long stateBytes, long bufferBytes, long freeBytes) {
        // Level 0 holds overwritten rows, so it grows past the default only up to half of the state.
        long most = Math.max(DEFAULT_TABLES, stateBytes / 2 / bufferBytes);
        IntPredicate hasRoom =
                tables -> tables == DEFAULT_TABLES || freeBytes >= roomBytes(tables, stateBytes, bufferBytes);
        int best = Stream.of(DEFAULT_TABLES, 2, 3, 4, 6, 8, 12, 24, 32)
                .filter(tables -> tables <= most && hasRoom.test(tables))
                .min(Comparator.comparingDouble(tables -> nanosPerTable(tables, load, stateBytes, bufferBytes)))
                .orElseThrow();
        boolean pays = nanosPerTable(best, load, stateBytes, bufferBytes)
                < WORTH_A_CHANGE * nanosPerTable(mergedTables, load, stateBytes, bufferBytes);
        return pays || mergedTables > 1.5 * most || !hasRoom.test(mergedTables) ? best : mergedTables;
    }

    /** Returns the free space that another number of tables than the default needs. */
    static long roomBytes(int tables, long stateBytes, long bufferBytes) {
        return ROOM_PER_REWRITTEN_BYTE * Math.min(stateBytes, baseBytes(tables, bufferBytes));
    }

    private static double nanosPerTable(int tables, Load load, long stateBytes, long bufferBytes) {
        double rewrittenBytes = Math.min(stateBytes, baseBytes(tables, bufferBytes));
        if (stateBytes > rewrittenBytes) {
            rewrittenBytes += 2.0 * tables * load.writtenBytes(); // The rows move on to a further level.
        }
        double readNanos = load.lookups() * LOOKUP_NANOS + load.scans() * SCAN_NANOS;
        return MERGE_NANOS_PER_BYTE * rewrittenBytes / tables + readNanos * tables / 2;
    }

    /**
     * Returns the size of the level into which level 0 is merged. With less room than level 0 takes, RocksDB would merge early. A state that
     * fits needs no further level.
     */
    long baseBytes(long bufferBytes) {
        return baseBytes(mergedTables, bufferBytes);
    }

    private static long baseBytes(int tables, long bufferBytes) {
        return Math.max(MIN_BASE_BYTES, (tables > DEFAULT_TABLES ? 4L * tables : 2L * DEFAULT_TABLES) * bufferBytes);
    }
}
