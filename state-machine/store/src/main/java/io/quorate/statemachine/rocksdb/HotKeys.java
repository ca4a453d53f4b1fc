package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.Lock;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves which rows of a store are in the {@link RowCache}, and loads those rows after a restart. The {@link HotKeyFile} is only a hint: the values
 * come from the store, so a missing, outdated or damaged file costs nothing but time. Thread-safe; the caller keeps the database open.
 */
final class HotKeys {
    private static final Logger log = LoggerFactory.getLogger(HotKeys.class);

    /** Fewer rows are loaded quickly enough by their misses. */
    private static final int MIN_ROWS = 4096;

    /** A save reads the whole cache, so a store that has less than this part of it is not saved. */
    private static final int SMALLEST_SHARE = 128;

    /** The keys are saved again when this part of their number has entered the cache. */
    private static final int CHANGED_SHARE = 4;

    /** A running store spends at most this part of its time on saves. */
    private static final int TIME_SHARE = 200;

    /** The keys are sorted in parts of this size. */
    private static final long SORTED_BYTES = 16 << 20;

    private static final int KEYS_PER_STEP = 256;

    private final StoreDatabase database;
    private final RowCache cache;
    private final Lock writeLock;
    private final Path directory;
    private volatile boolean loading;

    // Guarded by this.
    private long savedRows;
    private long enteredAtSave;
    private long nextSaveNanos = System.nanoTime();

    HotKeys(StoreDatabase database, RowCache cache, Lock writeLock, Path directory) {
        this.database = database;
        this.cache = cache;
        this.writeLock = writeLock;
        this.directory = directory;
    }

    private long enteredRows() {
        return database.points().filledRows() + database.rows().writtenRows();
    }

    /**
     * Saves the keys if enough of them are new. It does not fail.
     *
     * @param last true if the store is about to be closed
     */
    synchronized void saveIfChanged(boolean last, long spareDiskBytes, Runnable checkOpen) {
        long began = System.nanoTime();
        long entered = enteredRows();
        if (loading
                || !last && began - nextSaveNanos < 0
                || entered - enteredAtSave < Math.max(MIN_ROWS, savedRows / CHANGED_SHARE)) {
            return;
        }
        long bytes = cache.bytesOf(database.rows().owner());
        if (bytes < cache.liveBytes() / SMALLEST_SHARE || bytes > spareDiskBytes) {
            return;
        }
        try {
            savedRows = save(checkOpen);
        } catch (IOException | RuntimeException e) {
            log.debug("the hot keys of {} were not saved", directory, e);
        }
        enteredAtSave = entered;
        nextSaveNanos = began + TIME_SHARE * (System.nanoTime() - began);
    }

    private long save(Runnable checkOpen) throws IOException {
        try (HotKeyFile.Writer file = new HotKeyFile.Writer(directory);
                SortedKeys keys = new SortedKeys()) {
            for (List<Bytes> some : cache.keysOf(database.rows().owner())) {
                checkOpen.run();
                some.forEach(keys::add);
                if (keys.sizeBytes() >= SORTED_BYTES) {
                    write(keys, file);
                }
            }
            write(keys, file);
            return file.publish();
        }
    }

    private static void write(SortedKeys keys, HotKeyFile.Writer file) throws IOException {
        while (!keys.isEmpty()) {
            for (Bytes key : keys.take(KEYS_PER_STEP)) {
                file.add(key);
            }
        }
    }

    /** Deletes the file, which may have the keys of deleted rows. The next checkpoint writes it again. */
    synchronized void erase() throws IOException {
        HotKeyFile.delete(directory);
        savedRows = 0;
        enteredAtSave = 0;
        nextSaveNanos = System.nanoTime();
    }

    /** Loads the rows of the saved keys. An error is left to the reader that needs the row. */
    void load(Runnable checkOpen) {
        loading = true;
        long rows = 0;
        try (HotKeyFile.Reader file = new HotKeyFile.Reader(directory);
                ReadOptions options =
                        new ReadOptions().setFillCache(false).setValueSizeSoftLimit(ParallelReads.MAX_BYTES)) {
            database.rows().expectReads();
            for (List<Bytes> keys = file.next(KEYS_PER_STEP); !keys.isEmpty(); keys = file.next(KEYS_PER_STEP)) {
                checkOpen.run();
                if (!load(keys, options)) {
                    loadBetweenWrites(keys, options);
                }
                rows += keys.size();
            }
        } catch (NoSuchFileException e) {
            log.trace("{} has no hot keys", directory, e);
        } catch (IOException | RocksDBException e) {
            log.debug("the hot rows of {} were not all loaded", directory, e);
        } finally {
            loaded(rows);
        }
    }

    /** The first attempt has brought the blocks into the page cache, so a write does not wait for the disk here. */
    private void loadBetweenWrites(List<Bytes> keys, ReadOptions options) throws RocksDBException {
        writeLock.lock();
        try {
            load(keys, options);
        } finally {
            writeLock.unlock();
        }
    }

    /** Returns false if a write has come in between, so that the cache has refused some of the rows. */
    private boolean load(List<Bytes> keys, ReadOptions options) throws RocksDBException {
        RowWrites rows = database.rows();
        long sequence = rows.latestSequence();
        List<Bytes> missing = cache.missing(rows.owner(), keys);
        if (missing.isEmpty()) {
            return true;
        }
        List<byte[]> values = database.db()
                .multiGetAsList(
                        options,
                        missing.stream()
                                .map(key -> KeyLayout.stored(Keyspace.USER, key))
                                .toList());
        for (int i = 0; i < missing.size(); i++) {
            if (values.get(i) != null) {
                database.points().offer(missing.get(i), Bytes.wrap(values.get(i)), sequence);
            }
        }
        return rows.isCurrent(sequence);
    }

    private synchronized void loaded(long rows) {
        if (rows > 0) {
            savedRows = rows;
            enteredAtSave = Math.min(rows, enteredRows());
        }
        loading = false;
    }
}
