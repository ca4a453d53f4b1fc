package io.quorate.tests.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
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
import java.util.Comparator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The driver does to an application what a shard does. */
class ShardDriverTest {
    private static final long START = ShardDriver.START.toEpochMilli();

    /** {@code NAME SECONDS} rings that often, and stores the number of rings. A step of the trim looks at one row. */
    private static class Bells implements Application {
        private int calls;

        @Override
        public String name() {
            return "bells";
        }

        @Override
        public boolean usesWallClock() {
            return true;
        }

        @Override
        public void validate(Bytes command, int applyVersion) {
            if (command.isEmpty()) {
                throw new IllegalArgumentException("the command is empty");
            }
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            calls++;
            String[] words = entry.payload().utf8().split(" ");
            Bytes name = Bytes.utf8(words[0]);
            int rings =
                    state.get(name).map(row -> Integer.parseInt(row.utf8()) + 1).orElse(0);
            state.put(name, Bytes.utf8(Integer.toString(rings)));
            state.timers().schedule(name, entry.timestampMillis() + 1000 * seconds(words[1]), entry.payload());
            return ApplyResult.of(Bytes.utf8(Long.toString(state.wallClockMillis(entry) - START)));
        }

        long seconds(String word) {
            return Long.parseLong(word);
        }

        @Override
        public OptionalInt trimsSinceVersion() {
            return OptionalInt.of(1);
        }

        @Override
        public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction state) {
            List<Bytes> keys = new ArrayList<>();
            state.scan(from, Optional.empty(), (key, value) -> keys.add(key) && keys.size() < 2);
            keys.stream().limit(1).filter(keeps.negate()).forEach(state::delete);
            return keys.stream().skip(1).findFirst();
        }

        @Override
        public Bytes query(Bytes name, StateView state) {
            return name.isEmpty()
                    ? Bytes.utf8("calls " + calls)
                    : state.get(name).orElse(Bytes.EMPTY);
        }
    }

    private static List<String> keys(ShardDriver shard) {
        return shard.state().keySet().stream().map(Bytes::utf8).toList();
    }

    private static List<String> ring(ShardDriver shard, int seconds) {
        return shard.advanceTime(Duration.ofSeconds(seconds)).stream()
                .map(fired -> fired.command().utf8() + " at " + (fired.timestampMillis() - START))
                .toList();
    }

    @Test
    void timersFireInOrderAtTheirDueTimesAndNeverEarlier() {
        try (ShardDriver bells = ShardDriver.of(Bells::new)) {
            bells.apply("a 3");
            bells.apply("b 2");

            assertThat(bells.advanceTime(Duration.ofMillis(1999))).isEmpty();
            assertThat(ring(bells, 3)).containsExactly("b 2 at 2000", "a 3 at 3000", "b 2 at 4000");
            assertThat(bells.now()).isEqualTo(ShardDriver.START.plusMillis(4999));
            assertThat(bells.query("b")).isEqualTo("2");
            assertThat(bells.timers())
                    .extracting(timer -> timer.id().utf8() + " " + (timer.dueMillis() - START))
                    .containsExactly("a 6000", "b 6000");
        }
    }

    @Test
    void aTimerCanBeLateAndTheWallClockCanMoveAlone() {
        try (ShardDriver bells = ShardDriver.of(Bells::new)) {
            bells.apply("a 1");
            bells.advanceTimeWithoutTimers(Duration.ofSeconds(5));
            bells.moveWallClock(Duration.ofSeconds(60));

            assertThat(bells.apply("b 9").value().utf8()).isEqualTo("65000");
            assertThat(ring(bells, 0)).containsExactly("a 1 at 5000");
            assertThatIllegalArgumentException().isThrownBy(() -> bells.advanceTime(Duration.ofMillis(-1)));
        }
    }

    @Test
    void anInvalidCommandAndARepeatAreNotApplied() {
        try (ShardDriver bells = ShardDriver.of(Bells::new)) {
            AppendOutcome first = bells.append(Bytes.utf8("a 1"), new IdempotencyKey("once"));

            assertThat(bells.append(Bytes.utf8("a 1"), new IdempotencyKey("once")))
                    .isInstanceOf(Committed.class)
                    .isEqualTo(first);
            assertThat(bells.append(Bytes.EMPTY)).isEqualTo(new Rejected(RejectReason.INVALID, "the command is empty"));
            assertThatIllegalArgumentException().isThrownBy(() -> bells.apply(""));
            assertThat(bells.query("")).isEqualTo("calls 1");
        }
    }

    @Test
    void aCheckThatFailsRejectsTheCommandAsOnANode() {
        try (ShardDriver bells = ShardDriver.of(() -> new Bells() {
            @Override
            public void validate(Bytes command, int applyVersion) {
                throw new IllegalStateException("no parser");
            }
        })) {
            assertThat(bells.append(Bytes.utf8("a 1")))
                    .isEqualTo(
                            new Rejected(
                                    RejectReason.INVALID,
                                    "the application's check of the command failed: java.lang.IllegalStateException: no parser"));
        }
    }

    @Test
    void aCrashReplaysTheLogAfterTheCheckpointAndARestartReplaysNothing(@TempDir Path directory) {
        try (RocksDbStateStoreFactory stores = new RocksDbStateStoreFactory(RocksDbMemory.local());
                ShardDriver bells = ShardDriver.on(stores, directory, Bells::new)) {
            bells.apply("a 1");
            bells.checkpoint();
            ring(bells, 2);

            bells.crash();
            assertThat(List.of(bells.query(""), bells.query("a"))).containsExactly("calls 2", "2");
            bells.restart();
            assertThat(List.of(bells.query(""), bells.query("a"))).containsExactly("calls 0", "2");
            assertThat(ring(bells.splitAt("m").get(0), 1)).containsExactly("a 1 at 3000");
        }
    }

    @Test
    void aFailureHaltsTheShardUntilABuildCanApplyTheEntry() {
        try (ShardDriver bells = ShardDriver.of(Bells::new)) {
            assertThatThrownBy(() -> bells.apply("a soon")).hasCauseInstanceOf(NumberFormatException.class);
            assertThatIllegalStateException().isThrownBy(() -> bells.query("a")).withMessageContaining("halted");
            assertThatThrownBy(bells::restart).hasCauseInstanceOf(NumberFormatException.class);

            bells.restart(() -> new Bells() {
                @Override
                long seconds(String word) {
                    return 1;
                }
            });

            assertThat(bells.query("a")).isEqualTo("0");
        }
    }

    @Test
    void eachHalfIsTrimmedAndFiresOnlyItsOwnTimers() {
        try (ShardDriver bells = ShardDriver.of(Bells::new)) {
            List.of("a 1", "b 9", "x 1").forEach(bells::apply);

            List<ShardDriver> halves = bells.splitAt("m");
            halves.get(0).crash();
            halves.get(1).restart();

            assertThat(halves).extracting(ShardDriverTest::keys).containsExactly(List.of("a", "b"), List.of("x"));
            assertThat(halves)
                    .extracting(half -> ring(half, 1))
                    .containsExactly(List.of("a 1 at 1000"), List.of("x 1 at 1000"));
            assertThatIllegalStateException()
                    .isThrownBy(() -> bells.apply("a 1"))
                    .withMessageContaining("was split");
        }
    }

    @Test
    void theDriverOfASplitShardMovesTimeAndRestartsInAllItsHalves() {
        try (ShardDriver bells = ShardDriver.of(Bells::new)) {
            List.of("a 5", "g 3", "x 4", "y 9").forEach(bells::apply);
            List<ShardDriver> halves = bells.splitAt("m");
            halves.get(0).splitAt("f");

            bells.checkpoint();
            bells.crash();
            bells.restart();
            bells.moveWallClock(Duration.ofDays(1));
            assertThat(bells.timers()).hasSize(4).isSortedAccordingTo(Comparator.comparing(PendingTimer::dueMillis));
            assertThat(ring(bells, 5)).containsExactly("g 3 at 3000", "x 4 at 4000", "a 5 at 5000");

            bells.advanceTimeWithoutTimers(Duration.ofSeconds(5));
            assertThat(List.of(bells.now(), halves.get(1).now())).containsOnly(ShardDriver.START.plusSeconds(10));
            assertThat(ring(bells, 0)).hasSize(4).contains("y 9 at 10000").allMatch(it -> it.endsWith(" at 10000"));
        }
    }

    @Test
    void repeatedSplitsByHashGiveEachKeyToOneShard() {
        try (ShardDriver bells = ShardDriver.of(Bells::new)) {
            IntStream.range(0, 40).forEach(i -> bells.apply("k" + i + " 1"));
            List<String> all = keys(bells);

            List<ShardDriver> quarters = bells.split().stream()
                    .flatMap(half -> half.split().stream())
                    .toList();

            assertThat(quarters).flatExtracting(ShardDriverTest::keys).containsExactlyInAnyOrderElementsOf(all);
            assertThat(quarters)
                    .allSatisfy(quarter ->
                            assertThat(quarter.state().keySet()).isNotEmpty().allMatch(quarter::owns));
        }
    }

    @Test
    void aTrimDropsWhatARouteSendsElsewhere() {
        try (ShardDriver bells = ShardDriver.of(Bells::new)) {
            List.of("a 1", "x 1", "y 1").forEach(bells::apply);
            ShardId other = new ShardId("other");

            bells.trim(new KeyRanges(
                    List.of(new KeyRanges.Range("", "m", bells.shard()), new KeyRanges.Range("m", "", other))));

            assertThat(keys(bells)).containsExactly("a");
            assertThatIllegalArgumentException().isThrownBy(() -> bells.trim(new HashRing(List.of(other))));
            assertThatIllegalArgumentException().isThrownBy(() -> bells.split(new HashRing(List.of(other))));
        }
    }

    @Test
    void aHalfOfKvRefusesTheKeysOfTheOther() {
        try (ShardDriver kv = ShardDriver.of(KvApplication::new)) {
            ShardDriver low = kv.splitAt("m").get(0);
            Bytes key = Bytes.utf8("x");

            assertThat(low.append(KvCommand.put(key, key).encode()))
                    .isInstanceOfSatisfying(
                            Rejected.class,
                            rejected -> assertThat(rejected.owner()).contains(new ShardId("kv-b")));
            assertThatThrownBy(() -> low.query(KvQuery.get(key).encode())).isInstanceOf(ReadUnavailableException.class);
        }
    }

    @Test
    void anOwnStateGoesThroughADeployAnUpgradeAndASplit() {
        try (ShardDriver scores = ShardDriver.of(() -> Scores.release(1))) {
            scores.apply("add ann");
            assertThatIllegalArgumentException().isThrownBy(() -> scores.upgrade(2));
            scores.restart(() -> Scores.release(2));
            assertThat(scores.apply("total")).isEqualTo(ApplyResult.refusal("unknown command"));

            scores.upgrade(2);
            assertThatThrownBy(() -> scores.restart(() -> Scores.release(1))).hasMessageContaining("apply version 2");
            scores.restart(() -> Scores.release(3));

            assertThat(scores.split()).allSatisfy(half -> {
                half.crash();
                assertThat(half.applyVersion()).isEqualTo(2);
                assertThat(half.apply("total").value().utf8()).isEqualTo("1");
                assertThatIllegalStateException().isThrownBy(half::state);
            });
        }
    }

    @Test
    void aQueryThatFailsIsPassedOnAndHaltsNothing() {
        try (ShardDriver bells = ShardDriver.of(() -> new Bells() {
            @Override
            public Bytes query(Bytes query, StateView view) {
                return view.get(query).orElseThrow();
            }
        })) {
            assertThatThrownBy(() -> bells.query("absent")).isInstanceOf(NoSuchElementException.class);
            assertThat(bells.append(Bytes.utf8("a 1"))).isInstanceOf(Committed.class);
        }
    }
}
