package io.quorate.statemachine.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Semaphore;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.ConfigOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.WriteBufferManager;

/**
 * Block cache, memory for memtables and threads that all stores of a factory share, and the options that refer to them.
 *
 * <p>Chosen by measurement (256-byte values under random keys, CPU of writing, flushing and compacting per put): a memtable of 1
 * MiB stays in a core's own cache, where one of 32 MiB costs a chain of cache misses for each insertion; many of them are merged
 * by one flush, so that tables are as large as before. Tables of the upper levels are not compressed, since they are soon
 * written again. A {@link StoreShaper} adapts an open store to its load. Large values go into {@link BlobFiles}.
 */
final class SharedMemory implements AutoCloseable {

    /** Part of a memtable that its Bloom filter takes: a read asks each of many memtables. */
    static final double MEMTABLE_BLOOM_PART = 0.02;
    /** What a shard takes at least: small, because a process holds many shards. */
    private static final long ARENA_BLOCK_BYTES = 64 << 10;

    /** Where tables go through the page cache, it passes them to the disk in such steps: a fsync of the Raft log waits behind them. */
    private static final long WRITTEN_BACK_BYTES = 1 << 20;

    /**
     * Tables are written in such steps. Larger ones hold up a fsync of the Raft log, smaller ones the flush of large values, for which everybody
     * waits then: with 128 KiB, values of 1 MiB stood still for up to 3 s.
     */
    private static final long WRITTEN_BYTES = 512 << 10;

    /** The block cache keeps this much for filters, indexes and scans, unless that is more than two thirds of the memory for reads. */
    private static final long MIN_BLOCK_BYTES = 64 << 20;

    private static final int OPEN_TABLES = 512;

    /** How hard RocksDB looks for what its cache holds of a table that is gone. Has no setter in Java. */
    private static final String FORGET_DEAD_TABLES = "uncache_aggressiveness";

    /** Checksums of whole tables, made while they are written, so that a checkpoint need not read them. Has no setter in Java. */
    private static final String TABLE_CHECKSUMS = "file_checksum_gen_factory";

    /** Without a delay, the release of any snapshot makes RocksDB rewrite its oldest tables, whether or not they fit. Has no setter in Java. */
    private static final String OLDEST_TABLES_DELAY = "bottommost_file_compaction_delay";

    /** Version 11 has no setter for it. */
    private static final String SKIP_TABLE_SIZES = "skip_checking_sst_file_sizes_on_db_open";

    private static final List<CompressionType> COMPRESSION_BY_LEVEL = List.of(
            CompressionType.NO_COMPRESSION,
            CompressionType.NO_COMPRESSION,
            CompressionType.LZ4_COMPRESSION,
            CompressionType.LZ4_COMPRESSION,
            CompressionType.LZ4_COMPRESSION,
            CompressionType.LZ4_COMPRESSION,
            CompressionType.LZ4_COMPRESSION);

    private final RocksDbMemory memory;
    private final DirectIo io;
    private final boolean directTables;
    private final WriteBufferBudget budget;
    private final BlockCache blocks;
    private final ShapeRoom shapeRoom = new ShapeRoom();
    private final Optional<RowCache> rows;
    private final Semaphore filterBytes;
    private final BatchHeap batchHeap;
    /** Holds nothing: what memtables take is charged to it. */
    private final Cache memtables;

    private final WriteBufferManager accounting;

    private final CompactionPace pace;
    /** Its copies share its cache of large values, which has no setter in Java. */
    private final Options template;

    /** @param directTables false if only checks for damage use direct I/O */
    SharedMemory(RocksDbMemory memory, DirectIo io, boolean directTables, RowCaching caching, BatchHeap batchHeap) {
        this(
                memory,
                io,
                directTables,
                caching,
                batchHeap,
                caching == RowCaching.OFF ? 0 : rowBytes(memory, directTables));
    }

    /** @param rowBytes the part of the memory for reads that the row cache gets; 0 for none */
    SharedMemory(
            RocksDbMemory memory,
            DirectIo io,
            boolean directTables,
            RowCaching caching,
            BatchHeap batchHeap,
            long rowBytes) {
        NativeLibrary.load();
        this.batchHeap = batchHeap;
        this.filterBytes = new Semaphore((int) Math.min(Integer.MAX_VALUE, memory.totalBytes() / 16));
        this.io = io;
        this.memory = memory;
        this.pace = new CompactionPace();
        this.template = optionsWithoutSetters(memory.totalBytes() / 8);
        this.directTables = directTables;
        this.budget = new WriteBufferBudget(memory.writeBuffersBytes());
        this.blocks = new BlockCache(memory.totalBytes() - memory.writeBuffersBytes() - rowBytes);
        this.rows =
                rowBytes == 0 ? Optional.empty() : Optional.of(new RowCache(rowBytes, caching == RowCaching.VERIFY));
        this.memtables = new LRUCache(memory.totalBytes());
        // Its own limit is never reached: the budget flushes long before.
        this.accounting = new WriteBufferManager(4 * memory.totalBytes(), memtables);
    }

    /** Without the page cache, a missing block must be read from the disk, so blocks get more. */
    private static long rowBytes(RocksDbMemory memory, boolean directTables) {
        long readBytes = memory.totalBytes() - memory.writeBuffersBytes();
        return readBytes - Math.max(readBytes / (directTables ? 2 : 5), Math.min(MIN_BLOCK_BYTES, readBytes / 3 * 2));
    }

    long shardBufferBytes() {
        return memory.shardWriteBufferBytes();
    }

    DirectIo io() {
        return io;
    }

    boolean bypassesPageCacheIn(Path directory) throws IOException {
        return directTables && io.worksIn(directory);
    }

    BlockCache blocks() {
        return blocks;
    }

    ShapeRoom shapeRoom() {
        return shapeRoom;
    }

    Optional<RowCache> rows() {
        return rows;
    }

    /** Returns true if a block that was read for one row is hardly worth caching: the row cache has the row, and the page cache the block. */
    boolean prefersRows() {
        return rows.isPresent() && !directTables;
    }

    /** Returns what is left for each further {@link AnswerFilter}. */
    Semaphore filterBytes() {
        return filterBytes;
    }

    BatchHeap batchHeap() {
        return batchHeap;
    }

    CompactionPace pace() {
        return pace;
    }

    WriteBufferBudget budget() {
        return budget;
    }

    /**
     * For one database; to be closed after it.
     *
     * @param direct tables are read and written past the page cache: see {@link DirectIo}
     */
    Options options(boolean direct) {
        return unpacedOptions(direct).setRateLimiter(pace.limiter());
    }

    private Options unpacedOptions(boolean direct) {
        StoreShape shape = StoreShape.initial(memory.shardWriteBufferBytes());
        long memtableBytes = shape.memtableBytes();
        int merged = (int) (memory.shardWriteBufferBytes() / memtableBytes);
        return blocks.addTo(databaseOptions())
                .setUseDirectReads(direct)
                .setUseDirectIoForFlushAndCompaction(direct)
                .setWriteBufferSize(memtableBytes)
                .setMinWriteBufferNumberToMerge(merged)
                .setMaxWriteBufferNumber(3 * merged + 2)
                .setArenaBlockSize(Math.min(ARENA_BLOCK_BYTES, memtableBytes / 8))
                .setMemtablePrefixBloomSizeRatio(MEMTABLE_BLOOM_PART)
                .setMemtableWholeKeyFiltering(true)
                .setLevelZeroFileNumCompactionTrigger(shape.mergedTables())
                .setLevelZeroSlowdownWritesTrigger(StoreBacklog.STALL_TABLES)
                .setSoftPendingCompactionBytesLimit(StoreBacklog.STALL_BYTES)
                .setLevelZeroStopWritesTrigger(StoreBacklog.STALL_TABLES + 2 * shape.mergedTables())
                .setCompressionPerLevel(COMPRESSION_BY_LEVEL)
                .setEnableBlobFiles(true)
                .setMinBlobSize(BlobFiles.MIN_VALUE_BYTES)
                .setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
                .setMaxBytesForLevelBase(shape.baseBytes(memory.shardWriteBufferBytes()));
    }

    /**
     * The same for a {@link LoadingStore}: no level is compressed, so that a table which overlaps no other moves down as it is. Merges compress it
     * once the shard serves and they come to it.
     */
    Options optionsToLoad(boolean direct) {
        return unpacedOptions(direct)
                .setCompressionPerLevel(List.of())
                .setCompressionType(CompressionType.NO_COMPRESSION);
    }

    /**
     * Each merge leaves the filters and indexes of its tables behind. They would stay until the cache is full, so that a node grew for as long as
     * it was written to: so it is told to forget them.
     */
    private static Options optionsWithoutSetters(long blobCacheBytes) {
        Properties ofDatabase = new Properties();
        ofDatabase.setProperty(TABLE_CHECKSUMS, "FileChecksumGenCrc32cFactory");
        ofDatabase.setProperty(SKIP_TABLE_SIZES, "true");
        Properties ofTables = new Properties();
        ofTables.setProperty(FORGET_DEAD_TABLES, "1000");
        ofTables.setProperty(OLDEST_TABLES_DELAY, String.valueOf(Integer.MAX_VALUE));
        ofTables.setProperty("blob_cache", "{capacity=" + blobCacheBytes + ";num_shard_bits=0}");
        // These options only tune, so a version of RocksDB that lacks one runs without it.
        try (ConfigOptions lenient = new ConfigOptions().setIgnoreUnknownOptions(true);
                DBOptions database = DBOptions.getDBOptionsFromProps(lenient, ofDatabase);
                ColumnFamilyOptions tables = ColumnFamilyOptions.getColumnFamilyOptionsFromProps(lenient, ofTables)) {
            return new Options(
                    Objects.requireNonNull(database, "RocksDB refuses " + ofDatabase),
                    Objects.requireNonNull(tables, "RocksDB refuses " + ofTables));
        }
    }

    private Options databaseOptions() {
        return new Options(template)
                .setEnv(Env.getDefault())
                .setCreateIfMissing(true)
                .setAvoidFlushDuringShutdown(true)
                .setWriteBufferManager(accounting)
                .setMaxBackgroundJobs(memory.backgroundThreads())
                .setBytesPerSync(WRITTEN_BACK_BYTES)
                .setCompactionReadaheadSize(DirectIo.STEP_BYTES)
                .setWritableFileMaxBufferSize(WRITTEN_BYTES)
                .setAllowFAllocate(false) // A compaction would reserve 70 MiB, however little it writes.
                .setSkipStatsUpdateOnDbOpen(true)
                .setMaxOpenFiles(OPEN_TABLES)
                .setMaxFileOpeningThreads(1) // The default starts 15 threads for each opening and each checkpoint.
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                .setMaxLogFileSize(1 << 20);
    }

    /** Bytes that stores of this factory hold: cached blocks and rows, and memtables. */
    long usedBytes() {
        return blocks.usedBytes() + rows.map(RowCache::usedBytes).orElse(0L) + memtables.getUsage();
    }

    @Override
    public void close() {
        accounting.close();
        memtables.close();
        blocks.close();
        rows.ifPresent(RowCache::close);
        template.close();
        pace.close();
    }
}
