package io.quorate.bench.peers.jraft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;

/** Stores blind puts. A replay may repeat them without harm. */
final class PutStore extends RocksStore {
    PutStore(Path directory) throws IOException, RocksDBException {
        super(directory, options());
    }

    /** These follow Quorate's SharedMemory with the preset lan, so that SOFAJRaft has the benefit of the same tuning. */
    private static Options options() {
        return new Options()
                .setCreateIfMissing(true)
                .setAvoidFlushDuringShutdown(true)
                .setUseDirectReads(true)
                .setUseDirectIoForFlushAndCompaction(true)
                .setWriteBufferSize(1 << 20)
                .setMinWriteBufferNumberToMerge(32)
                .setMaxWriteBufferNumber(98)
                .setArenaBlockSize(64 << 10)
                .setMemtablePrefixBloomSizeRatio(0.02)
                .setMemtableWholeKeyFiltering(true)
                .setLevelZeroFileNumCompactionTrigger(16)
                .setLevelZeroSlowdownWritesTrigger(48)
                .setLevelZeroStopWritesTrigger(64)
                .setCompressionPerLevel(List.of(
                        CompressionType.NO_COMPRESSION,
                        CompressionType.NO_COMPRESSION,
                        CompressionType.LZ4_COMPRESSION))
                .setMaxBytesForLevelBase(1 << 30)
                .setMaxBackgroundJobs(2)
                .setBytesPerSync(1 << 20)
                .setCompactionReadaheadSize(128 << 10)
                .setWritableFileMaxBufferSize(512 << 10)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setBlockCache(new LRUCache(96 << 20))
                        .setBlockSize(8 << 10)
                        .setFilterPolicy(new BloomFilter(10)));
    }

    @Override
    void add(long index, ByteBuffer put) throws RocksDBException {
        byte[] key = new byte[Long.BYTES];
        byte[] value = new byte[put.remaining() - key.length];
        put.get(key).get(value);
        batch.put(key, value);
    }

    @Override
    synchronized Optional<byte[]> query(byte[] key) {
        return read(key);
    }
}
