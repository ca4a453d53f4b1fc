package io.quorate.statemachine.rocksdb;

import static io.quorate.wal.log.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.log.Bytes;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Counts the work of short scans: the entries that RocksDB steps over, and the bytes that the thread allocates. */
class ScanWorkTest {
    private static final int QUEUES = 8;

    @TempDir
    private Path directory;

    private enum Workload {
        PUT_AND_PEEK,
        EMPTY_QUEUE,
        QUEUE_WITH_BACKLOG,
        QUEUE_AFTER_A_PERMANENT_KEY,
        QUEUE_WITH_REFUSALS,
        SEVERAL_QUEUES,
        STACK,
        REVERSE_QUEUE,
        REVERSE_STACK,
        PRIORITY_QUEUE
    }

    private record Work(long steps, long bytes) {}

    @ParameterizedTest
    @EnumSource
    void theWorkForAnEntryGrowsNeitherWithTheBatchNorWithTheHistory(Workload workload) throws RocksDBException {
        try (RocksDbStateStoreFactory factory =
                        new RocksDbStateStoreFactory(new RocksDbMemory(32 << 20, 16 << 20, 4 << 20, 2));
                RocksDB counters = RocksDB.open(directory.resolve("counters").toString())) {
            counters.setPerfLevel(
                    PerfLevel.ENABLE_COUNT); // The counters belong to the thread, and cover every database.
            for (int batchEntries : List.of(1, 2000)) {
                try (StateStore store = factory.open(directory.resolve("store" + batchEntries), Optional.empty())) {
                    Work work = run(workload, store, batchEntries, counters.getPerfContext());
                    assertThat(work.steps())
                            .as("steps for an entry in batches of %d", batchEntries)
                            .isLessThan(100);
                    assertThat(work.bytes())
                            .as("bytes for an entry in batches of %d", batchEntries)
                            .isLessThan(16_000);
                    assertThat(counters.getPerfContext().getSeekOnMemtableCount())
                            .as("the counters are on")
                            .isPositive();
                }
            }
        }
    }

    /** A consumer reads all keys with a query and deletes them, and a write overtakes each of its queries. */
    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "50, false"})
    void theWorkOfAnOvertakenQueryDoesNotGrowWithTheHistory(int keysPerRound, boolean reverse) throws RocksDBException {
        int rounds = 200;
        try (RocksDbStateStoreFactory factory =
                        new RocksDbStateStoreFactory(new RocksDbMemory(32 << 20, 16 << 20, 4 << 20, 2));
                RocksDB counters = RocksDB.open(directory.resolve("counters").toString());
                StateStore store = factory.open(directory.resolve("store"), Optional.empty())) {
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
            PerfContext work = counters.getPerfContext();
            write(store, scattered(0, 40_000), List.of());
            write(store, List.of(), scattered(0, 40_000));
            List<Bytes> pending = List.of();
            for (int round = 0; round < 2 * rounds; round++) {
                if (round == rounds) {
                    work.reset();
                }
                List<Bytes> arrived = scattered(40_000 + round * keysPerRound, keysPerRound);
                try (StateSnapshot snapshot = store.snapshot()) {
                    write(store, arrived, pending);
                    List<Bytes> seen = new ArrayList<>();
                    if (reverse) {
                        snapshot.view(Keyspace.USER).scanPrefixReverse(utf8("1"), (key, value) -> seen.add(key));
                    } else {
                        snapshot.view(Keyspace.USER).scanPrefix(utf8("1"), (key, value) -> seen.add(key));
                    }
                    assertThat(seen).containsExactlyInAnyOrderElementsOf(pending);
                }
                pending = arrived;
            }
            long steps = work.getInternalDeleteSkippedCount() + work.getInternalKeySkippedCount();
            assertThat(steps / rounds / keysPerRound).as("steps for a key").isBetween(1L, 200L);
        }
    }

    @Test
    void keysThatFollowADrainedQueueAreReadWithoutASeekForEach() throws RocksDBException {
        try (RocksDbStateStoreFactory factory =
                        new RocksDbStateStoreFactory(new RocksDbMemory(32 << 20, 16 << 20, 4 << 20, 2));
                RocksDB counters = RocksDB.open(directory.resolve("counters").toString());
                StateStore store = factory.open(directory.resolve("store"), Optional.empty())) {
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
            write(store, numbered(0, 1000), List.of());
            write(store, List.of(), numbered(0, 1000));
            assertThat(keysOf(store)).isEmpty();
            write(store, numbered(1000, 1000), List.of());
            counters.getPerfContext().reset();

            assertThat(keysOf(store)).isEqualTo(numbered(1000, 1000));
            assertThat(counters.getPerfContext().getSeekOnMemtableCount()).isBetween(1L, 10L);
        }
    }

    private static List<Bytes> numbered(int first, int count) {
        return LongStream.range(first, first + count)
                .mapToObj(i -> utf8("" + (1_000_000 + i)))
                .toList();
    }

    private static List<Bytes> keysOf(StateStore store) {
        List<Bytes> keys = new ArrayList<>();
        try (StateSnapshot snapshot = store.snapshot()) {
            snapshot.view(Keyspace.USER).scanPrefix(utf8("1"), (key, value) -> keys.add(key));
        }
        return keys;
    }

    private static List<Bytes> scattered(int first, int count) {
        return LongStream.range(first, first + count)
                .mapToObj(i -> utf8("" + (1_000_000 + i * 61_813 % 100_003)))
                .toList();
    }

    private static void write(StateStore store, List<Bytes> puts, List<Bytes> deletions) {
        StateBatch batch = new StateBatch();
        puts.forEach(key -> batch.put(Keyspace.USER, key, Bytes.EMPTY));
        deletions.forEach(key -> batch.delete(Keyspace.USER, key));
        store.write(batch, States.position(store.position().index() + 1));
    }

    private static Work run(Workload workload, StateStore store, int batchEntries, PerfContext counters) {
        int entries = 6000;
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        counters.reset();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int first = 0; first < entries; first += batchEntries) {
            StateBatch batch = new StateBatch();
            BatchTransaction transaction =
                    BatchTransaction.exclusive(store.view(Keyspace.USER), batch, Keyspace.USER, () -> 1);
            for (int i = first; i < first + batchEntries; i++) {
                apply(workload, transaction, i);
            }
            store.write(batch, States.position(first));
        }
        return new Work(
                (counters.getInternalDeleteSkippedCount() + counters.getInternalKeySkippedCount()) / entries,
                (threads.getCurrentThreadAllocatedBytes() - before) / entries);
    }

    private static void apply(Workload workload, BatchTransaction transaction, int i) {
        int queue = workload == Workload.SEVERAL_QUEUES ? i % QUEUES : 0;
        int rank = switch (workload) {
            case STACK, REVERSE_QUEUE -> 100_000 - i;
            case PRIORITY_QUEUE -> i * 7919 % 10_007;
            default -> i;
        };
        transaction.put(utf8(queue + "/" + (1_000_000 + rank)), Bytes.EMPTY);
        if (workload == Workload.QUEUE_AFTER_A_PERMANENT_KEY) {
            transaction.put(utf8("0"), Bytes.EMPTY);
        }
        if (workload == Workload.PUT_AND_PEEK) {
            transaction.scan(Bytes.EMPTY, Optional.empty(), (key, value) -> false);
        } else if (workload == Workload.REVERSE_QUEUE || workload == Workload.REVERSE_STACK) {
            if (i >= 2000) {
                transaction.scanPrefixReverse(utf8("0/"), (key, value) -> {
                    transaction.delete(key);
                    return false;
                });
            }
        } else if (workload == Workload.EMPTY_QUEUE || i >= 2000) {
            pop(transaction, queue);
        }
        if (workload == Workload.QUEUE_WITH_REFUSALS) {
            transaction.savepoint();
            pop(transaction, queue);
            pop(transaction, queue);
            transaction.rollback();
        }
    }

    private static void pop(StateTransaction transaction, int queue) {
        transaction.scan(utf8("" + queue), Optional.of(utf8("" + (queue + 1))), (key, value) -> {
            boolean permanent = key.length() == 1;
            if (!permanent) {
                transaction.delete(key);
            }
            return permanent;
        });
    }
}
