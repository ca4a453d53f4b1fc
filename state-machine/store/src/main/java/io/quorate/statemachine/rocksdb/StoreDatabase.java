package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.DeletedRanges;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** An open RocksDB and the native objects that go with it. Whoever calls keeps it open meanwhile. */
final class StoreDatabase implements AutoCloseable {
    private static final String MEMTABLE_BYTES = "rocksdb.cur-size-all-mem-tables";
    private static final String FLUSH_PENDING = "rocksdb.mem-table-flush-pending";
    private static final String RUNNING_FLUSHES = "rocksdb.num-running-flushes";
    private static final String TABLE_BYTES = "rocksdb.total-sst-files-size";
    /** A stored key also has its keyspace, sequence number and type. */
    private static final int KEY_OVERHEAD_BYTES = 9;

    private static final long READERS_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long READERS_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final byte[] NO_VALUE = {};

    private final Options options;
    private final RocksDB db;
    private final BlobFiles blobs;
    private final ReadMix readMix = new ReadMix();
    private final RowWrites rows;
    private final PointReads points;
    private final AnswerFilter answers;
    private final CommittedReads committed;
    private final Map<Keyspace, TombstoneRuns> tombstones = new EnumMap<>(Keyspace.class);
    private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true);
    private final WriteOptions withoutStall =
            new WriteOptions().setDisableWAL(true).setNoSlowdown(true);
    private final ReadOptions latest = new ReadOptions();
    private final FlushOptions flushLater =
            new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true);
    private final FlushOptions flushNow =
            new FlushOptions().setWaitForFlush(true).setAllowWriteStall(false);

    private StoreDatabase(Options options, RocksDB db, SharedMemory shared) {
        this.options = options;
        this.db = db;
        this.blobs = new BlobFiles(db);
        this.rows = new RowWrites(shared.rows(), db.getLatestSequenceNumber());
        this.points = new PointReads(db, shared.rows(), rows, readMix);
        this.answers = new AnswerFilter(db, shared.filterBytes());
        this.committed = new CommittedReads(db, latest, points, rows, answers);
        for (Keyspace keyspace : Keyspace.values()) {
            tombstones.put(keyspace, new TombstoneRuns(db.getLatestSequenceNumber()));
        }
    }

    /** Opens a live directory for reading and writing; RocksDB's own messages go there, too. */
    static StoreDatabase open(SharedMemory shared, Path directory, boolean toLoad)
            throws IOException, RocksDBException {
        if (shared.bypassesPageCacheIn(directory)) {
            try {
                return open(shared, directory, toLoad, true);
            } catch (RocksDBException e) {
                // RocksDB has a check of its own, which may need more than the probe did.
                Status.Code code = e.getStatus() == null
                        ? Status.Code.Undefined
                        : e.getStatus().getCode();
                if (code != Status.Code.InvalidArgument && code != Status.Code.NotSupported) {
                    throw e;
                }
            }
        }
        return open(shared, directory, toLoad, false);
    }

    private static StoreDatabase open(SharedMemory shared, Path directory, boolean toLoad, boolean direct)
            throws RocksDBException {
        Options options = toLoad ? shared.optionsToLoad(direct) : shared.options(direct);
        try {
            return new StoreDatabase(options, RocksDB.open(options, directory.toString()), shared);
        } catch (RocksDBException | RuntimeException e) {
            options.close();
            throw e;
        }
    }

    /** Opens a live directory without writing a byte. */
    static StoreDatabase openReadOnly(SharedMemory shared, Path directory) throws RocksDBException {
        Options options = shared.options(false);
        try {
            return new StoreDatabase(options, RocksDB.openReadOnly(options, directory.toString()), shared);
        } catch (RocksDBException | RuntimeException e) {
            options.close();
            throw e;
        }
    }

    /**
     * What a directory holds.
     *
     * @param position stored in it
     * @param tableChecksums CRC32C of whole tables and blob files, by file name: of those that were written since RocksDB makes them
     */
    record Contents(Position position, Map<String, Integer> tableChecksums) {}

    /** Looks into a directory without changing it; RocksDB's own messages go into {@code logs}. */
    static Contents read(SharedMemory shared, Path directory, Path logs) throws RocksDBException {
        try (Options options = shared.options(false).setDbLogDir(logs.toString());
                RocksDB db = RocksDB.openReadOnly(options, directory.toString());
                ReadOptions read = new ReadOptions()) {
            Map<String, Integer> checksums = new HashMap<>(BlobFiles.checksums(db));
            for (LiveFileMetaData table : db.getLiveFilesMetaData()) {
                byte[] checksum = RocksDbVersions.checksumOf(table);
                if (checksum.length == Integer.BYTES) {
                    String name = Path.of(table.fileName()).getFileName().toString();
                    checksums.put(name, ByteBuffer.wrap(checksum).getInt());
                }
            }
            return new Contents(position(db, read), checksums);
        }
    }

    private static Position position(RocksDB db, ReadOptions read) throws RocksDBException {
        byte[] stored = db.get(read, KeyLayout.position());
        stored = stored == null ? db.get(read, KeyLayout.formerPosition()) : stored;
        return stored == null ? Position.START : Position.decode(Bytes.wrap(stored));
    }

    CommittedReads committed() {
        return committed;
    }

    PointReads points() {
        return points;
    }

    RowWrites rows() {
        return rows;
    }

    ReadMix readMix() {
        return readMix;
    }

    BlobFiles blobs() {
        return blobs;
    }

    StoreBacklog backlog(int mergedTables) throws RocksDBException {
        return new StoreBacklog(
                Integer.parseInt(db.getProperty("rocksdb.num-files-at-level0")),
                db.getLongProperty("rocksdb.estimate-pending-compaction-bytes"),
                mergedTables);
    }

    long tableBytes() throws RocksDBException {
        return db.getLongProperty("rocksdb.live-sst-files-size");
    }

    /** Returns the size of all filters and indexes. It reads the properties of every table. */
    long metadataBytes() throws RocksDBException {
        Map<String, String> sums = db.getMapProperty("rocksdb.aggregated-table-properties");
        return Long.parseLong(sums.get("filter_size")) + Long.parseLong(sums.get("index_size"));
    }

    /** Returns the size of a row in a table, before compression. */
    static int rowBytes(int keyBytes, int valueBytes) {
        return KEY_OVERHEAD_BYTES + keyBytes + valueBytes;
    }

    /** Returns the size of one of the application's rows; 0 if it is missing or cannot be read. */
    int rowBytes(Bytes key) {
        try {
            int length = db.get(latest, KeyLayout.stored(Keyspace.USER, key), NO_VALUE);
            return length < 0 ? 0 : rowBytes(key.length(), length);
        } catch (RocksDBException unreadable) {
            return 0; // An estimate must not fail a write.
        }
    }

    /** Returns roughly which share of the tables a range of the application's keys takes, from 0 to 1. It reads only their indexes. */
    double shareOfTables(DeletedRanges.Range range) {
        try (Slice from = new Slice(KeyLayout.stored(Keyspace.USER, range.from()));
                Slice end = new Slice(KeyLayout.bound(Keyspace.USER, range.end()))) {
            double bytes =
                    db.getApproximateSizes(List.of(new Range(from, end)), SizeApproximationFlag.INCLUDE_FILES)[0];
            return Math.min(1, bytes / Math.max(1, db.getLongProperty("rocksdb.live-sst-files-size")));
        } catch (RocksDBException unreadable) {
            return 0; // An estimate must not fail a write.
        }
    }

    /**
     * The sums over all tables.
     *
     * @param bytes of the rows before compression, and of the blob files
     * @param rows including the tombstones
     */
    record Totals(long bytes, long rows, long tombstones) {
        /** Assumes that each tombstone hides a row of average size. */
        long deadBytes() {
            return (long) (bytes * Math.min(1, tombstones / (double) Math.max(1, rows - tombstones)));
        }
    }

    /** Reads the properties of every table. */
    Totals totals() throws RocksDBException {
        Map<String, String> sums = db.getMapProperty("rocksdb.aggregated-table-properties");
        ToLongFunction<String> sum = name -> Long.parseLong(sums.get(name));
        return new Totals(
                sum.applyAsLong("raw_key_size") + sum.applyAsLong("raw_value_size") + blobs.sizeBytes(),
                sum.applyAsLong("num_entries"),
                sum.applyAsLong("num_deletions"));
    }

    RocksDB db() {
        return db;
    }

    /** For reads of the latest state. Not to be changed. */
    ReadOptions latest() {
        return latest;
    }

    /** The position stored, {@link Position#START} if none is. */
    Position position(ReadOptions read) throws RocksDBException {
        return position(db, read);
    }

    TombstoneRuns tombstones(Keyspace keyspace) {
        return tombstones.get(keyspace);
    }

    /** What a write has given to RocksDB: its size, and the number of the application's changes in it. */
    record Written(int bytes, int rows) {}

    /**
     * Writes a batch. The caller holds the store's write lock.
     *
     * @param spareDiskBytes as for {@link RowWrites#beforeWrite}
     * @param encoder gets the application's changes that were not deferred, and serializes them with the ranges and the rest of the batch
     */
    Written write(
            DeletedRanges ranges,
            StateBatch batch,
            long spareDiskBytes,
            Function<Map<Bytes, Optional<Bytes>>, byte[]> encoder,
            StallClock stalls)
            throws RocksDBException {
        rows.checkIntact();
        committed.closeSpareCursor();
        if (rows.dirtyBytes() > 0) {
            write(
                    BatchEncoder.empty(),
                    stalls); // New snapshots wait for the real write, so this one waits for a stall to end.
        }
        boolean done = false;
        try {
            Map<Bytes, Optional<Bytes>> user = rows.beforeWrite(batch.changes(Keyspace.USER), ranges, spareDiskBytes);
            byte[] encoded = encoder.apply(user);
            tombstones.forEach(
                    (keyspace, runs) -> runs.beforeWrite(keyspace == Keyspace.USER ? user : batch.changes(keyspace)));
            try {
                write(encoded, stalls);
            } finally {
                answers.afterWrite(batch.changes(Keyspace.SYSTEM));
            }
            long sequence = db.getLatestSequenceNumber();
            rows.afterWrite(ranges, sequence);
            done = true;
            tombstones.values().forEach(runs -> runs.afterWrite(sequence));
            return new Written(encoded.length, user.size());
        } finally {
            if (!done) {
                rows.afterFailedWrite(db.getLatestSequenceNumber());
            }
        }
    }

    /** Writes the next dirty rows, which changes no value that a reader sees. The caller holds the store's write lock. */
    Written writeBack(int maxRows, BatchEncoder encoder, StallClock stalls) throws RocksDBException {
        rows.checkIntact();
        committed.closeSpareCursor();
        boolean done = false;
        try {
            List<Map.Entry<Bytes, Bytes>> dirty = rows.nextDirty(maxRows);
            byte[] encoded = encoder.encode(dirty);
            tombstones.values().forEach(runs -> runs.beforeWrite(Map.of()));
            write(encoded, stalls);
            long sequence = db.getLatestSequenceNumber();
            rows.afterWriteBack(dirty, sequence);
            done = true;
            tombstones.values().forEach(runs -> runs.afterWrite(sequence));
            return new Written(encoded.length, dirty.size());
        } finally {
            if (!done) {
                rows.refuse(new RocksDBException("changed rows could not be written"));
            }
        }
    }

    private void write(byte[] serializedBatch, StallClock stalls) throws RocksDBException {
        try (WriteBatch batch = new WriteBatch(serializedBatch)) {
            if (!tryWrite(batch)) {
                stalls.setWaiting(true, System.nanoTime());
                try {
                    db.write(writeOptions, batch);
                } finally {
                    stalls.setWaiting(false, System.nanoTime());
                }
            }
        }
    }

    /** Returns false, and writes nothing, if RocksDB would delay the write. */
    private boolean tryWrite(WriteBatch batch) throws RocksDBException {
        try {
            db.write(withoutStall, batch);
            return true;
        } catch (RocksDBException e) {
            if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.Incomplete) {
                throw e;
            }
            return false;
        }
    }

    /** Native bytes of the memtables that a flush frees: not of those that only readers hold. */
    long memtableBytes() throws RocksDBException {
        return db.getLongProperty(MEMTABLE_BYTES);
    }

    /** Bytes of tables and blob files on disk, roughly. */
    long diskBytes() throws RocksDBException {
        return db.getLongProperty(TABLE_BYTES) + blobs.sizeBytes();
    }

    /** Compacts the store if that is likely to pay. Checkpoints link the old files, so all that it writes must fit into the budget. */
    void reclaim(long budgetBytes, Runnable checkOpen) throws RocksDBException {
        blobs.reclaim(budgetBytes, () -> hasFewLiveBytes(budgetBytes, checkOpen));
    }

    /** As {@link ManagedStore#purge}. */
    void purge(long budgetBytes, Runnable checkOpen) throws RocksDBException {
        long latest = db.getLatestSequenceNumber();
        flush(true);
        if (diskBytes() > budgetBytes) {
            throw new IllegalStateException(
                    "rewriting the store needs " + diskBytes() + " bytes, but the disk can spare only " + budgetBytes);
        } else if (!awaitReaders(latest, checkOpen)) {
            throw new IllegalStateException("a backup, a check or a query still reads an earlier state; try again");
        }
        blobs.rewriteAll(budgetBytes);
        new ObsoleteFiles(db, options, committed::closeSpareCursor).remove();
    }

    /** Returns true once no snapshot is older than a sequence number. A node's own checks keep taking brief ones. */
    private boolean awaitReaders(long sequence, Runnable checkOpen) throws RocksDBException {
        long deadline = System.nanoTime() + READERS_TIMEOUT_NANOS;
        while (oldestSequence() < sequence && System.nanoTime() - deadline < 0) {
            checkOpen.run();
            committed.closeSpareCursor();
            LockSupport.parkNanos(READERS_POLL_NANOS);
        }
        return oldestSequence() >= sequence;
    }

    /** Returns true if the live rows fit into the budget, and into three quarters of the store. It reads no more than that. */
    private boolean hasFewLiveBytes(long budgetBytes, Runnable checkOpen) throws RocksDBException {
        long left = Math.min(budgetBytes, totals().bytes() / 4 * 3);
        try (ReadOptions once = new ReadOptions().setFillCache(false);
                RocksIterator all = db.newIterator(once)) {
            for (all.seekToFirst(); all.isValid() && left > 0; all.next()) {
                checkOpen.run();
                left -= rowBytes(all.key().length - 1, all.value().length);
            }
            all.status();
        }
        return left > 0;
    }

    /** Returns the sequence number of the oldest state that can still be read. */
    long oldestSequence() throws RocksDBException {
        long snapshot = db.getLongProperty("rocksdb.oldest-snapshot-sequence");
        return snapshot > 0 ? snapshot : db.getLatestSequenceNumber();
    }

    /** True if memtables are being flushed, or wait for a thread to do it. */
    boolean isFlushing() throws RocksDBException {
        return db.getLongProperty(FLUSH_PENDING) > 0 || db.getLongProperty(RUNNING_FLUSHES) > 0;
    }

    /** Returns true if a flush or a compaction has failed, as on a full disk, or if that cannot be told. The next write then gives the cause. */
    boolean hasFailedInBackground() {
        try {
            return db.getLongProperty("rocksdb.background-errors") > 0;
        } catch (RocksDBException unknown) {
            return true;
        }
    }

    boolean isCompacting() throws RocksDBException {
        return db.getLongProperty("rocksdb.compaction-pending") > 0
                || db.getLongProperty("rocksdb.num-running-compactions") > 0;
    }

    /** Starts a flush of all memtables; waits for its end if asked to. */
    void flush(boolean wait) throws RocksDBException {
        committed.closeSpareCursor();
        try {
            db.flush(wait ? flushNow : flushLater);
        } catch (RocksDBException e) {
            // Writes wait for a flush already: another one is not needed.
            if (wait || e.getStatus() == null || e.getStatus().getCode() != Status.Code.TryAgain) {
                throw e;
            }
        }
    }

    @Override
    public void close() {
        committed.close();
        answers.close();
        rows.close();
        db.close();
        flushNow.close();
        flushLater.close();
        latest.close();
        writeOptions.close();
        withoutStall.close();
        options.close();
    }
}
