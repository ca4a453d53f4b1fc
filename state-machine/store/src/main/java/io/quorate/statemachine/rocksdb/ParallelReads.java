package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.wal.log.Bytes;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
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

    private final StoreDatabase database;
    /** Is positive if most recent chunks were slow. An average would take one preempted thread for a slow disk. */
    private final AtomicInteger slowVotes = new AtomicInteger();

    ParallelReads(StoreDatabase database) {
        this.database = database;
    }

    /** As {@link ManagedStore#fetch}. The caller keeps the database open, and no reader uses it after the return. */
    Map<Bytes, Bytes> fetch(List<Bytes> keys, Executor readers) throws RocksDBException {
        boolean slow = slowVotes.get() > 0;
        // RocksDB loads all blobs of a chunk before it checks their size.
        boolean blobs = database.blobs().sizeBytes() > 0;
        int chunkKeys = blobs ? 1 : slow ? Math.min(SLOW_CHUNK_KEYS, 1 + keys.size() / MAX_READERS) : CHUNK_KEYS;
        int helpers = slow ? (keys.size() - 1) / chunkKeys : Math.min(PROCESSORS, keys.size() / CHUNK_KEYS) - 1;
        try (ReadOptions options = new ReadOptions().setValueSizeSoftLimit(blobs ? Long.MAX_VALUE : CHUNK_BYTES)) {
            // Neighbouring keys share tables and partitions of filters.
            Fetch fetch = new Fetch(keys.stream().sorted().toList(), chunkKeys, options);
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
        private final Map<Bytes, Bytes> values;
        private final AtomicInteger claimedKeys = new AtomicInteger();
        private final Semaphore doneKeys = new Semaphore(0);
        private final AtomicLong bytes = new AtomicLong();

        Fetch(List<Bytes> keys, int chunkKeys, ReadOptions options) {
            this.keys = keys;
            this.chunkKeys = chunkKeys;
            this.options = options;
            this.values = new ConcurrentHashMap<>(keys.size());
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
            while (bytes.get() < MAX_BYTES) {
                int from = claimedKeys.getAndAdd(chunkKeys);
                int to = Math.min(keys.size(), from + chunkKeys);
                if (from >= to) {
                    return;
                }
                try {
                    read(keys.subList(from, to));
                } catch (RocksDBException e) {
                    log.trace("a chunk is left to apply, which meets the error itself if it needs the key", e);
                } finally {
                    doneKeys.release(to - from);
                }
            }
        }

        private void read(List<Bytes> chunk) throws RocksDBException {
            List<byte[]> stored = new ArrayList<>(chunk.size());
            chunk.forEach(key -> stored.add(KeyLayout.stored(Keyspace.USER, key)));
            long began = waitingNanos();
            List<byte[]> found = database.db().multiGetAsList(options, stored);
            int vote = waitingNanos() - began > SLOW_NANOS_PER_KEY * chunk.size() ? 1 : -1;
            slowVotes.updateAndGet(votes -> Math.max(-MAX_VOTES, Math.min(MAX_VOTES, votes + vote)));
            for (int i = 0; i < chunk.size(); i++) {
                byte[] value = found.get(i);
                if (value != null) { // RocksDB also returns null for a key that it failed to read.
                    values.put(chunk.get(i), Bytes.wrap(value));
                    bytes.addAndGet(value.length);
                }
            }
        }
    }
}
