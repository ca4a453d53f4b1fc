package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;

class WriteStallTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void writesAreDelayedBeforeRocksDbStallsAndUntilCompactionsCatchUp(@TempDir Path directory)
            throws IOException, RocksDBException {
        try (SharedMemory shared = new SharedMemory(
                RocksDbMemory.local(), DirectIo.OFF, false, RowCaching.ON, BatchHeap.of(HeapShares.ofJvm()))) {
            StoreDatabase database = StoreDatabase.open(shared, directory, false);
            try (RocksDbStateStore store =
                    new RocksDbStateStore(shared, database, directory, Position.START, List.of(), () -> {})) {
                database.db()
                        .setOptions(MutableColumnFamilyOptions.builder()
                                .setDisableAutoCompactions(true)
                                .build());
                for (int table = 0; table < 40; table++) {
                    States.put(store, table, States.key(0), Bytes.EMPTY);
                    store.flush(true);
                }
                assertThat(store.backlog().levelZeroTables()).isEqualTo(40);
                assertThat(store.stalls().totalNanos(0)).isZero();

                States.put(store, 40, States.key(0), States.noise(0, 1 << 20));
                long stalledNanos = store.stalls().totalNanos(0);
                assertThat(stalledNanos).isPositive();

                database.db().compactRange();
                States.put(store, 41, States.key(0), States.noise(0, 1 << 20));
                assertThat(store.stalls().totalNanos(0)).isEqualTo(stalledNanos);
            }
        }
    }

    @Test
    void aSnapshotDoesNotWaitForAStalledWriteOverDirtyRows(@TempDir Path directory)
            throws IOException, RocksDBException {
        try (SharedMemory shared = new SharedMemory(
                RocksDbMemory.local(), DirectIo.OFF, false, RowCaching.ON, BatchHeap.of(HeapShares.ofJvm()))) {
            StoreDatabase database = StoreDatabase.open(shared, directory, false);
            try (RocksDbStateStore store =
                    new RocksDbStateStore(shared, database, directory, Position.START, List.of(), () -> {})) {
                store.view(Keyspace.USER).get(States.key(0));
                database.db().pauseBackgroundWork();
                CompletableFuture<Void> writer = new CompletableFuture<>();
                Thread.ofPlatform()
                        .start(() -> writer.completeAsync(() -> writeBeyondTheMemtables(store), Runnable::run));
                try {
                    await().until(() -> database.db().getLongProperty("rocksdb.is-write-stopped") == 1);
                    assertThat(database.rows().dirtyBytes()).isPositive();

                    assertThat(CompletableFuture.supplyAsync(() -> readsItsOwnPosition(store)))
                            .succeedsWithin(Duration.ofMinutes(1))
                            .isEqualTo(true);
                } finally {
                    database.db().continueBackgroundWork();
                    writer.join();
                }
            }
        }
    }

    private static Void writeBeyondTheMemtables(RocksDbStateStore store) {
        for (int index = 1; index <= 200; index++) {
            StateBatch batch = new StateBatch();
            batch.put(Keyspace.USER, States.key(0), States.key(index));
            batch.put(Keyspace.USER, States.key(index), States.noise(index, 100_000));
            store.write(batch, States.position(index));
        }
        return null;
    }

    private static boolean readsItsOwnPosition(RocksDbStateStore store) {
        try (StateSnapshot snapshot = store.snapshot()) {
            Bytes expected = States.key(snapshot.position().index());
            return snapshot.view(Keyspace.USER).get(States.key(0)).equals(Optional.of(expected));
        }
    }

    @Test
    void theDelayGrowsWithEitherBacklogAndHasALimit() {
        assertThat(new StoreBacklog(32, 0).delayNanos(1 << 20)).isZero();
        assertThat(new StoreBacklog(74, 0).delayNanos(4 << 20)).isBetween(SECOND * 9 / 10, SECOND * 11 / 10);
        assertThat(new StoreBacklog(0, StoreBacklog.STALL_BYTES).delayNanos(1))
                .isPositive()
                .isEqualTo(new StoreBacklog(10_000, 0).delayNanos(1));
    }

    @Test
    void onlyAStallThatLastsIsReportedEvenIfOneWriteNeverReturns() {
        StallClock clock = new StallClock();
        clock.setWaiting(true, 0);
        assertThat(clock.isLasting(10 * SECOND)).isFalse();
        assertThat(clock.isLasting(30 * SECOND)).isTrue();
        clock.setWaiting(false, 60 * SECOND);
        assertThat(clock.isLasting(61 * SECOND)).isTrue();
        assertThat(clock.isLasting(90 * SECOND)).isFalse();
        assertThat(clock.totalNanos(90 * SECOND)).isEqualTo(60 * SECOND);
    }
}
