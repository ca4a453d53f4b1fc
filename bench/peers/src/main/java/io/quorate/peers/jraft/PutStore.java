package io.quorate.peers.jraft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Checkpoint;
import org.rocksdb.CompressionType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the state in RocksDB without its WAL. Like Quorate's store, it is rebuilt from a snapshot and the log at every start. Only the
 * applying thread adds, writes and loads.
 */
final class PutStore {
    private static final Logger log = LoggerFactory.getLogger(PutStore.class);
    private static final int MAX_BATCH_PUTS = 4096;

    static {
        RocksDB.loadLibrary();
    }

    private final Path directory;
    private final Options options = options();
    private final WriteOptions withoutWal = new WriteOptions().setDisableWAL(true);
    private final WriteBatch batch = new WriteBatch();
    private int batched;
    private RocksDB database;

    PutStore(Path directory) throws IOException, RocksDBException {
        this.directory = Files.createDirectories(directory);
        try {
            open(List.of());
        } catch (RocksDBException e) {
            log.warn("opening the store again without direct I/O", e);
            options.setUseDirectReads(false).setUseDirectIoForFlushAndCompaction(false);
            open(List.of());
        }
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

    void add(ByteBuffer put) throws RocksDBException {
        byte[] key = new byte[Long.BYTES];
        byte[] value = new byte[put.remaining() - key.length];
        put.get(key).get(value);
        batch.put(key, value);
        if (++batched == MAX_BATCH_PUTS) {
            write();
        }
    }

    void write() throws RocksDBException {
        database.write(withoutWal, batch);
        batch.clear();
        batched = 0;
    }

    synchronized Optional<byte[]> get(byte[] key) {
        try {
            return Optional.ofNullable(database.get(key));
        } catch (RocksDBException e) {
            throw new IllegalStateException("cannot read from " + directory, e);
        }
    }

    /** Writes a checkpoint below the directory, and returns the relative names of its files. */
    synchronized List<String> save(Path snapshot) throws IOException, RocksDBException {
        Path target = snapshot.resolve("db");
        try (Checkpoint checkpoint = Checkpoint.create(database)) {
            checkpoint.createCheckpoint(target.toString());
        }
        return list(target).stream()
                .map(file -> snapshot.relativize(file).toString())
                .toList();
    }

    synchronized void load(List<Path> files) throws IOException, RocksDBException {
        database.close();
        open(files);
    }

    private void open(List<Path> files) throws IOException, RocksDBException {
        for (Path stale : list(directory)) {
            Files.delete(stale);
        }
        for (Path file : files) {
            Path target = directory.resolve(file.getFileName());
            if (file.toString().endsWith(".sst")) {
                Files.createLink(target, file);
            } else {
                Files.copy(file, target);
            }
        }
        database = RocksDB.open(options, directory.toString());
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
