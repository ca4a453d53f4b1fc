package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One thread moves money between accounts, and deletes those that are empty, beside readers of every kind. A row has its balance and the index of
 * its write, so each whole state has the same sum, and a single read can tell whether it is outdated.
 */
class DeferredRowsRaceTest {
    private static final long FIRST_SEED = Long.getLong("quorate.seed", 1);
    private static final int SEEDS = Integer.getInteger("quorate.seeds", 1);
    private static final int ACCOUNTS = 400;
    private static final long BALANCE = 10;
    private static final int MIN_WRITES = 5000;
    private static final int MIN_ROUNDS = 3;
    private static final List<Bytes> KEYS = CachedStores.keys(ACCOUNTS);

    @TempDir
    private Path root;

    @Test
    void everyReaderFindsAWholeAndRecentState() throws IOException {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            for (int cacheBytes : List.of(32 << 10, 2 << 20)) {
                Path directory = root.resolve(seed + "-" + cacheBytes);
                try (CachedStores stores = new CachedStores(cacheBytes, RowCaching.ON);
                        RocksDbStateStore store = stores.open(directory.resolve("live"))) {
                    new Race(stores, store, directory).run(new Random(seed));
                } catch (AssertionError | RuntimeException e) {
                    throw new AssertionError("replay with -Dquorate.seed=" + seed + ": " + e, e);
                }
            }
        }
    }

    private static final class Race {
        private final CachedStores stores;
        private final RocksDbStateStore store;
        private final Path directory;
        private final long[] balances = new long[ACCOUNTS];
        /** The index of each account's last write that has returned. */
        private final AtomicLongArray written = new AtomicLongArray(ACCOUNTS);

        private final AtomicInteger checkpoints = new AtomicInteger();
        private volatile boolean ended;

        Race(CachedStores stores, RocksDbStateStore store, Path directory) {
            this.stores = stores;
            this.store = store;
            this.directory = directory;
        }

        void run(Random random) throws IOException {
            prepare(random);
            List<Runnable> readers = List.of(
                    this::readSnapshot, this::scanLatest, this::readLatest, this::fetchAndWarmUp, this::checkpoint);
            CountDownLatch unfinished = new CountDownLatch(readers.size());
            List<CompletableFuture<Void>> threads = readers.stream()
                    .map(reader ->
                            CompletableFuture.runAsync(() -> repeat(reader, unfinished), Thread.ofPlatform()::start))
                    .toList();
            int writesWithDirtyRows = 0;
            try {
                for (int index = 1; !ended && (index < MIN_WRITES || unfinished.getCount() > 0); index++) {
                    transfer(index, random);
                    writesWithDirtyRows += store.database().rows().dirtyBytes() > 0 ? 1 : 0;
                }
            } finally {
                ended = true;
                CompletableFuture.allOf(threads.toArray(CompletableFuture[]::new))
                        .join();
            }
            assertThat(writesWithDirtyRows).isPositive();
        }

        private void prepare(Random random) throws IOException {
            StateBatch batch = new StateBatch();
            try (HotKeyFile.Writer hot = new HotKeyFile.Writer(directory.resolve("live"))) {
                for (int account = 0; account < ACCOUNTS; account++) {
                    balances[account] = BALANCE;
                    put(batch, account, 0, random);
                    hot.add(KEYS.get(account));
                }
                hot.publish();
            }
            store.write(batch, States.position(0));
        }

        private void repeat(Runnable reader, CountDownLatch unfinished) {
            try {
                for (int round = 1; !ended; round++) {
                    reader.run();
                    if (round == MIN_ROUNDS) {
                        unfinished.countDown();
                    }
                }
            } finally {
                ended = true;
            }
        }

        private void transfer(int index, Random random) {
            int from = random.nextInt(1 + random.nextInt(ACCOUNTS));
            int to = random.nextInt(1 + random.nextInt(ACCOUNTS));
            long amount = random.nextInt(8) == 0 ? balances[from] : balances[from] / 2;
            balances[from] -= amount;
            balances[to] += amount;
            StateBatch batch = new StateBatch();
            put(batch, from, index, random);
            put(batch, to, index, random);
            store.write(batch, States.position(index));
            written.set(from, index);
            written.set(to, index);
        }

        /** The first account is never deleted, so a reader must always find it. */
        private void put(StateBatch batch, int account, long index, Random random) {
            if (balances[account] == 0 && account > 0) {
                batch.delete(Keyspace.USER, KEYS.get(account));
            } else {
                ByteBuffer value = ByteBuffer.allocate(random.nextInt(10) == 0 ? 16 + random.nextInt(150) : 16);
                value.putLong(balances[account]).putLong(index);
                batch.put(Keyspace.USER, KEYS.get(account), Bytes.wrap(value.array()));
            }
        }

        private static void assertWhole(String reader, Collection<Bytes> values) {
            assertThat(values.stream().mapToLong(value -> value.longAt(0)).sum())
                    .as("%s reads the sum", reader)
                    .isEqualTo(ACCOUNTS * BALANCE);
        }

        private static void assertWholeAt(String reader, Collection<Bytes> values, Position position) {
            assertWhole(reader, values);
            assertThat(values.stream().mapToLong(Race::indexOf).max())
                    .as("%s reads the newest row", reader)
                    .satisfies(newest -> assertThat(newest.orElseThrow()).isLessThanOrEqualTo(position.index()));
        }

        private static long indexOf(Bytes value) {
            return value.longAt(Long.BYTES);
        }

        private void readSnapshot() {
            try (StateSnapshot snapshot = store.snapshot()) {
                for (StateView view : List.of(snapshot.view(Keyspace.USER), snapshot.uncachedView(Keyspace.USER))) {
                    List<Bytes> values =
                            KEYS.stream().flatMap(key -> view.get(key).stream()).toList();
                    assertWholeAt("a snapshot", values, snapshot.position());
                    assertThat(List.copyOf(States.all(view).values())).isEqualTo(values);
                }
            }
        }

        private void scanLatest() {
            assertWhole("a scan", States.all(store.view(Keyspace.USER)).values());
            List<Bytes> values = new ArrayList<>();
            store.view(Keyspace.USER).scanReverse(Bytes.EMPTY, Optional.empty(), (key, value) -> values.add(value));
            assertWhole("a reverse scan", values);
        }

        private void readLatest() {
            for (int account = 0; account < 20; account++) {
                long oldest = written.get(account);
                Optional<Bytes> value = store.view(Keyspace.USER).get(KEYS.get(account));
                if (account == 0 || value.isPresent()) {
                    assertThat(indexOf(value.orElseThrow())).as("a get reads").isGreaterThanOrEqualTo(oldest);
                }
            }
        }

        private void fetchAndWarmUp() {
            long oldest = written.get(0);
            Optional.ofNullable(store.fetch(KEYS, Runnable::run).get(KEYS.getFirst()))
                    .ifPresent(value ->
                            assertThat(indexOf(value)).as("a fetch reads").isGreaterThanOrEqualTo(oldest));
            store.warmUp();
        }

        /** It reads between two checkpoints until rows are dirty again. */
        private void checkpoint() {
            long began = store.position().index();
            while (!ended && store.position().index() < began + MIN_WRITES / 5) {
                readLatest();
            }
            Path target = directory.resolve("checkpoint" + checkpoints.incrementAndGet());
            Position position = store.checkpoint(target);
            assertWholeAt("a checkpoint", stores.rowsOf(target).values(), position);
        }
    }
}
