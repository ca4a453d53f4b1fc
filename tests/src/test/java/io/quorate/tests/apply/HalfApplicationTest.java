package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.replica.ApplyFailedException;
import io.quorate.statemachine.store.replica.StoredRepeats;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.apply.ReplicaFeed;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.UnsupportedVersionException;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriterId;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.KeysCommand.Operation;
import io.quorate.wal.ship.OwnedKeys;
import io.quorate.wal.ship.ShippedEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** What an application other than {@code kv}, and its listeners, see of a split. */
class HalfApplicationTest extends KvReplicas {
    /** Each command is a key, which gets a row and a timer. A step of the trim looks at two rows. */
    private record Leases(OptionalInt trimsSinceVersion, boolean fails) implements Application {
        @Override
        public String name() {
            return "leases";
        }

        @Override
        public int version() {
            return 2;
        }

        @Override
        public int oldestVersion() {
            return 1;
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            state.put(entry.payload(), KEY);
            state.timers().schedule(entry.payload(), 1_000_000, KEY);
            return ApplyResult.OK;
        }

        @Override
        public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction state) {
            List<Bytes> keys = new ArrayList<>();
            state.scan(from, Optional.empty(), (key, value) -> keys.add(key) && keys.size() < 3);
            keys.stream().limit(2).filter(keeps.negate()).forEach(key -> {
                state.delete(key);
                state.timers().cancel(key);
            });
            if (fails) {
                throw new IllegalStateException("planted");
            }
            return keys.stream().skip(2).findFirst();
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return query;
        }
    }

    private Replica leases(String... keys) {
        build = () -> new Leases(OptionalInt.of(1), false);
        Replica whole = primary();
        List.of(keys).forEach(key -> whole.commit(lease(key)));
        return whole;
    }

    private static LogRecord lease(String key) {
        return LogRecord.sessionless(EntryKind.USER, Bytes.utf8(key));
    }

    private static void finish(Replica half) {
        for (int step = 0; step < 5; step++) {
            half.change(Operation.CONTINUE);
        }
        assertThat(half.machine.ownedKeys().stage()).isEqualTo(OwnedKeys.Stage.DROPPED);
    }

    @Test
    void aTrimGoesInStepsAcrossARestartAndEquallyOnAStandby() {
        Replica high = leases("a", "b", "c", "d", "e", "x").half(AT_M, HIGH);
        Replica standby = high.copy();
        high.change(Operation.CONTINUE);
        assertThat(high.rows()).hasSize(6);

        high.change(Operation.DROP);
        assertThat(high.rows()).containsExactly("c", "d", "e", "x");
        finish(high.restart());
        high.shipTo(standby);

        for (Replica replica : List.of(high, standby)) {
            assertThat(replica.rows()).containsExactly("x");
            assertThat(replica.machine.timers().pending()).isEqualTo(1);
        }
    }

    /** Writes down whether the shard owned each command, as a key. */
    private record Claims(String name) implements Application {
        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            state.put(Bytes.utf8(entry.payload().utf8() + " " + state.owns(entry.payload())), KEY);
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return query;
        }
    }

    @Test
    void applyOwnsTheKeysOfItsPlaceInTheLogAcrossARestartAndEquallyOnAStandby() {
        build = () -> new Claims("claims");
        Replica whole = primary();
        whole.commit(lease("a"));
        Replica high = whole.half(AT_M, HIGH);
        Replica standby = high.copy();

        List.of("b", "x").forEach(key -> high.commit(lease(key)));
        high.restart().commit(lease("c"));
        high.change(Operation.ACCEPT_ALL);
        high.commit(lease("d"));
        high.shipTo(standby);

        for (Replica replica : List.of(high, standby)) {
            assertThat(replica.rows()).containsExactly("a true", "b false", "c false", "d true", "x true");
        }
    }

    @Test
    void aSecondSplitBeginsAgainWithTheKeysOfBoth() {
        Replica low = leases("a", "b", "g", "h", "x").half(AT_M, LOW);
        low.change(Operation.DROP);
        ShardId middle = new ShardId("middle");
        Replica quarter = low.half(ranges("f", LOW, middle), middle);

        quarter.change(Operation.DROP);
        finish(quarter);

        assertThat(quarter.rows()).containsExactly("g", "h");
    }

    @Test
    void newRoutesKeepWhatTheOldRulesGaveAway() {
        Replica low = leases("a", "n", "z").half(AT_M, LOW);

        low.commit(new KeysCommand(
                        Operation.ASSIGN, Optional.of(new OwnedKeys.Rule(LOW, List.of(ranges("p", LOW, HIGH)))))
                .record());
        finish(low);

        assertThat(low.rows()).containsExactly("a", "n");
    }

    @Test
    void aBuildWithoutTheHookHaltsInsteadOfKeepingWhatOthersDrop() {
        Replica high = leases("a", "x").half(AT_M, HIGH);
        for (OptionalInt since : List.of(OptionalInt.empty(), OptionalInt.of(2))) {
            build = () -> new Leases(since, false);
            assertThatThrownBy(() -> high.restart().change(Operation.DROP))
                    .isInstanceOf(UnsupportedVersionException.class)
                    .hasMessageContaining("no trim at apply version 1");
            assertThat(high.rows()).containsExactly("a", "x");
        }

        high.restart()
                .commit(LogRecord.sessionless(
                        EntryKind.VERSIONS, new LogVersions(VersionSupport.OWNERSHIP, 2).encode()));
        high.change(Operation.DROP);

        assertThat(high.rows()).containsExactly("x");
    }

    @Test
    void aStepThatFailsChangesNothingAndSkippingItEndsTheTrim() {
        Replica high = leases("a", "b", "c", "x").half(AT_M, HIGH);
        Replica standby = high.copy();
        high.change(Operation.DROP);
        build = () -> new Leases(OptionalInt.of(1), true);

        assertThatThrownBy(() -> high.restart().change(Operation.CONTINUE)).isInstanceOf(ApplyFailedException.class);
        high.skipped.add(high.restart().last().next());
        high.change(Operation.CONTINUE);
        high.shipTo(standby);

        for (Replica replica : List.of(high, standby)) {
            assertThat(replica.rows()).containsExactly("c", "x");
            assertThat(replica.machine.ownedKeys().stage()).isEqualTo(OwnedKeys.Stage.KEPT);
        }
    }

    /** Writes down what the feed of a replica passes on. */
    private static final class Heard implements ReplicaFeed.Sink {
        private final List<String> calls = new ArrayList<>();
        private final ReplicaFeed feed = new ReplicaFeed();
        private final Replica replica;
        private long position;

        Heard(Replica replica) {
            this.replica = replica;
            this.position = replica.last().value();
            feed.connect(List.of(this));
            feed.jumpedTo(replica.last());
            replica.machine.reportTo(feed::record);
            replica.machine.reportInheritedTo(feed::passOver);
        }

        void publish() {
            feed.publish(replica.last(), 1, replica.machine.standing());
            feed.leads(Optional.empty());
        }

        @Override
        public void applied(ReplicaFeed source, long after, List<ReplicaFeed.Applied> entries, long upTo) {
            if (after > position) {
                calls.add("gap " + after);
            }
            entries.forEach(applied -> calls.add(applied.entry().payload().utf8()));
            position = upTo;
        }

        @Override
        public void leads(Optional<FencingToken> token) {}
    }

    @Test
    void listenersOfAHalfGetOneGapForItsParentsEntriesAndThoseOfAStandbyHearThem() {
        Replica whole = leases("a");
        Heard half = new Heard(whole.copy());
        Heard standby = new Heard(whole.copy());
        for (String key : List.of("b", "c")) {
            whole.commit(lease(key));
            whole.shipTo(half.replica, ShippedEntries::inherited);
            whole.shipTo(standby.replica);
            List.of(half, standby).forEach(Heard::publish);
        }

        for (Heard heard : List.of(half, standby)) {
            heard.replica.promoted(NOON).commit(lease("d"));
            heard.publish();
        }

        assertThat(half.calls).containsExactly("gap 3", "d");
        assertThat(standby.calls).containsExactly("b", "c", "d");
    }

    @Test
    void theMarkOfInheritedEntriesStaysAsItWasWritten() {
        ShippedEntries entries = new ShippedEntries(leases().machine.standing().history(), 0, List.of());
        Bytes marked = ShippedEntries.inherited(entries.encode(Compression.NONE));

        assertThat(hex(marked)).startsWith("01000001");
        assertThat(ShippedEntries.decode(marked)).isEqualTo(entries);
    }

    @Test
    void aRepeatIsRecognisedByItsSessionOrItsKey() {
        Replica whole = leases();
        WriterId writer = new WriterId(((Committed) whole.commit(
                        LogRecord.sessionless(EntryKind.SESSION_OPEN, BatchSequencer.sessionOpenPayload(60_000))))
                .lsn()
                .value());
        LogRecord retried = LogRecord.of(EntryKind.USER, writer, 2, 0, KEY);
        LogRecord keyed = lease("a").keyedBy(new IdempotencyKey("once"));
        List.of(retried, keyed).forEach(whole::commit);

        assertThat(StoredRepeats.among(
                        List.of(
                                LogRecord.of(EntryKind.USER, writer, 1, 0, KEY),
                                LogRecord.of(EntryKind.USER, new WriterId(99), 2, 0, KEY),
                                retried,
                                keyed,
                                lease("a").keyedBy(new IdempotencyKey("other")),
                                lease("a")),
                        whole.half(AT_M, LOW).store))
                .containsExactlyInAnyOrder(retried, keyed);
    }
}
