package io.quorate.statemachine.rocksdb;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * The files in which one database keeps its large values, so that compactions move only references. RocksDB deletes such a file when its last
 * value is dead. Its garbage collection copies the oldest files in every compaction, even if they hold no garbage, so it runs only as far as
 * the garbage requires. Thread-safe.
 */
final class BlobFiles {
    static final String SUFFIX = ".blob";
    static final long MIN_VALUE_BYTES = 256 << 10;

    /** Files that are due for collection get a compaction of their own if this much of them is garbage. */
    private static final double FORCING_GARBAGE_SHARE = 0.5;

    private static final Pattern CHECKSUM =
            Pattern.compile("blob_file_number: (\\d+) .*?checksum_value: (\\p{XDigit}{8})\\b");

    private final RocksDB db;
    private final Lock collecting = new ReentrantLock();
    private double collectedShare;

    BlobFiles(RocksDB db) {
        this.db = db;
    }

    /** Returns the CRC32C that each file had when it was written, by name. The Java API has them only in this description. */
    static Map<String, Integer> checksums(RocksDB db) throws RocksDBException {
        return CHECKSUM.matcher(db.getProperty("rocksdb.sstables"))
                .results()
                .collect(Collectors.toMap(
                        file -> String.format(Locale.ROOT, "%06d%s", Long.parseLong(file.group(1)), SUFFIX),
                        file -> Integer.parseUnsignedInt(file.group(2), 16)));
    }

    long sizeBytes() throws RocksDBException {
        return db.getLongProperty("rocksdb.live-blob-file-size");
    }

    /** Collects no file while under a third of the bytes are garbage, and then more and more of the oldest, up to all at two thirds. */
    void adjustCollection() throws RocksDBException {
        if (!collecting.tryLock()) {
            return; // A checkpoint must not wait for a whole compaction, which adjusts it afterwards.
        }
        try {
            double garbage = db.getLongProperty("rocksdb.live-blob-file-garbage-size");
            collect(Math.max(0, Math.min(1, 3 * garbage / Math.max(1, sizeBytes()) - 1)));
        } finally {
            collecting.unlock();
        }
    }

    /** Compacts the whole database, and leaves no garbage in these files. */
    void compactAll() throws RocksDBException {
        collecting.lock();
        try (CompactRangeOptions range = new CompactRangeOptions().setExclusiveManualCompaction(false)) {
            if (sizeBytes() > 0) {
                collect(1);
                range.setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
            }
            db.compactRange(db.getDefaultColumnFamily(), null, null, range);
        } finally {
            collecting.unlock();
        }
        adjustCollection();
    }

    private void collect(double share) throws RocksDBException {
        if (share != collectedShare) {
            db.setOptions(MutableColumnFamilyOptions.builder()
                    .setEnableBlobGarbageCollection(share > 0)
                    .setBlobGarbageCollectionAgeCutoff(share)
                    .setBlobGarbageCollectionForceThreshold(FORCING_GARBAGE_SHARE)
                    .build());
            collectedShare = share;
        }
    }
}
