package io.quorate.statemachine.rocksdb;

import static io.quorate.statemachine.rocksdb.CachedStores.DIRTY;
import static io.quorate.statemachine.rocksdb.CachedStores.STORED;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a restart does with the file of hot keys, and what a purge leaves in it and in the other files. */
class HotKeysTest {
    private static final int ROWS = 5000;
    private static final List<Bytes> KEYS = CachedStores.keys(ROWS);

    private final CachedStores stores = new CachedStores(8 << 20, RowCaching.ON);
    private final IdleStores idle = new IdleStores(() -> false, HeapShares.ofJvm());

    @TempDir
    private Path root;

    @AfterEach
    void close() {
        stores.close();
    }

    private Path live() {
        return root.resolve("live");
    }

    private Path file() {
        return live().resolve(HotKeyFile.NAME);
    }

    /** Writes twice as many rows as become hot, and returns their checkpoint. */
    private Optional<Path> runAndStop() {
        try (RocksDbStateStore store = stores.open(live())) {
            CachedStores.write(store, CachedStores.batchOf(2 * ROWS, STORED));
            KEYS.forEach(store.view(Keyspace.USER)::get);
            CachedStores.write(store, CachedStores.batchOf(ROWS, DIRTY));
            store.checkpoint(root.resolve("checkpoint"));
            store.saveHotKeys();
        }
        return Optional.of(root.resolve("checkpoint"));
    }

    private ManagedStore restart(Optional<Path> checkpoint) {
        return (ManagedStore) stores.factory().open(live(), checkpoint);
    }

    private SleepingStore restartAsleep(Optional<Path> checkpoint) {
        return (SleepingStore) idle.resumeAsleep(
                stores.factory(),
                live(),
                checkpoint,
                damage -> {},
                store -> idle.manage(store, () -> true, () -> false, failure -> {}),
                failure -> {});
    }

    private long missesOfReading(StateStore store, List<Bytes> keys, Bytes value) {
        long before = stores.cache().misses();
        keys.forEach(key -> assertThat(store.view(Keyspace.USER).get(key)).contains(value));
        return stores.cache().misses() - before;
    }

    @Test
    void aRestartedStoreLoadsItsHotRowsAndNoOthers() {
        try (ManagedStore store = restart(runAndStop())) {
            store.warmUp();

            assertThat(missesOfReading(store, KEYS, DIRTY)).isLessThan(ROWS / 100);
            assertThat(missesOfReading(store, List.of(States.key(ROWS)), STORED))
                    .isOne();
        }
    }

    @Test
    void aSleepingStoreWakesToLoadItsHotRowsAndKeepsItsHeldWrites() {
        try (SleepingStore store = restartAsleep(runAndStop())) {
            StateBatch batch = CachedStores.batchOf(1, Bytes.EMPTY);
            batch.delete(Keyspace.USER, KEYS.get(1));
            CachedStores.write(store, batch);

            store.warmUp();

            assertThat(store.isAsleep()).isFalse();
            assertThat(missesOfReading(store, KEYS.subList(2, ROWS), DIRTY)).isLessThan(ROWS / 100);
            assertThat(store.view(Keyspace.USER).get(KEYS.get(0))).contains(Bytes.EMPTY);
            assertThat(store.view(Keyspace.USER).get(KEYS.get(1))).isEmpty();
        }
    }

    @Test
    void aSleepingStoreWithoutHotKeysStaysAsleep() throws IOException {
        Optional<Path> checkpoint = runAndStop();
        Files.delete(file());
        try (SleepingStore store = restartAsleep(checkpoint)) {
            store.warmUp();

            assertThat(store.isAsleep()).isTrue();
        }
    }

    @Test
    void aWarmUpKeepsTheDirtyRows() {
        try (RocksDbStateStore store = (RocksDbStateStore) restart(runAndStop())) {
            CachedStores.makeCached(store, 10);
            CachedStores.write(store, CachedStores.batchOf(10, KEYS.getFirst()));
            assertThat(store.database().rows().dirtyBytes()).isPositive();

            store.warmUp();

            CachedStores.assertReads(store, 10, KEYS.getFirst());
        }
    }

    @Test
    void theKeysOfAnotherStateAddNoRow() {
        runAndStop();
        try (ManagedStore store = restart(Optional.empty())) {
            assertThat(file()).exists();

            store.warmUp();

            assertThat(stores.cache().liveBytes()).isZero();
            assertThat(store.view(Keyspace.USER).get(KEYS.getFirst())).isEmpty();
        }
    }

    @Test
    void aTruncatedDamagedOrForeignFileChangesNoRow() throws IOException {
        Optional<Path> checkpoint = runAndStop();
        byte[] whole = Files.readAllBytes(file());
        byte[] damaged = whole.clone();
        new Random(1).ints(20, 1, whole.length).forEach(at -> damaged[at] ^= 0x55);
        byte[] noise = States.noise(1, 1 << 20).toArray();
        noise[0] = whole[0];
        for (byte[] content : List.of(
                new byte[0],
                Arrays.copyOf(whole, 1),
                Arrays.copyOf(whole, whole.length / 2),
                damaged,
                noise,
                "a note that an operator has left".getBytes(StandardCharsets.UTF_8))) {
            Files.write(file(), content);
            try (ManagedStore store = restart(checkpoint)) {
                store.warmUp();

                assertThat(missesOfReading(store, KEYS, DIRTY)).isPositive();
                store.saveHotKeys();
            }
        }
        try (ManagedStore store = restart(checkpoint)) {
            store.warmUp();
            assertThat(missesOfReading(store, KEYS, DIRTY)).isLessThan(ROWS / 100);
        }
    }

    @Test
    void theFileKeepsEmptyLongAndUnsortedKeys() throws IOException {
        Bytes longest = States.noise(1, 16 << 10);
        List<Bytes> keys =
                List.of(Bytes.EMPTY, longest, longest, longest.slice(0, 255), longest.slice(0, 254), KEYS.getFirst());
        try (HotKeyFile.Writer writer = new HotKeyFile.Writer(root)) {
            for (Bytes key : keys) {
                writer.add(key);
            }
            assertThat(writer.publish()).isEqualTo(keys.size());
        }
        try (HotKeyFile.Reader reader = new HotKeyFile.Reader(root)) {
            assertThat(reader.next(100)).isEqualTo(keys);
            assertThat(reader.next(100)).isEmpty();
        }
    }

    @Test
    void aPurgeLeavesNoOverwrittenValueAndNoDeletedKeyInAnyFile() throws IOException {
        Bytes deletedKey = States.noise(1, 40);
        Bytes storedValue = States.noise(2, 40);
        Bytes dirtyValue = States.noise(3, 40);
        try (RocksDbStateStore store = stores.open(live())) {
            CachedStores.makeCached(store, ROWS);
            StateBatch first = CachedStores.batchOf(1, storedValue);
            first.put(Keyspace.USER, deletedKey, STORED);
            CachedStores.write(store, first);
            store.checkpoint(root.resolve("checkpoint"));
            store.saveHotKeys();
            CachedStores.write(store, CachedStores.batchOf(1, dirtyValue));
            StateBatch second = CachedStores.batchOf(1, DIRTY);
            second.delete(Keyspace.USER, deletedKey);
            CachedStores.write(store, second);
            assertThat(store.database().rows().dirtyBytes()).isPositive();
            assertThat(filesWith(deletedKey)).contains(file());
            assertThat(filesWith(storedValue)).isNotEmpty();

            store.purge(1L << 30);

            for (Bytes secret : List.of(deletedKey, storedValue, dirtyValue)) {
                assertThat(filesWith(secret)).isEmpty();
            }
            store.saveHotKeys();
            assertThat(file()).exists();
            assertThat(filesWith(deletedKey)).isEmpty();
            CachedStores.assertReads(store, 1, DIRTY);
        }
    }

    @Test
    void aPurgeWithoutARowCacheDeletesTheKeysOfAnEarlierRun() {
        Optional<Path> checkpoint = runAndStop();
        try (CachedStores uncached = new CachedStores(0, RowCaching.OFF);
                ManagedStore store = (ManagedStore) uncached.factory().open(live(), checkpoint)) {
            store.purge(1L << 30);

            assertThat(file()).doesNotExist();
        }
    }

    /** It looks for the middle, because a file leaves out what a key shares with the key before. */
    private List<Path> filesWith(Bytes secret) throws IOException {
        String middle = new String(secret.slice(10, 20).toArray(), StandardCharsets.ISO_8859_1);
        List<Path> files = new ArrayList<>();
        for (Path file : DirectoryFiles.list(live())) {
            if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(middle)) {
                files.add(file);
            }
        }
        return files;
    }
}
