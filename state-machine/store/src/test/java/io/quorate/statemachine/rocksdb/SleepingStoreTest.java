package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SleepingStoreTest {
    private static final Bytes KEY = States.key(0);
    private static final int KEYS = 300;

    private final RocksDbStateStoreFactory factory = new RocksDbStateStoreFactory(RocksDbMemory.local());
    private final AtomicLong nanos = new AtomicLong();
    private final IdleStores idle = new IdleStores(nanos::get, () -> false, 0, HeapShares.ofJvm());
    private final List<StateStoreException> failures = new ArrayList<>();

    @TempDir
    Path root;

    @AfterEach
    void close() {
        factory.close();
    }

    private SleepingStore resume(Optional<Path> checkpoint) {
        return (SleepingStore) idle.resumeAsleep(
                factory,
                root.resolve("live"),
                checkpoint,
                failures::add,
                store -> idle.manage(store, () -> true, () -> false, failures::add),
                failures::add);
    }

    private Optional<Path> checkpointOf(Map<Bytes, Bytes> rows) {
        try (StateStore store = factory.open(root.resolve("first"), Optional.empty())) {
            StateBatch batch = new StateBatch();
            rows.forEach((key, value) -> batch.put(Keyspace.USER, key, value));
            store.write(batch, States.position(0));
            store.checkpoint(root.resolve("checkpoint"));
        }
        return Optional.of(root.resolve("checkpoint"));
    }

    private void closeUnused() {
        idle.closeUnused();
        nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
        idle.closeUnused();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void itAndItsSnapshotsMatchAMapBeforeAndAfterItWakes(int seed) {
        Random random = new Random(seed);
        NavigableMap<Bytes, Bytes> expected = new TreeMap<>();
        for (int i = 0; i < KEYS * (seed % 2); i += 2) {
            expected.put(States.key(i), States.noise(i, 3000));
        }
        Map<StateSnapshot, NavigableMap<Bytes, Bytes>> snapshots = new HashMap<>();
        try (SleepingStore store = resume(expected.isEmpty() ? Optional.empty() : checkpointOf(expected))) {
            for (int index = 1; index <= 200; index++) {
                store.write(randomBatch(random, expected), States.position(index));
                assertThat(store.position()).isEqualTo(States.position(index));
                assertMatches(store.view(Keyspace.USER), expected, random);
                if (index % 40 == 10) {
                    closeUnused();
                    snapshots.put(store.snapshot(), new TreeMap<>(expected));
                    assertThat(store.isAsleep() || index > 50).isTrue();
                }
                snapshots.forEach((snapshot, then) -> assertMatches(snapshot.view(Keyspace.USER), then, random));
            }
            assertThat(store.isAsleep()).isFalse();

            snapshots.keySet().forEach(StateSnapshot::close);
            await().until(() -> {
                closeUnused(); // A compaction may keep it open for a moment.
                return idle.openCount() == 0;
            });
            assertThat(States.all(store.view(Keyspace.USER))).isEqualTo(expected);
        }
        assertThat(failures).isEmpty();
    }

    private static StateBatch randomBatch(Random random, Map<Bytes, Bytes> expected) {
        StateBatch batch = new StateBatch();
        for (int change = 0; change < 3; change++) {
            Bytes key = States.key(random.nextInt(KEYS));
            if (random.nextInt(3) == 0) {
                batch.delete(Keyspace.USER, key);
                expected.remove(key);
            } else {
                expected.put(key, States.noise(random.nextLong(), random.nextInt(20)));
                batch.put(Keyspace.USER, key, expected.get(key));
            }
        }
        return batch;
    }

    private static void assertMatches(StateView view, NavigableMap<Bytes, Bytes> expected, Random random) {
        Bytes from = States.key(random.nextInt(KEYS));
        Optional<Bytes> to = Optional.of(States.key(random.nextInt(KEYS))).filter(key -> random.nextBoolean());
        int limit = 1 + random.nextInt(KEYS);
        List<Map.Entry<Bytes, Bytes>> seen = new ArrayList<>();
        view.scan(from, to, (key, value) -> seen.add(Map.entry(key, value)) && seen.size() < limit);

        assertThat(view.get(from)).isEqualTo(Optional.ofNullable(expected.get(from)));
        assertThat(seen)
                .isEqualTo(expected.tailMap(from).entrySet().stream()
                        .filter(row -> to.isEmpty() || row.getKey().compareTo(to.get()) < 0)
                        .limit(limit)
                        .toList());

        seen.clear();
        view.scanReverse(from, to, (key, value) -> seen.add(Map.entry(key, value)) && seen.size() < limit);
        assertThat(seen)
                .isEqualTo(expected.tailMap(from, true).descendingMap().entrySet().stream()
                        .filter(row -> to.isEmpty() || row.getKey().compareTo(to.get()) < 0)
                        .limit(limit)
                        .toList());
    }

    @Test
    void itCreatesNoDatabaseBeforeACheckpointWhichHasTheHeldWrites() {
        try (SleepingStore store = resume(Optional.empty())) {
            States.put(store, 0, KEY, KEY);
            assertThat(root.resolve("live")).isDirectoryNotContaining("glob:**CURRENT");
            assertThat(store.checkpoint(root.resolve("later"))).isEqualTo(States.position(0));
        }
        try (SleepingStore copy = resume(Optional.of(root.resolve("later")))) {
            assertThat(copy.view(Keyspace.USER).get(KEY)).contains(KEY);
            assertThat(copy.position()).isEqualTo(States.position(0));
        }
    }

    @Test
    void itOutlivesItsCheckpointAndMayWakeDuringAScan() throws IOException {
        Map<Bytes, Bytes> rows = new TreeMap<>();
        IntStream.range(0, KEYS).forEach(i -> rows.put(States.key(i), KEY));
        Optional<Path> checkpoint = checkpointOf(rows);
        try (SleepingStore store = resume(checkpoint)) {
            DurableFiles.deleteTree(checkpoint.get());
            closeUnused();
            Map<Bytes, Bytes> seen = new TreeMap<>();
            store.view(Keyspace.USER).scan(Bytes.EMPTY, Optional.empty(), (key, value) -> {
                if (key.equals(KEY)) {
                    States.put(store, 1, States.key(KEYS - 1), States.noise(1, (int) SleepingStore.MAX_HELD_BYTES));
                }
                return seen.put(key, value) == null;
            });
            assertThat(store.isAsleep()).isFalse();
            assertThat(seen).isEqualTo(rows);
        }
    }

    @Test
    void itStaysReadableIfItsDatabaseCannotBeOpened() throws IOException {
        try (SleepingStore store = resume(checkpointOf(Map.of(KEY, KEY)))) {
            States.put(store, 1, States.key(1), KEY);
            Path obstacle = root.resolve("live").resolve("LOCK");
            Files.deleteIfExists(obstacle);
            Files.createDirectory(obstacle);

            assertThatThrownBy(() -> store.checkpoint(root.resolve("later"))).isInstanceOf(StateStoreException.class);
            assertThat(failures).hasSize(1);
            assertThat(States.all(store.view(Keyspace.USER))).hasSize(2);

            Files.delete(obstacle);
            assertThat(store.checkpoint(root.resolve("later"))).isEqualTo(States.position(1));
        }
    }

    @Test
    void aFailedReadRefusesLaterWrites() throws IOException {
        try (SleepingStore store = resume(checkpointOf(Map.of(KEY, KEY)))) {
            closeUnused();
            Files.writeString(root.resolve("live").resolve("CURRENT"), "damaged");

            assertThatThrownBy(() -> store.view(Keyspace.USER).get(KEY)).isInstanceOf(StateStoreException.class);
            assertThatThrownBy(() -> States.put(store, 1, KEY, KEY)).hasMessageContaining("failed before");
        }
    }

    @Test
    void storesShareTheirMemoryAndGiveItBack() {
        Semaphore spare = new Semaphore(1500);
        List<SleepingStore> stores = Stream.of("a", "b")
                .map(name -> new SleepingStore(
                        Position.START,
                        Optional.empty(),
                        () -> factory.open(root.resolve(name), Optional.empty()),
                        spare,
                        () -> false))
                .toList();
        stores.forEach(store -> States.put(store, 0, KEY, States.noise(1, 1000)));

        assertThat(stores).map(SleepingStore::isAsleep).containsExactly(true, false);
        stores.forEach(SleepingStore::close);
        assertThat(spare.availablePermits()).isEqualTo(1500);
    }
}
