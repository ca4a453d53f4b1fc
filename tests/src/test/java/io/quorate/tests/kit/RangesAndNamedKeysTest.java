package io.quorate.tests.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The driver and the kit run reverse scans and range deletions, and refuse what names a key of another shard. */
class RangesAndNamedKeysTest {
    /**
     * Each key is a folder of numbered files. {@code add A} adds one, {@code move A B} moves all, {@code later A B} does that after a second,
     * and a query returns the last file of a folder.
     */
    private static class Folders implements Application {
        @Override
        public String name() {
            return "folders";
        }

        @Override
        public List<Bytes> routingKeysOfCommand(Bytes command) {
            return Stream.of(command.utf8().split(" ")).skip(1).map(Bytes::utf8).toList();
        }

        @Override
        public List<Bytes> routingKeysOfQuery(Bytes folder) {
            return List.of(folder);
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            String[] words = entry.payload().utf8().split(" ");
            if (words[0].equals("add")) {
                state.put(Bytes.utf8(words[1] + "/" + (1000 + entry.lsn().value())), Bytes.EMPTY);
            } else if (words[0].equals("later")) {
                Bytes move = Bytes.utf8("move " + words[1] + " " + words[2]);
                state.timers().schedule(Bytes.utf8(words[1]), entry.timestampMillis() + 1000, move);
            } else {
                List<String> files = new ArrayList<>();
                state.scanPrefix(
                        Bytes.utf8(words[1] + "/"),
                        (key, value) -> files.add(key.utf8().substring(1)));
                state.deletePrefix(Bytes.utf8(words[1] + "/"));
                files.forEach(file -> state.put(Bytes.utf8(words[2] + file), Bytes.EMPTY));
            }
            return ApplyResult.of(query(Bytes.utf8(words[1]), state));
        }

        @Override
        public OptionalInt trimsSinceVersion() {
            return OptionalInt.of(1);
        }

        @Override
        public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction state) {
            List<Bytes> first = new ArrayList<>();
            state.scan(from, Optional.empty(), (key, value) -> !first.add(key.slice(0, 1)));
            first.stream().filter(keeps.negate()).forEach(state::deletePrefix);
            return first.stream().findFirst().flatMap(StateView::endOfPrefix);
        }

        @Override
        public Bytes query(Bytes folder, StateView state) {
            List<Bytes> last = new ArrayList<>();
            state.scanPrefixReverse(folder, (key, value) -> !last.add(key));
            return last.isEmpty() ? Bytes.EMPTY : last.get(0);
        }
    }

    private static ApplicationCheck check(Supplier<Folders> folders) {
        List<String> forms = List.of("add %s", "add %s", "move %s %s", "later %s %s");
        List<String> names = List.of("a", "b", "x", "y");
        return ApplicationCheck.of(
                        folders,
                        random -> Bytes.utf8(forms.get(random.nextInt(4))
                                .formatted(names.get(random.nextInt(4)), names.get(random.nextInt(4)))))
                .queries(random -> Bytes.utf8(names.get(random.nextInt(4))))
                .histories(8, 40)
                .seed(1)
                .otherJvms(0);
    }

    @Test
    void rangesAreScannedBackwardsAndDeletedThroughACrashAndASplit(@TempDir Path directory) {
        deleteAndScanRanges(new MemoryStateStores(), directory);
        try (RocksDbStateStoreFactory stores = new RocksDbStateStoreFactory(RocksDbMemory.local())) {
            deleteAndScanRanges(stores, directory);
        }
    }

    private static void deleteAndScanRanges(StateStoreFactory stores, Path directory) {
        try (ShardDriver folders = ShardDriver.on(stores, directory, Folders::new)) {
            List.of("add a", "add a", "add x").forEach(folders::apply);
            folders.checkpoint();

            assertThat(folders.apply("move a b")).isEqualTo(ApplyResult.OK);
            folders.crash();

            assertThat(folders.query("b")).isEqualTo("b/1002");
            assertThat(folders.splitAt("m"))
                    .extracting(half ->
                            half.state().keySet().stream().map(Bytes::utf8).toList())
                    .containsExactly(List.of("b/1001", "b/1002"), List.of("x/1003"));
        }
    }

    @Test
    void aHalfRefusesWhatNamesAKeyOfTheOtherButAnswersARepeat() {
        try (ShardDriver folders = ShardDriver.of(Folders::new)) {
            Bytes move = Bytes.utf8("move a x");
            AppendOutcome first = folders.append(move, new IdempotencyKey("once"));
            List.of("add a", "later a x", "later y y").forEach(folders::apply);
            ShardDriver low = folders.splitAt("m").get(0);

            assertThat(low.append(move)).isInstanceOfSatisfying(Rejected.class, rejected -> {
                assertThat(rejected.reason()).isEqualTo(RejectReason.WRONG_SHARD);
                assertThat(rejected.owner()).contains(new ShardId("folders-b"));
            });
            assertThat(low.append(move, new IdempotencyKey("once"))).isEqualTo(first);
            assertThat(low.timers()).extracting(PendingTimer::command).containsExactly(move);
            assertThat(low.advanceTime(Duration.ofDays(1))).isEmpty();
            assertThat(low.timers()).hasSize(1);
            assertThat(low.query("a")).isEqualTo("a/1002");
            assertThatThrownBy(() -> low.query("x")).isInstanceOf(ReadUnavailableException.class);
        }
    }

    private static final class NamedScores implements StatefulApplication {
        @Override
        public String name() {
            return "scores";
        }

        @Override
        public List<Bytes> routingKeysOfCommand(Bytes command) {
            return List.of(command.slice("add ".length(), 1));
        }

        @Override
        public List<Bytes> routingKeysOfQuery(Bytes player) {
            return List.of(player);
        }

        @Override
        public OwnState open(ShardId shard, Path directory) {
            return Scores.release(1).open(shard, directory);
        }
    }

    @Test
    void anOwnStateNamesItsKeysToo() {
        try (ShardDriver scores = ShardDriver.of(NamedScores::new)) {
            ShardDriver low = scores.splitAt("m").get(0);

            assertThat(low.append(Bytes.utf8("add x"))).isInstanceOf(Rejected.class);
            assertThatThrownBy(() -> low.query("x")).isInstanceOf(ReadUnavailableException.class);
        }
        CommandGenerator players = random -> Bytes.utf8(Integer.toString(random.nextInt(10)));
        ApplicationCheck.of(
                        NamedScores::new,
                        random -> Bytes.utf8("add " + players.next(random).utf8()))
                .queries(players)
                .histories(2, 5)
                .otherJvms(0)
                .check();
    }

    private static void assertCaughtOnEverySeed(Supplier<Folders> bug, String... message) {
        for (long seed = 1000; seed <= 10_000; seed += 1000) {
            assertThatThrownBy(check(bug).histories(30, 40).seed(seed)::check).hasMessageContainingAll(message);
        }
    }

    @Test
    void theKitFindsACommandThatWritesAKeyWhichItDoesNotName() {
        assertCaughtOnEverySeed(
                () -> new Folders() {
                    @Override
                    public List<Bytes> routingKeysOfCommand(Bytes command) {
                        return super.routingKeysOfCommand(command).subList(0, 1);
                    }
                },
                "ROUTING_KEYS_WRONG: a second trim deleted key");
    }

    @Test
    void theKitFindsATimerWhoseRoutingKeyItsCommandDoesNotName() {
        assertCaughtOnEverySeed(
                () -> new Folders() {
                    @Override
                    public ApplyResult apply(LogEntry entry, StateTransaction state) {
                        state.timers()
                                .schedule(Bytes.utf8("refill/a"), entry.timestampMillis() + 1, Bytes.utf8("add a"));
                        return ApplyResult.OK;
                    }
                },
                "ROUTING_KEYS_WRONG: timer 'refill/a'",
                "names 'a'");
    }

    @Test
    void theKitFindsATrimThatDeletesPastTheKeyOfAnotherShard() {
        assertCaughtOnEverySeed(
                () -> new Folders() {
                    @Override
                    public Optional<Bytes> trim(
                            LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction state) {
                        state.scan(from, Optional.empty(), (key, value) -> {
                            if (!keeps.test(key.slice(0, 1))) {
                                state.deleteRange(key, Optional.empty());
                            }
                            return true;
                        });
                        return Optional.empty();
                    }

                    @Override
                    public List<Bytes> routingKeysOfCommand(Bytes command) {
                        return List.of();
                    }
                },
                "TRIM_FAILED: trim deleted key",
                "in both halves");
    }

    @Test
    void theKitPassesThemAndFindsAFaultInTheNamingOfKeys() {
        assertThat(check(Folders::new).check().histories()).isEqualTo(8);

        assertThatThrownBy(check(() -> new Folders() {
                    @Override
                    public List<Bytes> routingKeysOfCommand(Bytes command) {
                        String[] words = command.utf8().split(" ");
                        return List.of(Bytes.utf8(words[1]), Bytes.utf8(words[2]));
                    }
                })::check)
                .hasMessageContaining("VALIDATE_FAILED: routingKeysOfCommand threw for command 'add ");
    }
}
