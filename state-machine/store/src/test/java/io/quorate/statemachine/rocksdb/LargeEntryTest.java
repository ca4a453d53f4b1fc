package io.quorate.statemachine.rocksdb;

import static io.quorate.wal.log.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.rocksdb.ScriptedReplica.Command;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.BoundedBatch;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.ApplyFailedException;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Entries that do not fit into the heap that a batch may take. */
class LargeEntryTest {
    private static final RocksDbMemory MEMORY = new RocksDbMemory(32 << 20, 16 << 20, 4 << 20, 2);
    private static final int HEAP_BYTES = 1 << 20;
    private static final int ROWS = 8000;
    private static final Bytes VALUE = utf8("1");

    private final BatchHeap heap = new BatchHeap(HEAP_BYTES);
    private final RocksDbStateStoreFactory factory = new RocksDbStateStoreFactory(MEMORY, heap);
    private RocksDbStateStore store;
    private ScriptedReplica replica;

    @TempDir
    private Path directory;

    @BeforeEach
    void open() {
        store = (RocksDbStateStore) factory.open(directory.resolve("live"), Optional.empty());
        replica = new ScriptedReplica(store);
    }

    @AfterEach
    void close() {
        store.close();
        factory.close();
        assertThat(List.of(heap.newShare(), heap.newShare()))
                .as("all heap was given back")
                .allMatch(share -> share.tryGrow(HEAP_BYTES / 2));
    }

    private static Command ok(Consumer<StateTransaction> changes) {
        return state -> {
            changes.accept(state);
            return ApplyResult.OK;
        };
    }

    private static Command refused(Command command) {
        return state -> {
            command.apply(state);
            return ApplyResult.refusal("no");
        };
    }

    private static Command fill(String prefix, int rows, Bytes value) {
        return ok(state -> {
            for (int i = 0; i < rows; i++) {
                state.put(utf8(prefix + (1_000_000 + i)), value);
            }
        });
    }

    private static Command schedule(String prefix) {
        return ok(state -> {
            for (int i = 0; i < ROWS / 2; i++) {
                state.timers().schedule(utf8(prefix + i), 1000 + i, VALUE);
            }
        });
    }

    private static StateDigest digest(StateStore of, Keyspace keyspace) {
        try (StateSnapshot snapshot = of.snapshot()) {
            return StateDigest.of(snapshot, keyspace);
        }
    }

    @Test
    void theBatchesOfManyShardsTogetherHoldABoundedNumberOfChanges() {
        List<StateStore> stores = new ArrayList<>();
        List<BoundedBatch> batches = new ArrayList<>();
        for (int shard = 0; shard < 6; shard++) {
            stores.add(factory.open(directory.resolve("shard" + shard), Optional.empty()));
            batches.add(new BoundedBatch(stores.get(shard)));
            BatchTransaction state = new BatchTransaction(
                    stores.get(shard).view(Keyspace.USER), batches.get(shard).changes(), Keyspace.USER);
            fill("a/", 2400, VALUE).apply(state); // One shard may take this much, but only two can at once.
        }

        assertThat(batches).map(BoundedBatch::hasParts).containsExactly(false, false, true, true, true, true);
        for (int shard = 0; shard < 6; shard++) {
            assertThat(batches.get(shard).changes().changes(Keyspace.USER)).hasSizeLessThan(shard < 2 ? 2401 : 700);
            batches.get(shard).commit(States.position(0));
            assertThat(digest(stores.get(shard), Keyspace.USER).keys()).isEqualTo(2400);
            stores.get(shard).close();
        }
    }

    @Test
    void replicasWithDifferentHeapsHaveTheSameKeysAndTimers() {
        Command[] batch = {
            fill("a/", ROWS, VALUE),
            schedule("kept"),
            refused(schedule("dropped")),
            refused(ok(state -> state.deletePrefix(Bytes.EMPTY))),
            refused(fill("a/", 2 * ROWS, utf8("2"))),
            fill("b/", ROWS, VALUE),
            ok(state -> state.scanPrefix(utf8("a/"), (key, value) -> {
                state.delete(key);
                state.put(utf8(key.utf8() + "/moved"), value);
                return true;
            }))
        };
        replica.commit(batch);

        try (RocksDbStateStoreFactory roomy = new RocksDbStateStoreFactory(MEMORY, new BatchHeap(1 << 30));
                StateStore other = roomy.open(directory.resolve("other"), Optional.empty())) {
            new ScriptedReplica(other).commit(batch);
            for (Keyspace keyspace : Keyspace.values()) {
                assertThat(digest(store, keyspace)).isEqualTo(digest(other, keyspace));
            }
        }
        assertThat(digest(store, Keyspace.USER).keys()).isEqualTo(2 * ROWS);
        assertThat(replica.machine().timers().pending()).isEqualTo(ROWS / 2);
        assertThat(directory.resolve("live")).isDirectoryNotContaining("glob:**UNDO*");
    }

    @Test
    void aRangeOfAllKeysLeavesTimersAndThePosition() {
        replica.commit(fill("a/", ROWS, VALUE), schedule("timer"));
        Map<Bytes, Bytes> system = systemRowsButTheDigest();

        replica.commit(ok(state -> state.deleteRange(Bytes.EMPTY, Optional.empty())));

        assertThat(digest(store, Keyspace.USER).keys()).isZero();
        assertThat(systemRowsButTheDigest()).isEqualTo(system);
        assertThat(digest(store, Keyspace.SYSTEM).position().index()).isOne();
    }

    /** Every entry changes the digest of the outcomes. */
    private Map<Bytes, Bytes> systemRowsButTheDigest() {
        Map<Bytes, Bytes> rows = new HashMap<>();
        store.view(Keyspace.SYSTEM).scan(Bytes.EMPTY, Optional.empty(), (key, value) -> rows.put(key, value) == null);
        assertThat(rows.remove(Bytes.utf8("digest1"))).isNotNull();
        return rows;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readersAndCheckpointsSeeNoPartOfAnEntry(boolean fails) throws Exception {
        replica.commit(fill("a/", ROWS, VALUE));
        StateDigest before = digest(store, Keyspace.USER);
        FutureTask<Position> checkpoint = new FutureTask<>(() -> store.checkpoint(directory.resolve("checkpoint")));
        Command large = ok(state -> {
            state.deletePrefix(utf8("a/"));
            fill("b/", ROWS, VALUE).apply(state);
            Thread writer = new Thread(checkpoint);
            writer.start();
            await().until(() -> checkpoint.isDone() || writer.getState() == Thread.State.TIMED_WAITING);

            assertThat(digest(store, Keyspace.USER)).isEqualTo(before);
            assertThat(store.view(Keyspace.USER).get(utf8("a/1000000"))).contains(VALUE);
            assertThat(store.view(Keyspace.USER).get(utf8("b/1000000"))).isEmpty();
            if (fails) {
                throw new IllegalStateException("planted");
            }
        });

        if (fails) {
            assertThatThrownBy(() -> replica.commit(large)).hasRootCauseMessage("planted");
            assertThat(digest(store, Keyspace.USER)).isEqualTo(before);
        } else {
            replica.commit(large);
        }

        assertThat(checkpoint.get()).isEqualTo(store.position());
        try (StateStore restarted =
                factory.open(directory.resolve("restarted"), Optional.of(directory.resolve("checkpoint")))) {
            assertThat(digest(restarted, Keyspace.USER)).isEqualTo(digest(store, Keyspace.USER));
        }
    }

    @Test
    void anEntryThatWouldFillTheDiskHaltsEvenIfTheApplicationCatchesThat() {
        store.measureDiskWith(() -> 10 << 20);
        replica.apply(fill("a/", 3, VALUE));
        Command catching = state -> {
            try {
                return fill("b/", 1000, Bytes.wrap(new byte[1 << 20])).apply(state);
            } catch (RuntimeException e) {
                return ApplyResult.OK;
            }
        };

        assertThatThrownBy(() -> replica.apply(catching))
                .isInstanceOf(ApplyFailedException.class)
                .hasMessageContaining("has only 10 MiB left");
        assertThat(digest(store, Keyspace.USER).keys()).isEqualTo(3);
    }

    /** Gives the store a disk of this size for itself, and returns the least free space that it has seen there. */
    private AtomicLong diskOf(long sizeBytes, long reserveBytes) {
        AtomicLong least = new AtomicLong(sizeBytes);
        store.leavingFree(reserveBytes).measureDiskWith(() -> {
            long freeBytes = sizeBytes - usedBytes();
            least.accumulateAndGet(freeBytes, Math::min);
            return freeBytes;
        });
        return least;
    }

    private long usedBytes() {
        return Stream.of(directory.resolve("live").toFile().listFiles())
                .mapToLong(File::length)
                .sum();
    }

    private static Command longKeys(long count) {
        return ok(state -> {
            for (int i = 0; i < count; i++) {
                state.put(States.noise(i, 4000), Bytes.EMPTY);
            }
        });
    }

    @Test
    void anEndlessEntryHaltsBeforeItOrItsUndoTakesTheReserveAndItsSpaceReturns() {
        AtomicLong leastFree = diskOf(330 << 20, 200 << 20);
        replica.commit(fill("a/", 3, VALUE));

        assertThatThrownBy(() -> replica.apply(longKeys(Long.MAX_VALUE)))
                .isInstanceOf(ApplyFailedException.class)
                .hasMessageContaining("the reserve of 200 MiB");

        assertThat(leastFree).hasValueGreaterThan(200 << 20);
        assertThat(usedBytes()).isLessThan(2 << 20);
        assertThat(digest(store, Keyspace.USER).keys()).isEqualTo(3);
    }

    @Test
    void aLargeEntryThatFitsIsApplied() {
        diskOf(330 << 20, 200 << 20);
        replica.commit(longKeys(5800));
        assertThat(digest(store, Keyspace.USER).keys()).isEqualTo(5800);
    }

    @Test
    void aLargeDeletionMayUseTheReserve() {
        diskOf(10 << 20, 200 << 20);
        replica.commit(ok(state -> IntStream.range(0, 5800).forEach(i -> state.delete(States.noise(i, 4000)))));
        assertThat(store.position().index()).isZero();
    }

    @Test
    void theHeapForARangeDoesNotGrowWithIt() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        replica.commit(fill("a/", 2000, VALUE), fill("b/", 2000, VALUE), fill("c/", 50_000, VALUE));
        long[] allocated = new long[3];
        for (int i = 0; i < allocated.length; i++) {
            Bytes prefix = utf8((char) ('a' + i) + "/");
            long before = threads.getCurrentThreadAllocatedBytes();
            replica.commit(ok(state -> state.deletePrefix(prefix)));
            allocated[i] = threads.getCurrentThreadAllocatedBytes() - before;
        }

        assertThat(allocated[2]).isLessThan(2 * allocated[1]);
        assertThat(digest(store, Keyspace.USER).keys()).isZero();
    }

    @Test
    void theSpaceOfARangeReturns() {
        replica.commit(fill("a/", 12_000, States.noise(1, 1000)), fill("b/", 1000, States.noise(2, 1000)));
        store.flush(true);
        assertThat(store.mayBeSparse()).isFalse();

        replica.commit(ok(state -> state.deletePrefix(utf8("a/"))));
        assertThat(store.mayBeSparse()).isTrue();
        store.compactIfSparse(Long.MAX_VALUE);

        assertThat(store.diskBytes()).isLessThan(2 << 20);
        assertThat(store.mayBeSparse()).isFalse();
    }

    @Test
    void aReverseScanReadsLargeValues() {
        Bytes large = States.noise(1, (int) BlobFiles.MIN_VALUE_BYTES);
        replica.commit(fill("a/", 3, large));
        store.flush(true);

        List<Bytes> values = new ArrayList<>();
        store.view(Keyspace.USER).scanPrefixReverse(utf8("a/"), (key, value) -> values.add(value));

        assertThat(values).containsExactly(large, large, large);
    }
}
