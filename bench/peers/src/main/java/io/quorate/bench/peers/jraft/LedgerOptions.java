package io.quorate.bench.peers.jraft;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;

/**
 * The options of the ledger's store. Uncompressed blocks are read in place from mapped tables, so the memory goes to memtables instead of a
 * block cache. The levels follow the size of a memtable. The report states all this; see LedgerConditions in the module bench.
 */
record LedgerOptions(long memtableBytes) {
    private static final int MEMTABLES = 2;
    private static final int LEVEL_ZERO_TABLES = 3;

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
                .setMaxBytesForLevelBase(memtableBytes)
                .setTargetFileSizeBase(memtableBytes / 8)
                .setMaxBackgroundJobs(Math.max(2, Runtime.getRuntime().availableProcessors()))
                .setAllowMmapReads(true)
                .setBytesPerSync(1 << 20)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setNoBlockCache(true)
                        .setBlockSize(4 << 10)
                        .setFilterPolicy(new BloomFilter(10)));
    }
}
