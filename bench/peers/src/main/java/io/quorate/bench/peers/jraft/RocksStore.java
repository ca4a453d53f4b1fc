package io.quorate.bench.peers.jraft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.rocksdb.Checkpoint;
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
abstract class RocksStore {
    private static final Logger log = LoggerFactory.getLogger(RocksStore.class);

    static {
        RocksDB.loadLibrary();
    }

    private final Path directory;
    private final Options options;
    private final WriteOptions withoutWal = new WriteOptions().setDisableWAL(true);
    final WriteBatch batch = new WriteBatch();
    RocksDB database;

    RocksStore(Path directory, Options options) throws IOException, RocksDBException {
        this.options = options;
        this.directory = Files.createDirectories(directory);
        try {
            open(List.of());
        } catch (RocksDBException e) {
            log.warn("opening the store again without direct I/O", e);
            options.setUseDirectReads(false).setUseDirectIoForFlushAndCompaction(false);
            open(List.of());
        }
    }

    /** Adds the command of a log entry to the next {@link #write}. */
    abstract void add(long index, ByteBuffer command) throws RocksDBException;

    /** Answers from the written state, on any thread. */
    abstract Optional<byte[]> query(byte[] query);

    void write() throws RocksDBException {
        database.write(withoutWal, batch);
        batch.clear();
    }

    final Optional<byte[]> read(byte[] key) {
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
