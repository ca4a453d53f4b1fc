package io.quorate.statemachine.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreUpkeepTest {
    @TempDir
    private Path directory;

    private long index;

    private void write(StateStore store, int rows, Optional<Bytes> value) {
        StateBatch batch = new StateBatch();
        for (int row = 0; row < rows; row++) {
            Bytes key = Bytes.utf8("k" + row);
            value.ifPresentOrElse(
                    bytes -> batch.put(Keyspace.USER, key, bytes), () -> batch.delete(Keyspace.USER, key));
        }
        store.write(batch, new Position(new Lsn(++index), 1, index, 0));
    }

    private static void checkpoint(StateStore store, CheckpointStorage storage) throws IOException {
        Path staging = storage.prepareStaging();
        storage.publish(staging, store.checkpoint(staging));
        storage.reload();
        storage.deleteOld();
    }

    @Test
    void aFallbackGoesWithoutAFurtherCheckpointOnceItIsNotNeeded() throws IOException {
        CheckpointStorage storage = new CheckpointStorage(directory.resolve("checkpoints"));
        StoreUpkeep upkeep = new StoreUpkeep(storage);
        AtomicBoolean unchecked = new AtomicBoolean(true);
        storage.useChecks(new CheckpointStorage.Checks() {
            @Override
            public boolean keepsFallback() {
                return unchecked.get();
            }
        });
        try (RocksDbStateStoreFactory stores = RocksDbStateStoreFactory.lan();
                StateStore store = stores.open(directory.resolve("live"), Optional.empty())) {
            for (int round = 0; round < 4; round++) {
                write(store, 1, Optional.of(Bytes.EMPTY));
                checkpoint(store, storage);
            }
            upkeep.releaseSparedCheckpoints();
            assertThat(storage.list()).hasSize(4);

            unchecked.set(false);
            upkeep.releaseSparedCheckpoints();
            assertThat(storage.list()).extracting(StateCheckpoint::index).containsExactly(3L, 4L);
        }
    }

    @Test
    void aCheckpointThatIsRetainedForATransferOutlastsLaterOnes() throws IOException {
        CheckpointStorage storage = new CheckpointStorage(directory);
        for (long at = 1; at <= 4; at++) {
            Files.createDirectory(directory.resolve(CheckpointStorage.nameOf(1, at)));
        }
        assertThat(storage.retain(1)).map(StateCheckpoint::index).contains(1L);

        storage.deleteOld();

        assertThat(storage.list()).extracting(StateCheckpoint::index).containsExactly(1L, 3L, 4L);
        assertThat(storage.retain(2)).isEmpty();
        assertThat(storage.oldestSentIndex()).hasValue(1);
    }

    @Test
    void aSparedCheckpointStaysWhileItIsTheOnlyOneThatIsKnownToBeDurable() throws IOException {
        CheckpointStorage storage = new CheckpointStorage(directory);
        Files.createDirectory(directory.resolve(CheckpointStorage.nameOf(1, 1)));
        Path newer = Files.createDirectory(directory.resolve(CheckpointStorage.nameOf(1, 2)));
        storage.setShortOfSpace(true);
        storage.useChecks(new CheckpointStorage.Checks() {
            @Override
            public boolean keepsFallback() {
                return true;
            }
        });
        storage.reload();
        storage.deleteOld();
        assertThat(storage.hasSpared()).isTrue();
        storage.useChecks(new CheckpointStorage.Checks() {});

        Files.delete(newer); // As after an installation that has failed.
        storage.reload();
        new StoreUpkeep(storage).releaseSparedCheckpoints();
        assertThat(storage.list()).extracting(StateCheckpoint::index).containsExactly(1L);

        Files.createDirectory(newer);
        storage.deleteOld();
        assertThat(storage.list()).extracting(StateCheckpoint::index).containsExactly(1L, 2L);
    }

    @Test
    void aCheckpointThatOvertookTheCompactionGoesAfterTheNextWrite() throws IOException {
        CheckpointStorage storage = new CheckpointStorage(directory.resolve("checkpoints"));
        StoreUpkeep upkeep = new StoreUpkeep(storage);
        try (RocksDbStateStoreFactory stores = RocksDbStateStoreFactory.lan();
                StateStore store = stores.open(directory.resolve("live"), Optional.empty())) {
            upkeep.opened(store);
            write(store, 100, Optional.of(Bytes.wrap(new byte[150_000])));
            checkpoint(store, storage);
            write(store, 100, Optional.empty());
            checkpoint(store, storage);
            List<Integer> kept = new ArrayList<>();
            for (int round = 0; round < 3; round++) {
                upkeep.compactAfterDeletions(Runnable::run, Runnable::run, () -> Long.MAX_VALUE)
                        .join();
                checkpoint(store, storage);
                kept.add(storage.list().size());
                write(store, 1, Optional.of(Bytes.EMPTY));
            }
            assertThat(kept).containsExactly(2, 1, 2);
            assertThat(storage.newestBytes()).isLessThan(1_000_000);
        }
    }

    @Test
    void anAbandonedCheckpointGoesAlthoughItsReceiverStillAsksForIt() throws IOException {
        CheckpointStorage storage = new CheckpointStorage(directory);
        for (long at = 1; at <= 3; at++) {
            Files.createDirectory(directory.resolve(CheckpointStorage.nameOf(1, at)));
        }
        storage.sending(1, 100);
        storage.deleteOld();
        long now = System.nanoTime();

        storage.abandon(1);
        storage.sending(1, 100);
        assertThat(storage.retain(1)).isEmpty();
        new StoreUpkeep(storage).releaseSparedCheckpoints();

        assertThat(storage.list()).extracting(StateCheckpoint::index).containsExactly(2L, 3L);
        assertThat(storage.oldestSentIndex()).isEmpty();
        assertThat(storage.setbacks().problem(() -> 0, false, now).orElseThrow())
                .contains("no room");
    }
}
