package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.DeletedRanges;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** The races between readers and the writer, and the modes of the row cache. */
class PointReadsTest {
    private static final Bytes KEY = States.key(0);
    private static final Bytes OLD = Bytes.utf8("old");

    @TempDir
    private Path directory;

    private SharedMemory shared;
    private StoreDatabase database;
    private StateStore store;

    private StateView open(RowCaching caching) throws IOException, RocksDBException {
        shared =
                new SharedMemory(RocksDbMemory.local(), DirectIo.OFF, false, caching, BatchHeap.of(HeapShares.ofJvm()));
        database = StoreDatabase.open(shared, directory, false);
        store = new RocksDbStateStore(shared, database, directory, Position.START, List.of(), () -> {});
        States.put(store, 0, KEY, OLD);
        return store.view(Keyspace.USER);
    }

    @AfterEach
    void close() {
        store.close();
        shared.close();
    }

    private void writePastTheCache(Bytes value) throws RocksDBException {
        database.db().put(KeyLayout.stored(Keyspace.USER, KEY), value.toArray());
    }

    @Test
    void aReaderThatIsOvertakenByAWriteDoesNotCacheItsRow() throws IOException, RocksDBException {
        StateView latest = open(RowCaching.ON);
        PointReads points = database.points();
        RowWrites writes = database.rows();
        long sequence = writes.latestSequence();
        assertThat(points.cached(KEY, database.latest(), sequence)).isEmpty();

        writes.beforeWrite(Map.of(KEY, Optional.empty()), DeletedRanges.NONE, RowWrites.WRITE_THROUGH);
        points.offer(KEY, OLD, sequence);
        database.db().delete(KeyLayout.stored(Keyspace.USER, KEY));
        writes.afterWrite(DeletedRanges.NONE, database.db().getLatestSequenceNumber());
        points.offer(KEY, OLD, sequence);

        assertThat(latest.get(KEY)).isEmpty();
    }

    @Test
    void theRowsOfAFailedWriteAreNeverRead() throws IOException, RocksDBException {
        StateView latest = open(RowCaching.ON);
        assertThat(latest.get(KEY)).contains(OLD);
        StateBatch failing = new StateBatch();
        failing.put(Keyspace.USER, KEY, Bytes.utf8("new"));
        assertThatThrownBy(() ->
                        database.write(DeletedRanges.NONE, failing, RowWrites.WRITE_THROUGH, null, new StallClock()))
                .isInstanceOf(NullPointerException.class);

        States.put(store, 1, States.key(1), OLD);

        assertThat(latest.get(KEY)).contains(OLD);
    }

    @Test
    void concurrentSnapshotsReadExactlyTheirOwnState() throws IOException, RocksDBException {
        StateView latest = open(RowCaching.ON);
        CompletableFuture<Void> writer =
                CompletableFuture.runAsync(() -> IntStream.rangeClosed(1, 5000).forEach(index -> {
                    StateBatch batch = new StateBatch();
                    rowAt(index)
                            .ifPresentOrElse(
                                    value -> batch.put(Keyspace.USER, KEY, value),
                                    () -> batch.delete(Keyspace.USER, KEY));
                    store.write(batch, States.position(index));
                    assertThat(latest.get(KEY)).isEqualTo(rowAt(index));
                }));
        do {
            try (StateSnapshot snapshot = store.snapshot()) {
                for (int read = 0; read < 3; read++) {
                    assertThat(snapshot.view(Keyspace.USER).get(KEY))
                            .isEqualTo(rowAt(snapshot.position().index()));
                }
            }
        } while (!writer.isDone());
        writer.join();
    }

    private static Optional<Bytes> rowAt(long index) {
        return index % 3 == 1 ? Optional.empty() : Optional.of(index == 0 ? OLD : States.key(index));
    }

    @Test
    void aStoreThatIsOnlyWrittenOrScannedTakesNoneOfTheCache() throws IOException, RocksDBException {
        StateView latest = open(RowCaching.ON);
        RowCache rows = shared.rows().orElseThrow();
        long emptyBytes = rows.usedBytes();
        assertThat(States.all(latest)).hasSize(1);
        States.put(store, 1, States.key(1), OLD);
        assertThat(rows.usedBytes()).isEqualTo(emptyBytes);

        latest.get(KEY);
        States.put(store, 2, States.key(2), OLD);
        assertThat(latest.get(KEY)).contains(OLD);
        assertThat(latest.get(States.key(2))).contains(OLD);
        assertThat(rows.hits()).isEqualTo(2);
    }

    @Test
    void anApplicationWithHintsFindsWhatItWroteBeforeItsFirstRead() throws IOException, RocksDBException {
        StateView latest = open(RowCaching.ON);
        ScriptedReplica replica = new ScriptedReplica(store);
        replica.machine().prefetchWith(keys -> ((ManagedStore) store).fetch(keys, Runnable::run));
        replica.commit(state -> {
            state.put(States.key(1), OLD);
            return ApplyResult.OK;
        });

        assertThat(latest.get(States.key(1))).contains(OLD);
        assertThat(shared.rows().orElseThrow().hits()).isOne();
    }

    @Test
    void aDeletedRangeHidesOnlyItsOwnRowsHoweverManyRangesFollow() throws IOException, RocksDBException {
        StateView latest = open(RowCaching.ON);
        RowCache rows = shared.rows().orElseThrow();
        ScriptedReplica replica = new ScriptedReplica(store);
        assertThat(latest.get(KEY)).contains(OLD);
        for (int directory = 0; directory < 40; directory++) {
            Bytes small = Bytes.utf8(directory + "/a");
            Bytes large = Bytes.utf8(directory + "/b");
            replica.commit(state -> {
                state.put(small, OLD);
                state.put(large, Bytes.wrap(new byte[300_000]));
                return ApplyResult.OK;
            });
            replica.commit(state -> {
                state.deletePrefix(small.slice(0, small.length() - 1));
                return ApplyResult.OK;
            });
            assertThat(latest.get(small)).isEmpty();
            assertThat(latest.get(KEY)).contains(OLD);
        }
        assertThat(rows.hits()).isEqualTo(39);
    }

    @Test
    void checksReadPastTheCache() throws IOException, RocksDBException {
        assertThat(open(RowCaching.ON).get(KEY)).contains(OLD);
        writePastTheCache(KEY);
        try (StateSnapshot snapshot = store.snapshot()) {
            assertThat(snapshot.view(Keyspace.USER).get(KEY)).contains(OLD);
            assertThat(snapshot.uncachedView(Keyspace.USER).get(KEY)).contains(KEY);
            assertThat(States.all(snapshot.uncachedView(Keyspace.USER))).containsEntry(KEY, KEY);
        }
    }

    @Test
    void aSwitchedOffCacheHoldsNothing() throws IOException, RocksDBException {
        StateView latest = open(RowCaching.OFF);
        assertThat(latest.get(KEY)).contains(OLD);
        writePastTheCache(KEY);
        assertThat(latest.get(KEY)).contains(KEY);
    }

    @Test
    void aDifferenceThatAQueryFindsStopsTheWrites() throws IOException, RocksDBException {
        StateView latest = open(RowCaching.VERIFY);
        assertThat(List.of(latest.get(KEY), latest.get(KEY))).containsOnly(Optional.of(OLD));
        writePastTheCache(KEY);
        try (StateSnapshot snapshot = store.snapshot()) {
            assertThatThrownBy(() -> snapshot.view(Keyspace.USER).get(KEY))
                    .isInstanceOf(StateStoreException.class)
                    .hasMessageContaining("the row cache differs from RocksDB");
        }
        assertThatThrownBy(() -> States.put(store, 1, KEY, OLD)).hasMessageContaining("set rowCache to false");
    }
}
