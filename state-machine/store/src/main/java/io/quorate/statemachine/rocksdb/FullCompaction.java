package io.quorate.statemachine.rocksdb;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompactionOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Compacts all tables of a database. The caller has checked that the output fits.
 *
 * <p>Once a compaction has run out of space, RocksDB refuses each one whose input does not fit twice, however little of that is live. Every
 * 5 s, it lifts this ban if the input of the last admitted compaction fits ({@code SstFileManagerImpl::ClearError}). The Java API lacks {@code
 * Resume}, so this class ends the ban by compacting the smallest table.
 */
final class FullCompaction {
    private static final int ATTEMPTS = 12;
    private static final long PAUSE_NANOS = 500_000_000;

    private FullCompaction() {}

    /** Frees space. It spares the tables that any compaction has written meanwhile, although they may hold deleted rows. */
    static void run(RocksDB db) throws RocksDBException {
        run(db, BottommostLevelCompaction.kForceOptimized);
    }

    /** Rewrites every table, which may write the last level twice. */
    static void rewrite(RocksDB db) throws RocksDBException {
        run(db, BottommostLevelCompaction.kForce);
    }

    private static void run(RocksDB db, BottommostLevelCompaction lastLevel) throws RocksDBException {
        if (tryToCompact(db, lastLevel)) {
            return;
        }
        try {
            pauseOthers(db, true); // They would run out of space again as soon as the ban ends.
            compactSmallestTable(db);
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                LockSupport.parkNanos(PAUSE_NANOS);
                if (tryToCompact(db, lastLevel)) {
                    return;
                }
            }
            throw new RocksDBException("RocksDB still refuses compactions, because an earlier one ran out of space");
        } finally {
            pauseOthers(db, false);
        }
    }

    /** The last level is included, because it may hold deleted rows that a snapshot has kept. */
    private static boolean tryToCompact(RocksDB db, BottommostLevelCompaction lastLevel) throws RocksDBException {
        try (CompactRangeOptions range =
                new CompactRangeOptions().setExclusiveManualCompaction(false).setBottommostLevelCompaction(lastLevel)) {
            db.compactRange(db.getDefaultColumnFamily(), null, null, range);
            return true;
        } catch (RocksDBException e) {
            // The Java API has no code for CompactionTooLarge.
            if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.Undefined) {
                throw e;
            }
            return false;
        }
    }

    private static void compactSmallestTable(RocksDB db) throws RocksDBException {
        LiveFileMetaData smallest = db.getLiveFilesMetaData().stream()
                .min(Comparator.comparingLong(LiveFileMetaData::size))
                .orElseThrow();
        try (CompactionOptions options = new CompactionOptions()) {
            db.compactFiles(options, List.of(smallest.fileName()), smallest.level(), 0, null);
        }
    }

    private static void pauseOthers(RocksDB db, boolean paused) throws RocksDBException {
        db.setOptions(MutableColumnFamilyOptions.builder()
                .setDisableAutoCompactions(paused)
                .build());
    }
}
