package io.quorate.statemachine.rocksdb;

import java.nio.file.Path;
import java.util.Optional;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the load of one open database, and gives it the {@link StoreShape} and the filters that suit it. Only writes cause a change: a
 * store that is only read makes no checkpoint, so its last one would keep the input of a compaction on the disk. The thread that writes owns
 * it, except where a method says otherwise.
 */
final class StoreShaper {
    private static final Logger log = LoggerFactory.getLogger(StoreShaper.class);

    /** A decision follows this many reads, or this part of a table. */
    private static final int READS_PER_DECISION = 20_000;

    private static final int DECISIONS_PER_TABLE = 4;
    /** The counts are halved after this many tables, so that they follow a new load. */
    private static final int REMEMBERED_TABLES = 2;

    private static final int READS_PER_TABLE_FOR_WHOLE_FILTERS = 1000;
    private static final long CHECK_EVERY_BYTES = 1 << 20;

    private final StoreDatabase database;
    private final Path directory;
    private final BlockCache blocks;
    private final ShapeRoom room;
    private final long bufferBytes;
    private volatile StoreShape shape;
    private volatile boolean flushedEarly;
    private volatile boolean wholeFilters;

    // What the store has recently done.
    private double tables;
    private double bytes;
    private double rows;
    private double lookups;
    private double scans;

    private long countedLookups;
    private long countedScans;
    private long undecidedBytes;
    private long uncheckedBytes;
    private long bytesOfTable;

    StoreShaper(SharedMemory shared, StoreDatabase database, Path directory) {
        this.database = database;
        this.directory = directory;
        this.blocks = shared.blocks();
        this.room = shared.shapeRoom();
        this.bufferBytes = shared.shardBufferBytes();
        this.shape = StoreShape.initial(bufferBytes);
    }

    /** Any thread may call this. */
    StoreShape shape() {
        return shape;
    }

    /** Returns true if the store's filters and indexes fit into the block cache, so that new tables have whole ones. Any thread may call this. */
    boolean hasWholeFilters() {
        return wholeFilters;
    }

    /** Notes a flush that comes before the buffer is full, as for a checkpoint. Any thread may call this. */
    void flushedEarly() {
        flushedEarly = true;
    }

    void wrote(long writtenBytes, int writtenRows) throws RocksDBException {
        if (flushedEarly || bytesOfTable >= bufferBytes) {
            flushedEarly = false;
            bytesOfTable = 0;
            tables++;
        }
        bytesOfTable += writtenBytes;
        rows += writtenRows;
        undecidedBytes += writtenBytes;
        ReadMix reads = database.readMix();
        if (undecidedBytes >= bufferBytes / DECISIONS_PER_TABLE
                || reads.lookups() - countedLookups + reads.scans() - countedScans >= READS_PER_DECISION) {
            decide(countLoad(reads));
        }
        uncheckedBytes += writtenBytes;
        if (shape.hasOneMemtable(bufferBytes) && uncheckedBytes >= Math.min(CHECK_EVERY_BYTES, bufferBytes / 8)) {
            uncheckedBytes = 0;
            // RocksDB itself flushes only when it has as many memtables as it was opened for.
            if (database.memtableBytes() >= bufferBytes && !database.isFlushing()) {
                database.flush(false);
            }
        }
    }

    private StoreShape.Load countLoad(ReadMix reads) {
        long newLookups = reads.lookups() - countedLookups;
        long newScans = reads.scans() - countedScans;
        countedLookups += newLookups;
        countedScans += newScans;
        lookups += newLookups;
        scans += newScans;
        bytes += undecidedBytes;
        undecidedBytes = 0;
        double count = Math.max(1, tables + Math.min(1, (double) bytesOfTable / bufferBytes));
        StoreShape.Load load = new StoreShape.Load(bytes / count, rows / count, lookups / count, scans / count);
        if (tables >= REMEMBERED_TABLES) {
            tables /= 2;
            bytes /= 2;
            rows /= 2;
            lookups /= 2;
            scans /= 2;
        }
        return load;
    }

    /**
     * A shape only saves time, so a failure must not fail the write. On a full disk, RocksDB applies new options and then fails to store them,
     * so they count as set in any case.
     */
    private void decide(StoreShape.Load load) throws RocksDBException {
        StoreShape before = shape;
        try {
            long stateBytes = database.tableBytes();
            long freeBytes = directory.toFile().getUsableSpace();
            reshape(room.next(directory, shape, load, stateBytes, bufferBytes, freeBytes));
            chooseFilters(load, stateBytes);
        } catch (RocksDBException e) {
            log.debug("cannot store the shape of {}", directory, e);
        }
        if (shape.memtableBytes() != before.memtableBytes()) {
            database.flush(false);
        }
    }

    private void reshape(StoreShape next) throws RocksDBException {
        if (!next.equals(shape)) {
            log.debug("{} changes from {} to {}", directory, shape, next);
            shape = next;
            boolean one = next.hasOneMemtable(bufferBytes);
            database.db()
                    .setOptions(MutableColumnFamilyOptions.builder()
                            .setLevel0FileNumCompactionTrigger(next.mergedTables())
                            .setMaxBytesForLevelBase(next.baseBytes(bufferBytes))
                            .setWriteBufferSize(one ? 2 * bufferBytes : next.memtableBytes())
                            // An idle store would keep the large filter of a large memtable.
                            .setMemtablePrefixBloomSizeRatio(one ? 0 : SharedMemory.MEMTABLE_BLOOM_PART)
                            .build());
        }
    }

    private void chooseFilters(StoreShape.Load load, long stateBytes) throws RocksDBException {
        boolean read = wholeFilters || load.lookups() + load.scans() >= READS_PER_TABLE_FOR_WHOLE_FILTERS;
        if (read && blocks.holdsMetadata(directory, stateBytes, database::metadataBytes) != wholeFilters) {
            wholeFilters = !wholeFilters;
            Optional<MutableColumnFamilyOptions> layout = BlockCache.changeOfLayout(wholeFilters);
            if (layout.isPresent()) {
                database.db().setOptions(layout.get());
            }
        }
    }
}
