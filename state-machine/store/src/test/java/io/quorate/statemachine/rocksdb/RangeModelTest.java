package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.ApplyFailedException;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.Tuple;

/** On the real apply path, every operation agrees with a {@link TreeMap}: in batches of any size, through refusals, failures and crashes. */
class RangeModelTest {
    private static final int KEYS = 3 * 256 * 6;

    /** How an entry ends. */
    enum Ending {
        APPLIED,
        REFUSED,
        FAILED,
        CRASHED
    }

    /** What follows an entry. */
    enum Then {
        NEXT_ENTRY,
        COMMIT,
        CHECKPOINT,
        CRASH
    }

    /** The stores that a node uses. */
    enum Kind {
        PLAIN,
        SLEEPING,
        LOADING
    }

    /** @param seed chooses the entry's operations */
    record Entry(long seed, Ending ending, Then then) {}

    @Provide
    Arbitrary<List<Entry>> histories() {
        Arbitrary<Ending> endings = Arbitraries.frequency(
                Tuple.of(10, Ending.APPLIED),
                Tuple.of(4, Ending.REFUSED),
                Tuple.of(1, Ending.FAILED),
                Tuple.of(1, Ending.CRASHED));
        Arbitrary<Then> thens = Arbitraries.frequency(
                Tuple.of(6, Then.NEXT_ENTRY),
                Tuple.of(4, Then.COMMIT),
                Tuple.of(1, Then.CHECKPOINT),
                Tuple.of(1, Then.CRASH));
        return Combinators.combine(Arbitraries.randomValue(Random::nextLong), endings, thens)
                .as(Entry::new)
                .list()
                .ofMinSize(6)
                .ofMaxSize(12);
    }

    @Property(tries = 4, shrinking = ShrinkingMode.OFF)
    void aReplicaEqualsTheModelInAFewHistories(
            @ForAll("histories") List<Entry> history, @ForAll Kind kind, @ForAll boolean hasSpareHeap)
            throws IOException {
        aReplicaEqualsTheModel(history, kind, hasSpareHeap);
    }

    @Tag("integration")
    @Property(tries = 20, shrinking = ShrinkingMode.OFF)
    void aReplicaEqualsTheModel(
            @ForAll("histories") List<Entry> history, @ForAll Kind kind, @ForAll boolean hasSpareHeap)
            throws IOException {
        Path root = Files.createTempDirectory("quorate-ranges");
        try (Run run = new Run(root, kind, hasSpareHeap)) {
            history.forEach(run::perform);
            run.commit();
        } finally {
            DirectoryFiles.deleteTree(root);
        }
    }

    /** The keys include the empty one, those of only bytes 0xff, and pairs with no possible key between them. */
    private static Bytes key(int number) {
        byte[] bytes = {(byte) (number / 768 * 51), (byte) (number / 3), (byte) (number % 3 == 2 ? 0xff : 0)};
        return number == 0 ? Bytes.EMPTY : Bytes.wrap(Arrays.copyOf(bytes, number % 3 == 0 ? 2 : 3));
    }

    /** Does the same to a transaction and to a map, and compares all that it reads. */
    private record Script(Random random, NavigableMap<Bytes, Bytes> model) {
        void change(StateTransaction state) {
            switch (random.nextInt(6)) {
                case 0, 1, 2 -> changeKeys(state, random.nextInt(4) > 0);
                case 3, 4 -> {
                    Bytes from = key(random.nextInt(KEYS));
                    Optional<Bytes> to = end();
                    state.deleteRange(from, to);
                    model.keySet().removeIf(between(from, to));
                }
                default -> {
                    Bytes prefix = prefix();
                    state.deletePrefix(prefix);
                    model.keySet().removeIf(key -> key.startsWith(prefix));
                }
            }
        }

        void changeKeys(StateTransaction state, boolean put) {
            Bytes value = Bytes.utf8(Integer.toString(random.nextInt()));
            int first = random.nextInt(KEYS);
            int length = 1 + random.nextInt(random.nextInt(3) == 0 ? 80 : KEYS);
            for (int i = first; i < first + length; i++) {
                if (put) {
                    state.put(key(i % KEYS), value);
                    model.put(key(i % KEYS), value);
                } else {
                    state.delete(key(i % KEYS));
                    model.remove(key(i % KEYS));
                }
            }
        }

        private Optional<Bytes> end() {
            return random.nextInt(3) == 0 ? Optional.empty() : Optional.of(key(random.nextInt(KEYS)));
        }

        private Bytes prefix() {
            Bytes key = key(random.nextInt(4) == 0 ? KEYS - 1 : random.nextInt(KEYS));
            return key.slice(0, random.nextInt(key.length() + 1));
        }

        private static Predicate<Bytes> between(Bytes from, Optional<Bytes> to) {
            return key -> key.compareTo(from) >= 0 && (to.isEmpty() || key.compareTo(to.get()) < 0);
        }

        void read(StateView view, Runnable atEachKey) {
            Bytes one = key(random.nextInt(KEYS));
            assertThat(view.get(one)).isEqualTo(Optional.ofNullable(model.get(one)));

            boolean reverse = random.nextBoolean();
            boolean byPrefix = random.nextInt(3) == 0;
            Bytes from = byPrefix ? prefix() : key(random.nextInt(3) == 0 ? 0 : random.nextInt(KEYS));
            Optional<Bytes> to = end();
            int limit = 1 + random.nextInt(random.nextBoolean() ? 3 : 2 * KEYS);
            Predicate<Bytes> wanted = byPrefix ? key -> key.startsWith(from) : between(from, to);
            List<Map.Entry<Bytes, Bytes>> expected = (reverse ? model.descendingMap() : model)
                    .entrySet().stream()
                            .filter(row -> wanted.test(row.getKey()))
                            .limit(limit)
                            .map(Map.Entry::copyOf)
                            .toList();
            List<Map.Entry<Bytes, Bytes>> seen = new ArrayList<>();
            StateView.Visitor visitor = (key, value) -> {
                seen.add(Map.entry(key, value));
                atEachKey.run();
                return seen.size() < limit;
            };
            if (byPrefix && reverse) {
                view.scanPrefixReverse(from, visitor);
            } else if (byPrefix) {
                view.scanPrefix(from, visitor);
            } else if (reverse) {
                view.scanReverse(from, to, visitor);
            } else {
                view.scan(from, to, visitor);
            }
            assertThat(seen).isEqualTo(expected);
        }
    }

    private static final class Run implements AutoCloseable {
        private final Path root;
        private final Kind kind;
        private final RocksDbStateStoreFactory factory;
        private final IdleStores idle = new IdleStores(() -> false, HeapShares.ofJvm());
        private ScriptedReplica replica;
        private Optional<Path> checkpoint = Optional.empty();
        private NavigableMap<Bytes, Bytes> checkpointed = new TreeMap<>();
        private NavigableMap<Bytes, Bytes> committed = new TreeMap<>();
        private NavigableMap<Bytes, Bytes> applied = new TreeMap<>();

        Run(Path root, Kind kind, boolean hasSpareHeap) {
            this.root = root;
            this.kind = kind;
            this.factory = new RocksDbStateStoreFactory(
                    new RocksDbMemory(16 << 20, 8 << 20, 2 << 20, 2), new BatchHeap(hasSpareHeap ? 64 << 20 : 0));
            this.replica = new ScriptedReplica(open());
        }

        private StateStore open() {
            Path live = root.resolve("live");
            if (kind == Kind.SLEEPING) {
                return idle.resumeAsleep(
                        factory,
                        live,
                        checkpoint,
                        damage -> {},
                        store -> idle.manage(store, () -> true, () -> false, failure -> {}),
                        failure -> {});
            }
            return kind == Kind.LOADING && checkpoint.isEmpty()
                    ? factory.openToLoad(live)
                    : factory.open(live, checkpoint);
        }

        void perform(Entry entry) {
            NavigableMap<Bytes, Bytes> before = applied;
            NavigableMap<Bytes, Bytes> after = new TreeMap<>();
            ScriptedReplica.Command command = state -> {
                after.clear();
                after.putAll(before);
                return run(entry, new Script(new Random(entry.seed()), after), state);
            };
            if (entry.ending() == Ending.FAILED) {
                assertThatThrownBy(() -> replica.apply(command))
                        .isInstanceOf(ApplyFailedException.class)
                        .hasRootCauseMessage("planted");
                replica = new ScriptedReplica(replica.store());
                commit(); // The entries before it are in the store.
            } else if (entry.ending() == Ending.CRASHED) {
                assertThatThrownBy(() -> {
                            replica.apply(command);
                            replica.machine().commit();
                        })
                        .hasStackTraceContaining("is closed");
                crash();
            } else {
                replica.apply(command);
                applied = entry.ending() == Ending.APPLIED ? new TreeMap<>(after) : before;
                follow(entry.then());
            }
        }

        private ApplyResult run(Entry entry, Script script, StateTransaction state) {
            Random random = script.random();
            for (int steps = 1 + random.nextInt(4); steps > 0; steps--) {
                script.change(state);
                int[] keysBeforeWrite = {random.nextInt(random.nextBoolean() ? 3 : KEYS)};
                script.read(state, () -> {
                    if (keysBeforeWrite[0]-- == 0) {
                        script.change(state);
                        script.read(state, () -> {});
                    }
                });
                script.read(state, () -> {});
            }
            if (replica.isFirstAttempt()) {
                new Script(new Random(entry.seed()), committed)
                        .read(replica.store().view(Keyspace.USER), () -> {});
            }
            switch (entry.ending()) {
                case FAILED -> throw new IllegalStateException("planted");
                case CRASHED -> replica.store().close();
                default -> {}
            }
            return entry.ending() == Ending.REFUSED ? ApplyResult.refusal("no") : ApplyResult.OK;
        }

        private void follow(Then then) {
            if (then == Then.CRASH) {
                crash();
            } else if (then != Then.NEXT_ENTRY) {
                commit();
            }
            if (then == Then.CHECKPOINT) {
                checkpoint = Optional.of(
                        root.resolve("checkpoint" + replica.store().position().index()));
                replica.store().checkpoint(checkpoint.get());
                checkpointed = committed;
            }
        }

        void commit() {
            replica.machine().commit();
            committed = applied;
            Script script = new Script(new Random(committed.size()), committed);
            assertThat(List.copyOf(
                            States.all(replica.store().view(Keyspace.USER)).entrySet()))
                    .isEqualTo(List.copyOf(committed.entrySet()));
            try (StateSnapshot snapshot = replica.store().snapshot()) {
                for (int i = 0; i < 4; i++) {
                    script.read(snapshot.view(Keyspace.USER), () -> {});
                }
            }
        }

        private void crash() {
            replica.store().close();
            replica = new ScriptedReplica(open());
            applied = checkpointed;
            commit();
        }

        @Override
        public void close() {
            replica.store().close();
            factory.close();
        }
    }
}
