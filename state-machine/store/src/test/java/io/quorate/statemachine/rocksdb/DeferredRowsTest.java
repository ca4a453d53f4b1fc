package io.quorate.statemachine.rocksdb;

import static io.quorate.statemachine.rocksdb.CachedStores.DIRTY;
import static io.quorate.statemachine.rocksdb.CachedStores.STORED;
import static io.quorate.statemachine.rocksdb.CachedStores.assertReads;
import static io.quorate.statemachine.rocksdb.CachedStores.batchOf;
import static io.quorate.statemachine.rocksdb.CachedStores.makeCached;
import static io.quorate.statemachine.rocksdb.CachedStores.makeDirty;
import static io.quorate.statemachine.rocksdb.CachedStores.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.store.DeletedRanges;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.Staging;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/** When rows are deferred, and what readers get at each moment of a write, of its failure and of a write-back. */
class DeferredRowsTest {
    private static final int ROWS = 10;
    private static final Bytes KEY = States.key(0);
    private static final Bytes NEWER = Bytes.utf8("newest value");

    private final CachedStores stores = new CachedStores(4 << 20, RowCaching.ON);

    @TempDir
    private Path root;

    private RocksDbStateStore store;
    private StoreDatabase database;

    @BeforeEach
    void open() {
        store = stores.open(root.resolve("live"));
        database = store.database();
    }

    @AfterEach
    void close() {
        store.close();
        stores.close();
    }

    /** Runs an action after the cache has taken a batch, and before RocksDB gets it. */
    private void writeAround(StateBatch batch, Runnable action) throws RocksDBException {
        Position next = States.position(store.position().index() + 1);
        database.write(
                DeletedRanges.NONE,
                batch,
                Long.MAX_VALUE,
                user -> {
                    action.run();
                    return new BatchEncoder().encode(DeletedRanges.NONE, user, batch, next);
                },
                new StallClock());
    }

    private void failWrite(StateBatch batch, Runnable before) {
        assertThatThrownBy(() -> writeAround(batch, () -> {
                    before.run();
                    throw new IllegalStateException("planted");
                }))
                .hasMessage("planted");
    }

    /** Starts a thread, and returns when it has ended or waits. */
    private static <T> CompletableFuture<T> overtake(Supplier<T> task) {
        AtomicReference<Thread> thread = new AtomicReference<>();
        CompletableFuture<T> result = CompletableFuture.supplyAsync(
                task, run -> thread.set(Thread.ofPlatform().daemon().start(run)));
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(2))
                .until(() -> thread.get().getState() != Thread.State.RUNNABLE);
        return result;
    }

    private long dirtyBytes() {
        return database.rows().dirtyBytes();
    }

    @Test
    void anOverwrittenRowReachesRocksDbOncePerCheckpoint() {
        makeCached(store, ROWS);
        for (int checkpoint = 0; checkpoint < 2; checkpoint++) {
            long before = database.db().getLatestSequenceNumber();
            for (int i = 1; i <= 100; i++) {
                write(store, batchOf(ROWS, States.key(100 * checkpoint + i)));
            }
            assertThat(database.db().getLatestSequenceNumber() - before)
                    .as("one position for each batch")
                    .isEqualTo(100);

            store.checkpoint(root.resolve("checkpoint" + checkpoint));

            assertThat(database.db().getLatestSequenceNumber() - before).isEqualTo(100 + ROWS);
            assertThat(stores.rowsOf(root.resolve("checkpoint" + checkpoint)).values())
                    .hasSize(ROWS)
                    .containsOnly(States.key(100 * checkpoint + 100));
            assertThat(stores.cache().dirtyBudget().rowBytes()).isZero();
        }
    }

    @Test
    void aPurgeWaitsForABriefReaderAndRefusesBesideALastingOne() throws RocksDBException {
        makeCached(store, ROWS);
        StateSnapshot reader = store.snapshot();
        write(store, batchOf(ROWS, DIRTY));

        assertThatThrownBy(() -> store.purge(1L << 30)).hasMessageContaining("still reads an earlier state");
        long latest = database.db().getLatestSequenceNumber();
        database.purge(1L << 30, reader::close);

        assertThat(database.oldestSequence()).isEqualTo(latest);
        assertReads(store, ROWS, DIRTY);
    }

    @Test
    void aDiskWithoutSpareRoomDefersNothing() {
        store.measureDiskWith(() -> store.reserveBytes() + 100);
        makeCached(store, ROWS);
        write(store, batchOf(ROWS, DIRTY));

        assertThat(dirtyBytes()).isZero();
        assertThat(database.rows().writtenRows()).isEqualTo(2 * ROWS);
        assertReads(store, ROWS, DIRTY);
    }

    @Test
    void dirtyRowsAreWrittenBackWhenTheDiskFillsUp() {
        AtomicLong freeBytes = new AtomicLong(1L << 40);
        store.measureDiskWith(freeBytes::get);
        makeDirty(store, 500);
        freeBytes.set(0);
        for (int i = 0; i < 150; i++) {
            write(store, batchOf(ROWS, DIRTY));
        }

        assertThat(dirtyBytes()).isZero();
        assertReads(store, 500, DIRTY);
    }

    @Test
    void twoStoresTogetherKeepToTheBudget() {
        long limitBytes = 20_000;
        try (RocksDbStateStore other = stores.open(root.resolve("other"))) {
            List<RocksDbStateStore> both = List.of(store, other);
            for (RocksDbStateStore each : both) {
                each.measureDiskWith(() -> each.reserveBytes() + 4 * limitBytes);
                makeCached(each, 1000);
            }
            for (Bytes key : CachedStores.keys(1000)) {
                both.forEach(each -> States.put(each, each.position().index() + 1, key, DIRTY));
                assertThat(stores.cache().dirtyBudget().rowBytes())
                        .isLessThanOrEqualTo(limitBytes)
                        .isEqualTo(dirtyBytes() + other.database().rows().dirtyBytes());
            }
            assertThat(database.rows().writtenRows() - 1000)
                    .as("overwrites that were not deferred")
                    .isLessThan(100);
            both.forEach(each -> assertReads(each, 1000, DIRTY));
        }
    }

    @Test
    void aSnapshotDuringAWriteNeverMissesADirtyRow() throws RocksDBException {
        makeDirty(store, ROWS);
        AtomicReference<CompletableFuture<StateSnapshot>> taken = new AtomicReference<>();
        writeAround(batchOf(ROWS, NEWER), () -> taken.set(overtake(store::snapshot)));

        try (StateSnapshot snapshot = taken.get().join()) {
            assertReads(
                    snapshot.view(Keyspace.USER), ROWS, snapshot.position().equals(store.position()) ? DIRTY : NEWER);
        }
    }

    @Test
    void aReadWithoutASnapshotDuringAWriteNeverMissesADirtyRow() throws RocksDBException {
        makeDirty(store, ROWS);
        AtomicReference<CompletableFuture<Optional<Bytes>>> read = new AtomicReference<>();
        writeAround(batchOf(ROWS, NEWER), () -> {
            read.set(overtake(() -> store.view(Keyspace.USER).get(KEY)));
            assertThat(store.fetch(List.of(KEY), Runnable::run)).doesNotContainValue(STORED);
        });

        assertThat(read.get().join().orElseThrow()).isIn(DIRTY, NEWER);
    }

    @Test
    void aSnapshotThatAWriteBackOvertakesKeepsItsDirtyRows() throws RocksDBException {
        makeDirty(store, ROWS);
        AtomicReference<CompletableFuture<Long>> writing = new AtomicReference<>();
        Snapshot snapshot = database.rows().betweenWrites(() -> {
            Snapshot taken = database.db().getSnapshot();
            writing.set(overtake(() -> {
                CachedStores.writeBack(store, ROWS);
                return dirtyBytes();
            }));
            database.rows().owner().addView(taken.getSequenceNumber());
            return taken;
        });
        assertThat(writing.get().join()).isZero();

        try (ReadOptions options = new ReadOptions().setSnapshot(snapshot)) {
            assertReads(store.writersView(Keyspace.USER, snapshot, options), ROWS, DIRTY);
        } finally {
            database.committed().release(snapshot);
        }
    }

    @Test
    void aCheckpointHasTheRowsThatAreWrittenWhileItWaits() {
        makeDirty(store, ROWS);
        CompletableFuture<Position> checkpoint;
        try (Staging staging = store.stage().orElseThrow()) {
            staging.write(Keyspace.USER, DeletedRanges.NONE, batchOf(1, NEWER)).close();
            checkpoint = overtake(() -> store.checkpoint(root.resolve("checkpoint")));
            await().pollInterval(Duration.ofMillis(2)).until(() -> dirtyBytes() == 0);
            staging.complete(DeletedRanges.NONE);
            write(store, batchOf(ROWS, NEWER));
        }

        assertThat(checkpoint.join()).isEqualTo(store.position());
        assertThat(stores.rowsOf(root.resolve("checkpoint")).values()).containsOnly(NEWER);
        write(store, batchOf(ROWS, DIRTY));
        assertThat(dirtyBytes()).isPositive();
    }

    @Test
    void aFailedWriteLeavesTheDirtyRowsToTheReaders() {
        makeDirty(store, ROWS);
        StateBatch batch = batchOf(ROWS / 2, NEWER);
        batch.delete(Keyspace.USER, States.key(1));
        batch.put(Keyspace.USER, States.key(2), Bytes.wrap(new byte[100_000]));
        batch.put(Keyspace.USER, States.key(ROWS), NEWER);

        failWrite(batch, () -> {});

        assertReads(store, ROWS, DIRTY);
        assertThat(store.view(Keyspace.USER).get(States.key(ROWS))).isEmpty();
    }

    @Test
    void aFailedWriteLeavesOlderSnapshotsAsTheyWere() {
        makeCached(store, ROWS);
        try (StateSnapshot clean = store.snapshot()) {
            write(store, batchOf(ROWS, DIRTY));
            try (StateSnapshot dirty = store.snapshot()) {
                write(store, batchOf(ROWS, NEWER));

                failWrite(batchOf(ROWS, KEY), () -> {});

                assertReads(clean.view(Keyspace.USER), ROWS, STORED);
                assertReads(dirty.view(Keyspace.USER), ROWS, DIRTY);
                assertReads(store, ROWS, NEWER);
            }
        }
    }

    @Test
    void aReadThatAFailedWriteHasOvertakenIsRepeated() {
        makeDirty(store, ROWS);
        long sequence = database.rows().latestSequence();

        failWrite(
                batchOf(ROWS, NEWER),
                () -> assertThat(stores.cache().get(database.rows().owner(), KEY, sequence))
                        .isEmpty());

        assertThat(database.rows().isReliable(sequence)).isFalse();
    }

    @Test
    void aStoreThatHasLostTrackOfDirtyRowsTakesNoWriteAndMakesNoCheckpoint() {
        makeDirty(store, ROWS);
        failWrite(batchOf(ROWS, NEWER), () -> {});

        assertThatThrownBy(() -> store.checkpoint(root.resolve("checkpoint"))).isInstanceOf(StateStoreException.class);
        assertThatThrownBy(() -> write(store, batchOf(1, NEWER))).isInstanceOf(StateStoreException.class);
        assertThatThrownBy(() -> store.purge(1L << 30)).isInstanceOf(StateStoreException.class);
        assertThat(store.settle()).isFalse();
        assertThat(root.resolve("checkpoint")).doesNotExist();
        assertReads(store, ROWS, DIRTY);
    }

    @Test
    void theFirstDeferredRowsOfAFailedWriteAreNeverRead() {
        makeCached(store, ROWS);
        failWrite(batchOf(ROWS, NEWER), () -> {});

        assertThatThrownBy(() -> write(store, new StateBatch())).isInstanceOf(StateStoreException.class);
        assertReads(store, ROWS, STORED);
    }

    @Test
    void aFailedWriteBackLeavesTheRowsToTheReadersAndMakesNoCheckpoint() {
        makeDirty(store, ROWS);
        assertThatThrownBy(() -> database.writeBack(ROWS / 2, null, new StallClock()))
                .isInstanceOf(NullPointerException.class);

        assertThatThrownBy(() -> store.checkpoint(root.resolve("checkpoint")))
                .hasMessageContaining("changed rows could not be written");
        assertReads(store, ROWS, DIRTY);
    }

    /** The range gets the sequence number that the failed write would have had. */
    @Test
    void aLaterRangeDoesNotUncoverTheRowsOfAFailedWrite() {
        ScriptedReplica replica = new ScriptedReplica(store);
        replica.commit(state -> {
            state.get(KEY);
            state.put(Bytes.utf8("a"), Bytes.wrap(new byte[300_000]));
            state.put(Bytes.utf8("z"), Bytes.wrap(new byte[300_000]));
            return ApplyResult.OK;
        });
        failWrite(batchOf(1, NEWER), () -> {});

        replica.commit(state -> {
            state.deleteRange(Bytes.EMPTY, Optional.empty());
            return ApplyResult.OK;
        });

        assertThat(store.view(Keyspace.USER).get(KEY)).isEmpty();
        assertThat(States.all(store.view(Keyspace.USER))).isEqualTo(Map.of());
    }

    /** The soft limit of a multi-get leaves out rows that exist, as a failed read does. */
    @Test
    void aKeyThatAFetchHasLeftOutIsStillFound() {
        Bytes large = States.noise(1, 15_000);
        write(store, batchOf(30, large));

        assertThat(store.fetch(CachedStores.keys(30), Runnable::run)).hasSizeLessThan(30);

        assertReads(store, 30, large);
    }

    @Test
    void anOfferedRowDoesNotReplaceADirtyOne() {
        makeDirty(store, ROWS);

        database.points().offer(KEY, STORED, database.rows().latestSequence());

        assertReads(store, ROWS, DIRTY);
        write(store, batchOf(ROWS, NEWER));
        assertReads(store, ROWS, NEWER);
    }
}
