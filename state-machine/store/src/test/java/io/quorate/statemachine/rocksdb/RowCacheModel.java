package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateDigest;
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
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A replica on the real apply path beside a sorted map, with a small row cache whose dirty rows are written back at random moments. Every step
 * compares what apply, a prefetch, the latest view and older snapshots read. A second store with the same keys shares the cache and its budget.
 * The entries depend only on the seed, so models with different caches are replicas of each other.
 */
final class RowCacheModel implements AutoCloseable {
    private static final int KEYS = 1500;
    /** These keys are read so often that the cache has them when they change. */
    private static final List<Bytes> HOT =
            IntStream.range(0, 30).mapToObj(i -> States.key(50L * i)).toList();

    private record Saved(Path directory, NavigableMap<Bytes, Bytes> rows) {}

    private record Still(StateSnapshot snapshot, NavigableMap<Bytes, Bytes> rows) {}

    private final Path root;
    private final Random random;
    /** Decides what no replica may notice: when rows are written back, and what the readers ask. */
    private final Random moments;

    private final CachedStores stores;
    private final RocksDbStateStoreFactory factory;
    private final StateStore neighbour;
    private final Deque<Still> snapshots = new ArrayDeque<>();
    private final Deque<Still> longViews = new ArrayDeque<>();
    private final NavigableMap<Bytes, Bytes> neighbourRows = new TreeMap<>();
    private final List<StateDigest> digests = new ArrayList<>();
    private final List<Saved> checkpoints = new ArrayList<>();
    private final IdleStores idle = new IdleStores(this::advanceClock, () -> false, 0, HeapShares.ofJvm());
    private long nanos;
    private int checksWithDirtyRows;
    /** The database that was last opened for the replica. It may be closed by now. */
    private RocksDbStateStore opened;

    private ScriptedReplica replica;
    private NavigableMap<Bytes, Bytes> rows = new TreeMap<>();

    RowCacheModel(Path root, long seed, int cacheBytes, RowCaching caching) {
        this.root = root;
        this.random = new Random(seed);
        this.moments = new Random(31 * seed + cacheBytes);
        this.stores = new CachedStores(cacheBytes, caching);
        this.factory = stores.factory();
        this.neighbour = factory.open(root.resolve("neighbour"), Optional.empty());
        HOT.forEach(this::changeNeighbour);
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
        replica = new ScriptedReplica(noted(store));
        replica.machine().prefetchWith(keys -> ((ManagedStore) store).fetch(keys, Runnable::run));
        rows = contents;
        check();
    }

    private StateStore noted(StateStore store) {
        if (store instanceof RocksDbStateStore rocks) {
            opened = rocks;
        }
        return store;
    }

    /** Commits an entry of a few changes. */
    void write() {
        apply(this::changeFew, ApplyResult.OK);
    }

    void refuse() {
        apply(this::changeFew, ApplyResult.refusal("no"));
    }

    /** Reads and then changes the hot rows and a run of others, so that most of them can be deferred. */
    void overwrite() {
        apply(
                (state, after) -> {
                    HOT.forEach(key -> change(key, 20, state, after));
                    int first = random.nextInt(KEYS - 80);
                    for (int i = first; i < first + 80; i++) {
                        change(States.key(i), 20, state, after);
                    }
                },
                ApplyResult.OK);
    }

    /** Keeps a view of the present state through all later entries, until the store is closed or three newer views are kept. */
    void holdView() {
        hold(longViews);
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

    /** Deletes short ranges that begin at hot rows. Each has a large row, so that it becomes a range tombstone. */
    void deleteShortRanges() {
        List<Integer> starts = random.ints(0, HOT.size())
                .distinct()
                .limit(12)
                .map(i -> 50 * i)
                .boxed()
                .toList();
        Bytes ballast = Bytes.wrap(new byte[270_000]);
        apply(
                (state, after) -> {
                    starts.forEach(start -> after.put(States.key(start + 1), ballast));
                    starts.forEach(start -> state.put(States.key(start + 1), ballast));
                },
                ApplyResult.OK);
        deleteShortRanges(starts.subList(0, 1));
        deleteShortRanges(starts.subList(1, starts.size()));
    }

    /** One range goes to the store with the entry's last write, and many go in parts. */
    private void deleteShortRanges(List<Integer> starts) {
        apply((state, after) -> HOT.forEach(key -> change(key, 20, state, after)), ApplyResult.OK);
        apply(
                (state, after) -> {
                    for (int start : starts) {
                        state.deleteRange(States.key(start), Optional.of(States.key(start + 5)));
                        after.subMap(States.key(start), States.key(start + 5)).clear();
                    }
                    changeFew(state, after);
                },
                ApplyResult.OK);
    }

    void purge() {
        closeSnapshots();
        ((ManagedStore) replica.store()).purge(1L << 30);
        check();
    }

    /** Reads every row of each open view, and notes the digests of the latest state. */
    void digest() {
        allViews().forEach(still -> compareAll("a digest", still.snapshot(), still.rows()));
        try (StateSnapshot snapshot = replica.store().snapshot()) {
            noteDigests("a digest", snapshot);
        }
    }

    private void noteDigests(String reader, StateSnapshot snapshot) {
        compareAll(reader, snapshot, rows);
        digests.add(StateDigest.of(snapshot));
        digests.add(StateDigest.of(snapshot, Keyspace.SYSTEM));
    }

    /** Returns the digests of all checkpoints, and those that {@link #digest} has noted. */
    List<StateDigest> digests() {
        return List.copyOf(digests);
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
        try (StateStore copy = factory.openToRead(directory);
                StateSnapshot snapshot = copy.snapshot()) {
            noteDigests("a checkpoint", snapshot);
        }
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
                        store -> idle.manage(noted(store), () -> true, () -> false, failure -> {}),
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
        if (moments.nextInt(3) > 0) {
            hold(snapshots);
        } else if (!snapshots.isEmpty()) {
            snapshots.remove().snapshot().close();
        }
        NavigableMap<Bytes, Bytes> after = new TreeMap<>(rows);
        replica.hint(moments.nextBoolean() ? someKeys() : List.of());
        replica.commit(state -> {
            compare("apply before its writes", state, after);
            changes.accept(state, after);
            compare("apply after its writes", state, after);
            maybeWriteBack();
            checkReaders();
            return result;
        });
        rows = result.refused() ? rows : after;
        check();
    }

    private void hold(Deque<Still> views) {
        views.add(new Still(replica.store().snapshot(), rows));
        if (views.size() > 3) {
            views.remove().snapshot().close();
        }
    }

    private long dirtyBytes() {
        return opened.database().rows().dirtyBytes();
    }

    private void maybeWriteBack() {
        if (dirtyBytes() > 0 && moments.nextInt(5) == 0) {
            CachedStores.writeBack(opened, moments.nextInt(4) == 0 ? KEYS : 1 + moments.nextInt(20));
        }
    }

    private void changeNeighbour(Bytes key) {
        neighbourRows.put(key, States.noise(moments.nextLong(), 20));
        States.put(neighbour, neighbour.position().index() + 1, key, neighbourRows.get(key));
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
        assertThat(state.get(key)).as("apply reads %s", key.utf8()).isEqualTo(Optional.ofNullable(after.get(key)));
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
        IntStream.range(0, 15).forEach(any -> keys.add(States.key(moments.nextInt(KEYS))));
        return keys;
    }

    private void compare(String reader, StateView view, NavigableMap<Bytes, Bytes> expected) {
        for (Bytes key : someKeys()) {
            assertThat(view.get(key))
                    .as("%s reads %s", reader, key.utf8())
                    .isEqualTo(Optional.ofNullable(expected.get(key)));
        }
        int first = moments.nextInt(KEYS);
        Bytes from = States.key(first);
        Bytes to = States.key(first + 120);
        NavigableMap<Bytes, Bytes> range = expected.subMap(from, true, to, false);
        List<Map.Entry<Bytes, Bytes>> seen = new ArrayList<>();
        if (moments.nextBoolean()) {
            view.scan(from, Optional.of(to), (key, value) -> seen.add(Map.entry(key, value)));
        } else {
            view.scanReverse(from, Optional.of(to), (key, value) -> seen.add(Map.entry(key, value)));
            range = range.descendingMap();
        }
        assertThat(seen).as("%s reads a range from %s", reader, from.utf8()).isEqualTo(List.copyOf(range.entrySet()));
    }

    private static void compareAll(String reader, StateSnapshot snapshot, NavigableMap<Bytes, Bytes> expected) {
        NavigableMap<Bytes, Bytes> seen = States.all(snapshot.uncachedView(Keyspace.USER));
        assertThat(seen.keySet()).as("%s reads all keys", reader).isEqualTo(expected.keySet());
        seen.forEach((key, value) ->
                assertThat(value).as("%s reads %s", reader, key.utf8()).isEqualTo(expected.get(key)));
    }

    private List<Still> allViews() {
        return Stream.concat(snapshots.stream(), longViews.stream()).toList();
    }

    private void checkReaders() {
        for (Still still : allViews()) {
            if (moments.nextInt(4) == 0) {
                compare("an uncached view", still.snapshot().uncachedView(Keyspace.USER), still.rows());
            } else {
                compare("a snapshot", still.snapshot().view(Keyspace.USER), still.rows());
            }
        }
        compare("the latest view", replica.store().view(Keyspace.USER), rows);
    }

    private void check() {
        checksWithDirtyRows += dirtyBytes() > 0 ? 1 : 0;
        maybeWriteBack();
        checkReaders();
        if (replica.store() instanceof ManagedStore managed) {
            managed.fetch(someKeys(), Runnable::run)
                    .forEach((key, value) -> assertThat(value)
                            .as("a prefetch reads %s", key.utf8())
                            .isEqualTo(rows.get(key)));
        }
        changeNeighbour(HOT.get(moments.nextInt(HOT.size())));
        compare("the neighbour", neighbour.view(Keyspace.USER), neighbourRows);
    }

    /** Fails if the run would also have passed without a cache, without evictions, or without dirty rows. */
    void assertCacheWasUsed() {
        assertThat(factory.rowCacheHits()).isGreaterThan(factory.rowCacheMisses() / 10);
        assertThat(factory.rowCacheMisses()).isGreaterThan(100);
        assertThat(checksWithDirtyRows).as("checks that met dirty rows").isPositive();
    }

    private void closeSnapshots() {
        allViews().forEach(still -> still.snapshot().close());
        snapshots.clear();
        longViews.clear();
    }

    private void closeStore() {
        closeSnapshots();
        replica.store().close();
    }

    @Override
    public void close() {
        closeStore();
        neighbour.close();
        stores.close();
    }
}
