package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * What range tombstones cost the reads that follow them, in the reading thread's CPU time. It drops directories of four keys one by one, and
 * after each, reads a key of another directory. The build does not run it.
 */
public final class RangeBenchmark {
    private static final int DIRECTORIES = 20_000;
    private static final int KEYS_EACH = 4;
    private static final int TIMED_READS = 100;
    private static final List<Integer> REPORTED = List.of(100, 256, 1000, 5000);

    private RangeBenchmark() {}

    /** Runs both kinds of deletion twice, the first time to warm up. */
    public static void main(String[] arguments) throws Exception {
        Path root = Files.createTempDirectory("quorate-range-benchmark");
        try (SharedMemory shared = new SharedMemory(
                RocksDbMemory.lan(), DirectIo.OFF, false, RowCaching.ON, BatchHeap.of(HeapShares.ofJvm()))) {
            for (int round = 0; round < 4; round++) {
                try (StoreDatabase database = StoreDatabase.open(shared, root.resolve("store" + round), false);
                        WriteOptions options = new WriteOptions().setDisableWAL(true)) {
                    run(database, options, round % 2 == 1);
                }
            }
        } finally {
            DirectoryFiles.deleteTree(root);
        }
    }

    private static byte[] key(int directory, int file) {
        return KeyLayout.stored(Keyspace.USER, Bytes.utf8((1_000_000 + directory) + "/" + file));
    }

    private static void run(StoreDatabase database, WriteOptions options, boolean asRanges) throws RocksDBException {
        for (int i = 0; i < DIRECTORIES * KEYS_EACH; i++) {
            database.db().put(options, key(i / KEYS_EACH, i % KEYS_EACH), new byte[100]);
        }
        database.flush(true);
        long nanos = 0;
        for (int dropped = 1; dropped <= REPORTED.get(REPORTED.size() - 1); dropped++) {
            drop(database, options, 2 * dropped, asRanges);
            int count = dropped;
            if (REPORTED.stream().anyMatch(end -> count > end - TIMED_READS && count <= end)) {
                byte[] other = key(1, 0);
                long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
                database.db().get(other);
                nanos += ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
            }
            if (REPORTED.contains(dropped)) {
                System.out.printf(
                        "%s, %d directories: %.1f us for a read%n",
                        asRanges ? "ranges" : "single keys", dropped, nanos / 1e3 / TIMED_READS);
                nanos = 0;
            }
        }
    }

    private static void drop(StoreDatabase database, WriteOptions options, int directory, boolean asRange)
            throws RocksDBException {
        try (WriteBatch batch = new WriteBatch()) {
            if (asRange) {
                batch.deleteRange(key(directory, 0), key(directory, KEYS_EACH));
            } else {
                for (int file = 0; file < KEYS_EACH; file++) {
                    batch.delete(key(directory, file));
                }
            }
            database.db().write(options, batch);
        }
    }
}
