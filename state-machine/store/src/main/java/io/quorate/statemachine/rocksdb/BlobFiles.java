package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.wal.log.Bytes;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files in which one database keeps its large values, so that compactions move only references. RocksDB deletes such a file when its last
 * value is dead. Its garbage collection copies the oldest files in every compaction, even if they hold no garbage, so it runs only as far as
 * the garbage requires.
 *
 * <p>Each flush or compaction that meets a large value writes a new file, and RocksDB cannot merge small files without copying all older ones.
 * So the number of files is limited where they are made: while the store has enough files for its bytes, new large values stay in the tables,
 * and a later compaction moves many of them into one file. Reads find a value in either place. Thread-safe.
 */
final class BlobFiles {
    static final String SUFFIX = ".blob";
    static final long MIN_VALUE_BYTES = 256 << 10;

    /** Files that are due for collection get a compaction of their own if this much of them is garbage. */
    private static final double FORCING_GARBAGE_SHARE = 0.5;

    /** Any store may have this many files, and one more for each {@link #BYTES_PER_FILE} of its tables and blob files. */
    static final int BASE_FILES = 24;

    private static final long BYTES_PER_FILE = 8 << 20;

    /** Flushes leave this many of the allowed files to compactions, which gather the values of many flushes. */
    private static final int FILES_FOR_COMPACTIONS = 8;

    /** A level that no table reaches. */
    private static final int NO_LEVEL = 100;

    private static final long PLACE_EVERY_BYTES = 4 << 20;

    /** A compaction that only finds out how much a range has freed may rewrite this multiple of the estimate. */
    private static final int MAX_REWRITTEN_PER_DELETED = 64;

    private static final Logger log = LoggerFactory.getLogger(BlobFiles.class);
    private static final Pattern CHECKSUM =
            Pattern.compile("blob_file_number: (\\d+) .*?checksum_value: (\\p{XDigit}{8})\\b");

    private final RocksDB db;
    private final Lock collecting = new ReentrantLock();
    // Guarded by the lock.
    private double collectedShare;
    private boolean forcesCollection = true;
    private int startingLevel;

    /** Owned by the thread that writes. The first write checks, because an opening resets the options. */
    private long bytesSincePlaced = PLACE_EVERY_BYTES;

    /** The large values since the last checkpoint. Many of them deserve their files, however well they compress. */
    private final AtomicLong largeBytes = new AtomicLong();

    /** A merge that lacked the room is tried again only when the files have doubled. */
    private volatile long filesAfterReclaim;

    /** Reads rows to find out whether a compaction frees enough, and whether its output fits. */
    interface RowCheck {
        boolean favorsCompaction() throws RocksDBException;
    }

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

    private long garbageBytes() throws RocksDBException {
        return db.getLongProperty("rocksdb.live-blob-file-garbage-size");
    }

    private long tableBytes() throws RocksDBException {
        return db.getLongProperty("rocksdb.live-sst-files-size");
    }

    private long files() throws RocksDBException {
        return db.getLongProperty("rocksdb.num-blob-files");
    }

    private long allowedFiles() throws RocksDBException {
        return BASE_FILES + (sizeBytes() + tableBytes()) / BYTES_PER_FILE;
    }

    /** Called after each write, because many flushes may come between two checkpoints. */
    void wrote(StateBatch batch, long bytes) {
        if (bytes >= MIN_VALUE_BYTES) {
            largeBytes.addAndGet(batch.changes(Keyspace.USER).values().stream()
                    .flatMap(Optional::stream)
                    .mapToLong(Bytes::length)
                    .filter(length -> length >= MIN_VALUE_BYTES)
                    .sum());
        }
        bytesSincePlaced += bytes;
        if (bytesSincePlaced >= PLACE_EVERY_BYTES && collecting.tryLock()) {
            try {
                bytesSincePlaced = 0;
                placeNewValues();
            } finally {
                collecting.unlock();
            }
        }
    }

    /** This only saves files, so its failure, as on a full disk, must fail neither a write nor a checkpoint. */
    private void placeNewValues() {
        try {
            long spareFiles = allowedFiles() - files();
            boolean fillsFiles = largeBytes.get() >= BYTES_PER_FILE;
            startAt(fillsFiles || spareFiles > FILES_FOR_COMPACTIONS ? 0 : spareFiles > 0 ? 1 : NO_LEVEL);
        } catch (RocksDBException e) {
            log.debug("cannot limit the blob files of {} yet", db.getName(), e);
        }
    }

    /** Lets only flushes and compactions that write this level or a later one make files. */
    private void startAt(int level) throws RocksDBException {
        if (level != startingLevel) {
            startingLevel = -1; // RocksDB may apply an option although it fails to store it.
            db.setOptions(MutableColumnFamilyOptions.builder()
                    .setBlobFileStartingLevel(level)
                    .build());
            startingLevel = level;
        }
    }

    /**
     * Collects no file while under a third of the bytes are garbage, and then more and more of the oldest, up to all at two thirds. If their
     * live values do not fit, it collects only as many as do, and only in compactions that run anyway.
     */
    void adjustCollection(long roomBytes) throws RocksDBException {
        if (!collecting.tryLock()) {
            return; // A checkpoint must not wait for a whole compaction, which adjusts it afterwards.
        }
        try {
            placeNewValues();
            largeBytes.set(0);
            double wanted = Math.max(0, Math.min(1, 3.0 * garbageBytes() / Math.max(1, sizeBytes()) - 1));
            double fitting = (double) Math.max(0, roomBytes) / Math.max(1, sizeBytes() - garbageBytes());
            collect(Math.min(wanted, fitting), wanted <= fitting);
        } finally {
            collecting.unlock();
        }
    }

    /**
     * Returns true if the files call for {@link #reclaim}: there are far too many, or deleted ranges may have left much garbage in them.
     * RocksDB's Java API cannot count a range's large values without reading them, but a compaction of the tables counts them exactly.
     *
     * @param rangeBytes the estimate for the ranges that were deleted since the last reclaim
     * @param minBytes less garbage than this is not worth a compaction
     */
    boolean wantReclaim(long rangeBytes, long minBytes) throws RocksDBException {
        return arePiledUp()
                || sizeBytes() >= minBytes
                        && areAThirdOfTheStore()
                        && tableBytes() / MAX_REWRITTEN_PER_DELETED < rangeBytes;
    }

    /** This happens to a store that an earlier release wrote, or that has shrunk. */
    private boolean arePiledUp() throws RocksDBException {
        return files() > 2 * Math.max(allowedFiles(), filesAfterReclaim);
    }

    private boolean areAThirdOfTheStore() throws RocksDBException {
        return 2 * sizeBytes() > tableBytes();
    }

    /**
     * Compacts the tables, which reads no blob and deletes each file without a live value. It then copies the live values only if that frees a
     * quarter of the store or merges a pile of files.
     *
     * @param budgetBytes the most that may be written
     * @param check is not asked if it would read mostly large values, because that costs more than the compaction of the tables
     */
    void reclaim(long budgetBytes, RowCheck check) throws RocksDBException {
        if ((areAThirdOfTheStore() || arePiledUp()) && tableBytes() <= budgetBytes || check.favorsCompaction()) {
            collecting.lock();
            try {
                collect(0, true);
                FullCompaction.run(db);
                long garbage = garbageBytes();
                boolean pays = 4 * garbage > sizeBytes() + tableBytes() || arePiledUp();
                if (pays && sizeBytes() - garbage + 2 * tableBytes() <= budgetBytes) {
                    startAt(0);
                    collect(1, true);
                    FullCompaction.run(db);
                }
            } finally {
                collecting.unlock();
            }
            adjustCollection(budgetBytes);
        }
        filesAfterReclaim = files();
    }

    /** Compacts the tables, and copies all live values to new files. */
    void rewriteAll(long budgetBytes) throws RocksDBException {
        collecting.lock();
        try {
            collect(0, true);
            FullCompaction.rewrite(db);
            if (garbageBytes() > 0) {
                startAt(0);
                collect(1, true);
                FullCompaction.rewrite(db);
            }
        } finally {
            collecting.unlock();
        }
        adjustCollection(budgetBytes);
    }

    /** @param forcing whether garbage alone may start a compaction */
    private void collect(double share, boolean forcing) throws RocksDBException {
        if (share != collectedShare || forcing != forcesCollection) {
            db.setOptions(MutableColumnFamilyOptions.builder()
                    .setEnableBlobGarbageCollection(share > 0)
                    .setBlobGarbageCollectionAgeCutoff(share)
                    .setBlobGarbageCollectionForceThreshold(forcing ? FORCING_GARBAGE_SHARE : 1)
                    .build());
            collectedShare = share;
            forcesCollection = forcing;
        }
    }
}
