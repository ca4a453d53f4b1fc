package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.wal.log.Bytes;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads many keys of one database at once. RocksDB's Java library has no asynchronous I/O, so its multi-get waits for one block at a time.
 * The keys are therefore cut into chunks that several threads take: many threads while reads are slow, and otherwise one for each core.
 */
public final class ParallelReads {
    /** The most tasks that one call gives to its executor. */
    public static final int MAX_READERS = 15;

    /** No further chunk begins after this much was read. */
    static final long MAX_BYTES = 4 << 20;

    private static final Logger log = LoggerFactory.getLogger(ParallelReads.class);
    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();
    /** RocksDB looks up this many keys together. */
    private static final int CHUNK_KEYS = 32;

    private static final int SLOW_CHUNK_KEYS = 8;
    private static final long CHUNK_BYTES = 256 << 10;
    /** A chunk is slow if its thread waits this long for each key. CPU time does not count, because more threads cannot shorten it. */
    private static final long SLOW_NANOS_PER_KEY = 30_000;

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private static final int MAX_VOTES = 16;

    /** The row cache keeps a fetched row, so its block would only evict another. Filters, indexes and hot blocks still get in this way. */
    private static final int FILLS_BLOCKS_EVERY = 8;

    private final StoreDatabase database;
    /** Is positive if most recent chunks were slow. An average would take one preempted thread for a slow disk. */
    private final AtomicInteger slowVotes = new AtomicInteger();

    private final BooleanSupplier sparesBlocks;
    private final AtomicInteger readsOfBlocks = new AtomicInteger();

    /** @param sparesBlocks tells whether most fetches should leave the block cache as it is */
    ParallelReads(StoreDatabase database, BooleanSupplier sparesBlocks) {
        this.sparesBlocks = sparesBlocks;
        this.database = database;
    }

    /** As {@link ManagedStore#fetch}. The caller keeps the database open, and no reader uses it after the return. */
    Map<Bytes, Bytes> fetch(List<Bytes> keys, Executor readers) throws RocksDBException {
        database.rows().expectReads();
        long sequence = database.rows().latestSequence();
        Map<Bytes, Bytes> values = new HashMap<>(2 * keys.size());
        List<Bytes> missed = new ArrayList<>();
        long bytes = 0;
        for (int i = 0; i < keys.size() && bytes < MAX_BYTES; i++) {
            if (i % PointReads.TOUCHED_KEYS == 1) { // The first value shows how large the others may be.
                int valueBytes = (int) (bytes / Math.max(1, values.size()));
                database.points()
                        .touch(keys.subList(i, Math.min(keys.size(), i + PointReads.TOUCHED_KEYS)), valueBytes);
            }
            Optional<Bytes> value = database.points().cached(keys.get(i), database.latest(), sequence);
            if (value.isPresent()) {
                values.put(keys.get(i), value.get());
                bytes += value.get().length();
            } else {
                missed.add(keys.get(i));
            }
        }
        if (!missed.isEmpty()) {
            // Neighbouring keys share tables and partitions of filters.
            Collections.sort(missed);
            Bytes[] found = read(missed, MAX_BYTES - bytes, readers);
            for (int i = 0; i < found.length && database.rows().isReliable(sequence); i++) {
                if (found[i] != null) {
                    values.put(missed.get(i), found[i]);
                    database.points().offer(missed.get(i), found[i], sequence);
                }
            }
        }
        return values;
    }

    /** Returns the values in the order of the keys, with null for each that was not read. */
    private Bytes[] read(List<Bytes> keys, long maxBytes, Executor readers) throws RocksDBException {
        boolean slow = slowVotes.get() > 0;
        // RocksDB loads all blobs of a chunk before it checks their size.
        boolean blobs = database.blobs().sizeBytes() > 0;
        int chunkKeys = blobs ? 1 : slow ? Math.min(SLOW_CHUNK_KEYS, 1 + keys.size() / MAX_READERS) : CHUNK_KEYS;
        int helpers = slow ? (keys.size() - 1) / chunkKeys : Math.min(PROCESSORS, keys.size() / CHUNK_KEYS) - 1;
        boolean fillsBlocks = !sparesBlocks.getAsBoolean() || readsOfBlocks.getAndIncrement() % FILLS_BLOCKS_EVERY == 0;
        try (ReadOptions options = new ReadOptions()
                .setFillCache(fillsBlocks)
                .setValueSizeSoftLimit(blobs ? Long.MAX_VALUE : CHUNK_BYTES)) {
            Fetch fetch = new Fetch(keys, chunkKeys, options, maxBytes);
            try {
                for (int i = 0; i < Math.min(helpers, MAX_READERS); i++) {
                    readers.execute(fetch::work);
                }
            } finally {
                fetch.finish();
            }
            return fetch.values;
        }
    }

    /** A clock that stops while this thread computes. If the JVM cannot tell that, it never stops. */
    private static long waitingNanos() {
        return System.nanoTime() - (THREADS.isCurrentThreadCpuTimeSupported() ? THREADS.getCurrentThreadCpuTime() : 0);
    }

    private final class Fetch {
        private final List<Bytes> keys;
        private final int chunkKeys;
        private final ReadOptions options;
        private final long maxBytes;
        private final Bytes[] values;
        private final AtomicInteger claimedKeys = new AtomicInteger();
        private final Semaphore doneKeys = new Semaphore(0);
        private final AtomicLong bytes = new AtomicLong();

        Fetch(List<Bytes> keys, int chunkKeys, ReadOptions options, long maxBytes) {
            this.keys = keys;
            this.chunkKeys = chunkKeys;
            this.options = options;
            this.maxBytes = maxBytes;
            this.values = new Bytes[keys.size()];
        }

        /** Works, and then waits for the chunks that other threads have taken. */
        void finish() {
            try {
                work();
            } finally {
                doneKeys.acquireUninterruptibly(Math.min(keys.size(), claimedKeys.getAndSet(keys.size())));
            }
        }

        void work() {
            while (bytes.get() < maxBytes) {
                int from = claimedKeys.getAndAdd(chunkKeys);
                int to = Math.min(keys.size(), from + chunkKeys);
                if (from >= to) {
                    return;
                }
                try {
                    read(from, keys.subList(from, to));
                } catch (RocksDBException e) {
                    log.trace("a chunk is left to apply, which meets the error itself if it needs the key", e);
                } finally {
                    doneKeys.release(to - from);
                }
            }
        }

        private void read(int from, List<Bytes> chunk) throws RocksDBException {
            List<byte[]> stored = new ArrayList<>(chunk.size());
            chunk.forEach(key -> stored.add(KeyLayout.stored(Keyspace.USER, key)));
            long began = waitingNanos();
            List<byte[]> found = database.db().multiGetAsList(options, stored);
            int vote = waitingNanos() - began > SLOW_NANOS_PER_KEY * chunk.size() ? 1 : -1;
            slowVotes.updateAndGet(votes -> Math.max(-MAX_VOTES, Math.min(MAX_VOTES, votes + vote)));
            for (int i = 0; i < chunk.size(); i++) {
                byte[] value = found.get(i);
                if (value != null) { // RocksDB also returns null for a key that it failed to read.
                    values[from + i] = Bytes.wrap(value);
                    bytes.addAndGet(value.length);
                }
            }
        }
    }
}
