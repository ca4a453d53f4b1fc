package io.quorate.statemachine.rocksdb;

import java.util.EnumSet;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.Filter;
import org.rocksdb.HistogramType;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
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

    private final Cache blocks;
    private final Filter bloom = new BloomFilter(BLOOM_BITS_PER_KEY);
    /** Keeps only counters, because histograms would read the clock for each key. */
    private final Statistics statistics =
            new Statistics(EnumSet.complementOf(EnumSet.of(HistogramType.HISTOGRAM_ENUM_MAX)));

    BlockCache(long bytes) {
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
