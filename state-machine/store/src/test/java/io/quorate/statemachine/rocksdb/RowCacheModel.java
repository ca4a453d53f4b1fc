package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.ApplyFailedException;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import io.quorate.wal.ship.OwnedKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * A replica on the real apply path beside a sorted map, with a row cache that holds only some hundred rows. Every step compares what apply, a
 * prefetch, the latest view and older snapshots read. A second store with the same keys shares the cache.
 */
final class RowCacheModel implements AutoCloseable {
    private static final int CACHE_BYTES = 64 << 10;
    private static final int KEYS = 1500;
    /** These keys are read so often that the cache has them when they change. */
    private static final List<Bytes> HOT =
            IntStream.range(0, 30).mapToObj(i -> States.key(50L * i)).toList();

    private record Saved(Path directory, NavigableMap<Bytes, Bytes> rows) {}

    private record Still(StateSnapshot snapshot, NavigableMap<Bytes, Bytes> rows) {}

    private final Path root;
    private final Random random;
    private final RocksDbStateStoreFactory factory;
    private final StateStore neighbour;
    private final Deque<Still> snapshots = new ArrayDeque<>();
    private final List<Saved> checkpoints = new ArrayList<>();
    private final IdleStores idle = new IdleStores(this::advanceClock, () -> false, 0, HeapShares.ofJvm());
    private long nanos;
    private ScriptedReplica replica;
    private NavigableMap<Bytes, Bytes> rows = new TreeMap<>();

    RowCacheModel(Path root, long seed) {
        this.root = root;
        this.random = new Random(seed);
        this.factory = new RocksDbStateStoreFactory(new SharedMemory(
                new RocksDbMemory(16 << 20, 8 << 20, 2 << 20, 2),
                DirectIo.OFF,
                false,
                RowCaching.ON,
                new BatchHeap(0),
                CACHE_BYTES));
        this.neighbour = factory.open(root.resolve("neighbour"), Optional.empty());
        HOT.forEach(key -> States.put(neighbour, neighbour.position().index() + 1, key, key));
        use(factory.open(live(), Optional.empty()), rows);
    }

    private long advanceClock() {
        nanos += 1L << 40;
        return nanos;
    }

    private Path live() {
        return root.resolve("live");
    }

    private void use(StateStore store, NavigableMap<Bytes, Bytes> contents) {
        replica = new ScriptedReplica(store);
        replica.machine().prefetchWith(keys -> ((ManagedStore) store).fetch(keys, Runnable::run));
        rows = contents;
        check();
    }

    /** Commits an entry of a few changes. */
    void write() {
        apply(this::changeFew, ApplyResult.OK);
    }

    void refuse() {
        apply(this::changeFew, ApplyResult.refusal("no"));
    }

    /** Commits an entry that is too large for the heap, and thus goes to the store in parts. */
    void spill() {
        apply(this::changeAll, ApplyResult.OK);
    }

    void refuseSpill() {
        apply(this::changeAll, ApplyResult.refusal("no"));
    }

    void failSpill() {
        assertThatThrownBy(() -> replica.commit(state -> {
                    changeAll(state, new TreeMap<>(rows));
                    throw new IllegalStateException("planted");
                }))
                .isInstanceOf(ApplyFailedException.class)
                .hasRootCauseMessage("planted");
        use(replica.store(), rows);
    }

    /** Deletes so many keys that they become a range tombstone. The entry may be refused. */
    void deleteRange() {
        spill();
        apply(
                (state, after) -> {
                    Bytes from = States.key(random.nextInt(200));
                    state.deleteRange(from, Optional.empty());
                    after.tailMap(from).clear();
                    changeFew(state, after);
                },
                random.nextInt(4) == 0 ? ApplyResult.refusal("no") : ApplyResult.OK);
    }

    /** Drops the keys that another shard owns after a split. */
    void trim() {
        List<ShardId> halves = List.of(new ShardId("left"), new ShardId("right"));
        ShardId kept = halves.get(random.nextInt(2));
        HashRing ring = new HashRing(halves);
        replica.trimTo(new OwnedKeys.Rule(kept, List.of(ring)));
        rows = new TreeMap<>(rows);
        rows.keySet().removeIf(key -> !ring.shardOf(key.toArray()).orElseThrow().equals(kept));
        check();
    }

    void checkpoint() {
        Path directory = root.resolve("checkpoint" + checkpoints.size());
        replica.store().checkpoint(directory);
        checkpoints.add(new Saved(directory, rows));
    }

    /** Replaces the state by an earlier checkpoint, whose successors then get the same sequence numbers as other writes had. */
    void install() {
        Saved saved = closeAndChoose();
        use(factory.open(live(), Optional.of(saved.directory())), saved.rows());
    }

    /** Loads other rows into the same directory, as a restore does, and serves them. */
    void restore() {
        closeStore();
        replica = new ScriptedReplica(factory.openToLoad(live()));
        rows = new TreeMap<>();
        spill();
        checkpoint();
        closeStore();
        use(factory.open(live(), Optional.of(last().directory())), rows);
    }

    /** Restarts from a checkpoint with a store that holds its writes until it must wake. */
    void restartAsleep() {
        Saved saved = closeAndChoose();
        use(
                idle.resumeAsleep(
                        factory,
                        live(),
                        Optional.of(saved.directory()),
                        damage -> {},
                        store -> idle.manage(store, () -> true, () -> false, failure -> {}),
                        failure -> {}),
                saved.rows());
    }

    /** Closes the database if the store was restarted asleep. It opens again at the next read. */
    void closeWhileIdle() {
        closeSnapshots();
        // A store stays open until its compactions have ended.
        await().pollInSameThread().pollInterval(Duration.ofMillis(5)).until(() -> {
            idle.closeUnused();
            return idle.openCount() == 0;
        });
        check();
    }

    /** Removes the shard, and creates an empty one with its name. */
    void reuseName() {
        closeStore();
        use(factory.open(live(), Optional.empty()), new TreeMap<>());
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Saved last() {
        return checkpoints.get(checkpoints.size() - 1);
    }

    private Saved closeAndChoose() {
        if (checkpoints.isEmpty()) {
            checkpoint();
        }
        closeStore();
        return checkpoints.get(random.nextInt(checkpoints.size()));
    }

    private void apply(BiConsumer<StateTransaction, NavigableMap<Bytes, Bytes>> changes, ApplyResult result) {
        snapshots.add(new Still(replica.store().snapshot(), rows));
        if (snapshots.size() > 3) {
            snapshots.remove().snapshot().close();
        }
        NavigableMap<Bytes, Bytes> after = new TreeMap<>(rows);
        replica.hint(random.nextBoolean() ? someKeys() : List.of());
        replica.commit(state -> {
            compare("apply before its writes", state, after);
            changes.accept(state, after);
            compare("apply after its writes", state, after);
            checkReaders();
            return result;
        });
        rows = result.refused() ? rows : after;
        check();
    }

    private void changeFew(StateTransaction state, NavigableMap<Bytes, Bytes> after) {
        for (int i = random.nextInt(12); i >= 0; i--) {
            change(random.nextBoolean() ? HOT.get(random.nextInt(HOT.size())) : anyKey(), 4, state, after);
        }
    }

    private void changeAll(StateTransaction state, NavigableMap<Bytes, Bytes> after) {
        for (int i = 0; i < KEYS; i++) {
            change(States.key(i), 20, state, after);
        }
    }

    /** A value is empty, keeps its size, changes it, or is too large for the cache. */
    private void change(Bytes key, int oneDeletionIn, StateTransaction state, NavigableMap<Bytes, Bytes> after) {
        if (random.nextInt(oneDeletionIn) == 0) {
            state.delete(key);
            after.remove(key);
        } else {
            int[] lengths = {0, 20, 20, 20, 20, 21, random.nextInt(100), random.nextInt(400)};
            after.put(key, States.noise(random.nextLong(), lengths[random.nextInt(lengths.length)]));
            state.put(key, after.get(key));
        }
    }

    private Bytes anyKey() {
        return States.key(random.nextInt(KEYS));
    }

    private List<Bytes> someKeys() {
        List<Bytes> keys = new ArrayList<>(HOT);
        IntStream.range(0, 15).forEach(any -> keys.add(anyKey()));
        return keys;
    }

    private void compare(String reader, StateView view, NavigableMap<Bytes, Bytes> expected) {
        for (Bytes key : someKeys()) {
            assertThat(view.get(key))
                    .as("%s reads %s", reader, key.utf8())
                    .isEqualTo(Optional.ofNullable(expected.get(key)));
        }
    }

    private void checkReaders() {
        snapshots.forEach(still -> compare("a snapshot", still.snapshot().view(Keyspace.USER), still.rows()));
        compare("the latest view", replica.store().view(Keyspace.USER), rows);
    }

    private void check() {
        checkReaders();
        if (replica.store() instanceof ManagedStore managed) {
            managed.fetch(someKeys(), Runnable::run)
                    .forEach((key, value) -> assertThat(value).as("a prefetch").isEqualTo(rows.get(key)));
        }
        HOT.forEach(key -> assertThat(neighbour.view(Keyspace.USER).get(key)).contains(key));
    }

    /** Fails if the run would also have passed without a cache, or without evictions. */
    void assertCacheWasUsed() {
        assertThat(factory.rowCacheHits()).isGreaterThan(factory.rowCacheMisses() / 10);
        assertThat(factory.rowCacheMisses()).isGreaterThan(100);
    }

    private void closeSnapshots() {
        snapshots.forEach(still -> still.snapshot().close());
        snapshots.clear();
    }

    private void closeStore() {
        closeSnapshots();
        replica.store().close();
    }

    @Override
    public void close() {
        closeStore();
        neighbour.close();
        factory.close();
    }
}
