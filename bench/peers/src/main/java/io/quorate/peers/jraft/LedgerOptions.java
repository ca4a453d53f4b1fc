package io.quorate.peers.jraft;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;

/**
 * The options of the ledger's store. The levels follow the size of a memtable, so a smaller memory gives a smaller store of the same shape.
 * The report states them; see LedgerConditions in the module bench.
 */
record LedgerOptions(long memtableBytes, long blockCacheBytes) {
    private static final int MEMTABLES = 2;
    private static final int LEVEL_ZERO_TABLES = 4;

    Options create() {
        return new Options()
                .setCreateIfMissing(true)
                .setAvoidFlushDuringShutdown(true)
                .setWriteBufferSize(memtableBytes)
                .setMaxWriteBufferNumber(MEMTABLES)
                .setMemtablePrefixBloomSizeRatio(0.02)
                .setMemtableWholeKeyFiltering(true)
                .setLevelZeroFileNumCompactionTrigger(LEVEL_ZERO_TABLES)
                .setLevelZeroSlowdownWritesTrigger(48)
                .setLevelZeroStopWritesTrigger(64)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setMaxBytesForLevelBase(2 * LEVEL_ZERO_TABLES * memtableBytes)
                .setTargetFileSizeBase(memtableBytes / 2)
                .setMaxBackgroundJobs(Math.max(2, Runtime.getRuntime().availableProcessors()))
                .setBytesPerSync(1 << 20)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setBlockCache(new LRUCache(blockCacheBytes))
                        .setBlockSize(4 << 10)
                        .setFilterPolicy(new BloomFilter(10)));
    }
}
