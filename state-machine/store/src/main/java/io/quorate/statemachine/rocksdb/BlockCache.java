package io.quorate.statemachine.rocksdb;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.Filter;
import org.rocksdb.HistogramType;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;

/** The cache of table blocks that all stores of a factory share, and the layout of tables that suits it. Thread-safe. */
final class BlockCache implements AutoCloseable {
    private static final double BLOOM_BITS_PER_KEY = 10;
    /** A read that misses this cache copies and checks a whole block. */
    private static final int BLOCK_BYTES = 4 << 10;

    /** Filters and indexes are cut into partitions of this size, so that a miss never reads the megabytes of a whole filter. */
    private static final int PARTITION_BYTES = 16 << 10;

    /** Blocks of rows that were read once cannot evict filters and indexes from this share of the cache. */
    private static final double PRIORITY_SHARE = 0.8;

    /** Each part of the cache has its own lock and limit. It must hold several whole filters, which tables of release 0.5 have. */
    private static final long MIN_PART_BYTES = 32 << 20;

    private static final int MAX_PARTS = 64;

    /** The index of a table takes at least this part of its bytes. */
    private static final int MAX_BYTES_PER_INDEX_BYTE = 512;

    /** Measures the filters and indexes of a store. */
    interface Metadata {
        long sizeBytes() throws RocksDBException;
    }

    private final long metadataBudgetBytes;
    /** The filters and indexes of each store that is read and written. An idle store keeps its entry, because its tables stay. */
    private final Map<Path, Long> metadataBytes = new ConcurrentHashMap<>();

    private final Cache blocks;
    private final Filter bloom = new BloomFilter(BLOOM_BITS_PER_KEY);
    /** Keeps only counters, because histograms would read the clock for each key. */
    private final Statistics statistics =
            new Statistics(EnumSet.complementOf(EnumSet.of(HistogramType.HISTOGRAM_ENUM_MAX)));

    BlockCache(long bytes) {
        this.metadataBudgetBytes = bytes / 2;
        long parts = Long.highestOneBit(Math.max(1, Math.min(MAX_PARTS, bytes / MIN_PART_BYTES)));
        this.blocks = new LRUCache(bytes, Long.numberOfTrailingZeros(parts), false, PRIORITY_SHARE);
    }

    Options addTo(Options options) {
        return options.setStatistics(statistics)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setFormatVersion(RocksDbVersions.TABLE_FORMAT)
                        .setBlockCache(blocks)
                        .setBlockSize(BLOCK_BYTES)
                        .setFilterPolicy(bloom)
                        .setIndexType(IndexType.kTwoLevelIndexSearch)
                        .setPartitionFilters(true)
                        .setMetadataBlockSize(PARTITION_BYTES)
                        .setCacheIndexAndFilterBlocks(true)
                        .setCacheIndexAndFilterBlocksWithHighPriority(true)
                        .setPinTopLevelIndexAndFilter(true)
                        .setPinL0FilterAndIndexBlocksInCache(true));
    }

    /** Notes the size of a store's filters and indexes, and returns true if those of all stores fit into half of the cache. */
    boolean holdsMetadata(Path store, long tableBytes, Metadata metadata) throws RocksDBException {
        long leastBytes = tableBytes / MAX_BYTES_PER_INDEX_BYTE;
        // Measuring opens every table, so a store that is certainly too large is spared that.
        metadataBytes.put(store, leastBytes > metadataBudgetBytes ? leastBytes : metadata.sizeBytes());
        if (!metadataFits()) {
            metadataBytes.keySet().removeIf(Files::notExists);
        }
        return metadataFits();
    }

    private boolean metadataFits() {
        return metadataBytes.values().stream().mapToLong(Long::longValue).sum() <= metadataBudgetBytes;
    }

    /** Returns what gives new tables whole filters and indexes, which stay pinned in the cache, or partitioned ones again. */
    static Optional<MutableColumnFamilyOptions> changeOfLayout(boolean whole) {
        return RocksDbVersions.changeOfTables(
                whole
                        ? "{partition_filters=false;index_type=kBinarySearch;metadata_cache_options={unpartitioned_pinning=kAll}}"
                        : "{partition_filters=true;index_type=kTwoLevelIndexSearch;metadata_cache_options={unpartitioned_pinning=kFallback}}");
    }

    long usedBytes() {
        return blocks.getUsage();
    }

    long hits() {
        return statistics.getTickerCount(TickerType.BLOCK_CACHE_HIT);
    }

    long misses() {
        return statistics.getTickerCount(TickerType.BLOCK_CACHE_MISS);
    }

    @Override
    public void close() {
        blocks.close();
        bloom.close();
        statistics.close();
    }
}
