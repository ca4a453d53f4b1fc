package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.replica.EntryJournal;
import io.quorate.statemachine.replica.EntryVerdicts;
import io.quorate.statemachine.replica.KvOwnership;
import io.quorate.statemachine.replica.LogBeginning;
import io.quorate.statemachine.replica.ReplicaStateMachine;
import io.quorate.statemachine.replica.StateCopy;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.tests.kit.MemoryStateStores;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.Route;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.FollowedLog;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.KeysCommand.Operation;
import io.quorate.wal.ship.Numbering;
import io.quorate.wal.ship.OwnedKeys;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.ship.ShippedState;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What replicas make of the keys of a split, and of the numbers of a new timeline, without a cluster. */
class KeysAndRevisionsTest {
    private static final Instant NOON = Instant.parse("2030-01-01T12:00:00Z");
    private static final ShardId LOW = new ShardId("low");
    private static final ShardId HIGH = new ShardId("high");
    private static final Route AT_M = ranges("m", LOW, HIGH);
    private static final Route RING = new HashRing(List.of(LOW, HIGH));
    private static final Bytes KEY = Bytes.utf8("k");

    @TempDir
    Path directory;

    private final class Replica {
        private final UUID group = UUID.randomUUID();
        private final StateStore store =
                new MemoryStateStores().open(directory.resolve(group.toString()), Optional.empty());
        private final LogBeginning beginning;
        private final List<LogEntry> log = new ArrayList<>();
        private ReplicaStateMachine machine;
        private long term = 1;
        private long appliedEpoch;

        Replica(int level, boolean standby) {
            beginning = new LogBeginning(new LogVersions(level, 1), group, standby);
            restart();
        }

        Replica restart() {
            machine = new ReplicaStateMachine(
                    store,
                    new KvApplication(),
                    SessionLimits.FEATURE_LEVEL_1,
                    beginning,
                    EntryVerdicts.NONE,
                    EntryJournal.NONE);
            machine.reportTo((entry, result) -> appliedEpoch = entry.epoch());
            return this;
        }

        Lsn last() {
            return machine.position().lsn();
        }

        AppendOutcome commit(LogRecord record) {
            Lsn next = last().next();
            EntryBatch batch = new EntryBatch(new ClusterId(group), Generation.FIRST, 1, List.of(record));
            AppendOutcome outcome =
                    machine.apply(term, store.position().index() + 1, batch).get(0);
            machine.commit();
            if (record.kind().takesLsn() && last().equals(next)) {
                log.add(new LogEntry(next, machine.numbering().epochOf(next, term), 1, record));
            }
            return outcome;
        }

        AppendOutcome commit(KvCommand command) {
            return commit(LogRecord.sessionless(EntryKind.USER, command.encode()));
        }

        AppendOutcome change(Operation operation) {
            return commit(KeysCommand.of(operation).record());
        }

        /** Returns the version of a new value of the key. */
        long write() {
            commit(KvCommand.put(KEY, KEY));
            return get(KEY).orElseThrow().version();
        }

        boolean matches(long version) {
            return ((Committed) commit(
                            KvCommand.transaction().ifVersionIs(KEY, version).build()))
                    .result()
                    .value()
                    .isEmpty();
        }

        KvResult ask(KvQuery query) {
            return KvResult.decode(new KvApplication()
                    .query(query.encode(), KvOwnership.view(machine.ownedKeys(), store.view(Keyspace.USER))));
        }

        Optional<KvEntry> get(Bytes key) {
            return ((KvResult.Found) ask(KvQuery.get(key))).entry();
        }

        List<String> scan(KvQuery.Range range) {
            KvResult.Page page = (KvResult.Page) ask(range.withLimit(2));
            List<String> keys = new ArrayList<>();
            page.entries().forEach(entry -> keys.add(entry.key().utf8()));
            page.next().ifPresent(next -> keys.addAll(scan(range.continueAt(next))));
            return keys;
        }

        List<String> rows() {
            List<String> keys = new ArrayList<>();
            store.view(Keyspace.USER).scan(Bytes.EMPTY, Optional.empty(), (key, row) -> keys.add(key.utf8()));
            return keys;
        }

        /** Returns a standby with a copy of the state, which is also what a restore begins with. */
        Replica copy() {
            Replica copy = new Replica(1, true);
            try (StateSnapshot state = store.snapshot()) {
                StateCopy.cut(
                        state,
                        new ShippedState.Copy(7, machine.standing().history(), last(), 1, 0),
                        1 << 16,
                        part -> copy.commit(LogRecord.sessionless(EntryKind.STATE, part.encode(Compression.NONE)))
                                instanceof Committed);
            }
            return copy;
        }

        void shipTo(Replica standby) {
            Lsn first = standby.last().next();
            List<LogEntry> entries = log.stream()
                    .filter(entry -> entry.lsn().compareTo(first) >= 0)
                    .toList();
            ShippedEntries shipped = new ShippedEntries(
                    machine.standing().history(),
                    0,
                    entries,
                    Set.of(),
                    machine.numbering().within(first, last()));
            assertThat(standby.commit(LogRecord.sessionless(EntryKind.SHIPPED, shipped.encode(Compression.LZ4))))
                    .isInstanceOf(Committed.class);
        }

        Replica promoted(Instant now) {
            commit(Inheritance.NOTHING.stamped(Numbering.Stamp.at(now, true)).promotion(group, true));
            return this;
        }

        Replica half(Route division, ShardId name) {
            Replica half = copy();
            half.commit(inheritance(division, name).promotion(half.group));
            return half;
        }
    }

    private static Inheritance inheritance(Route division, ShardId name) {
        return new Inheritance(
                List.of(),
                Optional.empty(),
                Optional.of(new OwnedKeys.Rule(name, List.of(division))),
                Optional.of(Numbering.Stamp.at(NOON, false)));
    }

    private static Route ranges(String boundary, ShardId first, ShardId second) {
        return new KeyRanges(
                List.of(new KeyRanges.Range("", boundary, first), new KeyRanges.Range(boundary, "", second)));
    }

    private Replica primary(String... keys) {
        Replica replica = new Replica(VersionSupport.OWNERSHIP, false);
        List.of(keys).forEach(key -> replica.commit(put(key)));
        return replica;
    }

    private static KvCommand put(String key) {
        return KvCommand.put(Bytes.utf8(key), KEY);
    }

    private static void assertRefused(AppendOutcome outcome, ShardId owner) {
        assertThat(outcome).isInstanceOfSatisfying(Rejected.class, rejected -> {
            assertThat(rejected.reason()).isEqualTo(RejectReason.WRONG_SHARD);
            assertThat(rejected.owner()).contains(owner);
        });
    }

    private static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.toArray());
    }

    @Test
    void aHalfRefusesTheOtherHalfsKeysAlsoAfterARestoreAndARecovery() {
        Replica low = primary("a", "z").half(AT_M, LOW);
        Replica recovered = low.copy().promoted(NOON.plusSeconds(1));
        recovered.machine.continueIn(UUID.randomUUID(), 1, 99, Optional.of(NOON.plusSeconds(2)));
        Bytes foreign = Bytes.utf8("z");
        for (Replica half : List.of(low, recovered.restart())) {
            Lsn before = half.last();
            assertRefused(half.commit(put("m")), HIGH);
            assertRefused(half.commit(KvCommand.delete(foreign)), HIGH);
            assertRefused(
                    half.commit(KvCommand.transaction()
                            .put(KEY, KEY)
                            .delete(foreign)
                            .build()),
                    HIGH);
            assertRefused(
                    half.commit(KvCommand.transaction()
                            .ifPresent(foreign)
                            .put(KEY, KEY)
                            .build()),
                    HIGH);
            assertThat(half.last()).isEqualTo(before);
            assertThatThrownBy(() -> half.get(foreign))
                    .isInstanceOfSatisfying(ReadUnavailableException.class, e -> assertThat(e.owner())
                            .contains(HIGH));
            assertThat(half.commit(put("l"))).isInstanceOf(Committed.class);
            assertThat(half.scan(KvQuery.prefix(Bytes.EMPTY))).containsExactly("a", "l");
        }
    }

    @Test
    void aRepeatFromBeforeTheSplitKeepsItsAnswerAndAMirrorKeepsItsPosition() {
        Replica whole = primary(".quorate/subscriptions/m", "a");
        LogRecord once =
                LogRecord.sessionless(EntryKind.USER, put("b").encode()).keyedBy(new IdempotencyKey("once"));
        AppendOutcome first = whole.commit(once);
        Replica high = whole.half(AT_M, HIGH);
        high.change(Operation.DROP);
        assertThat(high.commit(once)).isEqualTo(first);
        assertThat(high.rows()).containsExactly(".quorate/subscriptions/m");
        assertThat(high.commit(put(".quorate/subscriptions/m"))).isInstanceOf(Committed.class);
    }

    @Test
    void afterTwoSplitsEachKeyIsInExactlyOneShard() {
        String[] keys = IntStream.range(0, 78)
                .mapToObj(i -> (char) ('a' + i % 26) + "" + i)
                .toArray(String[]::new);
        ShardId first = new ShardId("first");
        ShardId second = new ShardId("second");
        for (List<Route> divisions : List.of(
                List.of(AT_M, ranges("f", first, second)),
                List.<Route>of(RING, new HashRing(List.of(first, second, first, first))))) {
            Replica whole = primary(keys);
            Replica low = whole.half(divisions.get(0), LOW);
            List<String> shown = new ArrayList<>();
            for (Replica part : List.of(
                    whole.half(divisions.get(0), HIGH),
                    low.half(divisions.get(1), first),
                    low.half(divisions.get(1), second))) {
                List<String> own = part.scan(KvQuery.prefix(Bytes.EMPTY));
                assertThat(part.scan(KvQuery.range(Bytes.utf8("e"), Bytes.utf8("p"))))
                        .isEqualTo(own.stream()
                                .filter(key -> key.matches("[e-o].*"))
                                .toList());
                part.change(Operation.DROP);
                assertThat(part.rows()).isNotEmpty().isEqualTo(own);
                shown.addAll(own);
            }
            assertThat(shown).containsExactlyInAnyOrder(keys);
        }
    }

    @Test
    void keysAreDroppedOnlyOnRequestInBoundedStepsAndEquallyOnAStandby() {
        Replica whole = primary("a");
        KvCommand.TransactionBuilder many = KvCommand.transaction();
        IntStream.range(0, 2500).forEach(i -> many.put(Bytes.utf8("z" + i), KEY));
        whole.commit(many.put(Bytes.utf8("z"), KEY, Duration.ofHours(1)).build());
        Replica low = whole.half(AT_M, LOW);
        Replica standby = low.copy();
        low.change(Operation.CONTINUE);
        assertThat(low.rows()).hasSize(2502);

        low.change(Operation.DROP);
        assertThat(low.rows()).hasSize(2502 - 1023);
        low.restart().change(Operation.CONTINUE);
        assertThat(low.rows()).hasSize(2502 - 1023 - 1024);
        low.change(Operation.CONTINUE);
        low.shipTo(standby);
        for (Replica replica : List.of(low, standby)) {
            assertThat(replica.rows()).containsExactly("a");
            assertThat(replica.machine.ownedKeys().stage()).isEqualTo(OwnedKeys.Stage.DROPPED);
            assertThat(replica.machine.timers().pending()).isZero();
        }
    }

    @Test
    void aSecondSplitStopsTheDropThatItsHalvesInherit() {
        Replica whole = primary("g");
        KvCommand.TransactionBuilder many = KvCommand.transaction();
        IntStream.range(0, 1500).forEach(i -> many.put(Bytes.utf8("a" + i), KEY));
        whole.commit(many.build());
        Replica high = whole.half(ranges("b", LOW, HIGH), HIGH);
        high.change(Operation.DROP);
        Replica top = high.half(AT_M, HIGH);
        top.change(Operation.CONTINUE);
        assertThat(top.rows()).contains("g");
    }

    @Test
    void newRoutesNeverShowTheOldValuesOfAnotherShard() {
        Replica low = primary("a", "n", "z").half(AT_M, LOW);
        LogRecord wider = new KeysCommand(
                        Operation.ASSIGN, Optional.of(new OwnedKeys.Rule(LOW, List.of(AT_M, ranges("p", LOW, HIGH)))))
                .record();
        assertThat(((Committed) low.commit(wider)).result().refused()).isTrue();
        low.change(Operation.DROP);
        low.commit(wider);
        assertThat(low.get(Bytes.utf8("n"))).isEmpty();
        assertRefused(low.commit(put("z")), HIGH);
        low.change(Operation.ACCEPT_ALL);
        assertThat(low.restart().commit(put("z"))).isInstanceOf(Committed.class);
    }

    @Test
    void prefixesAndRoutesAreJudgedByAllTheirKeys() {
        OwnedKeys high = OwnedKeys.ALL.narrowedBy(new OwnedKeys.Rule(HIGH, List.of(ranges("mm", LOW, HIGH))));
        assertThat(high.otherOwnerOfPrefix(Bytes.utf8("ma"))).contains(LOW);
        assertThat(high.otherOwnerOfPrefix(Bytes.utf8("m"))).isEmpty();
        assertThat(high.otherOwnerOfPrefix(Bytes.EMPTY)).isEmpty();
        ShardId copy = new ShardId("copy");
        assertThat(high.ownsAllOf(ranges("n", LOW, copy), copy)).isTrue();
        assertThat(high.ownsAllOf(AT_M, HIGH)).isFalse();
        assertThat(high.ownsAllOf(RING, HIGH)).isFalse();
    }

    @Test
    void noVersionIsUsedAgainByTwoRestoresOfOneBackupWhateverTheClockShows() {
        for (Instant now : List.of(NOON, Instant.EPOCH, Instant.parse("2500-01-01T00:00:00Z"))) {
            Replica original = primary();
            long survivor = original.write();
            Replica first = original.copy();
            Replica second = original.copy();
            List<Long> lost = new ArrayList<>(List.of(original.write(), original.write(), original.write()));
            assertThat(lost).containsExactly(2L, 3L, 4L);
            for (Replica restored : List.of(
                    first.promoted(now), second.promoted(now.plusSeconds(1)).restart())) {
                assertThat(restored.matches(survivor)).isTrue();
                assertThat(restored.machine.numbering().lsnOf(survivor)).contains(new Lsn(1));
                assertThat(lost)
                        .allMatch(version ->
                                restored.machine.numbering().lsnOf(version).isEmpty());
                List<Long> fresh = List.of(restored.write(), restored.write());
                assertThat(fresh).doesNotContainAnyElementsOf(lost).allMatch(version -> version < 1L << 53);
                assertThat(restored.matches(fresh.get(1))).isTrue();
                lost.addAll(fresh);
            }
        }
    }

    @Test
    void aStandbyThatFollowsAcrossARecoveryGivesTheSameVersions() {
        Replica primary = primary("a");
        Replica standby = primary.copy();
        primary.machine.continueIn(UUID.randomUUID(), 1, 99, Optional.of(NOON));
        long version = primary.restart().write();
        primary.shipTo(standby);
        assertThat(version).isGreaterThan(2);
        assertThat(standby.restart().get(KEY).orElseThrow().version()).isEqualTo(version);
        assertThat(standby.machine.standing().epoch())
                .as("the term that fences senders")
                .isEqualTo(1);
    }

    @Test
    void aSplitKeepsTheVersionsAndEveryTimelineRaisesTheEpoch() {
        Replica whole = primary();
        whole.term = 50;
        whole.write();
        Replica low = whole.half(AT_M, LOW);
        assertThat(low.write()).isEqualTo(low.last().value());
        Replica behindTheClock = low.copy().promoted(NOON.minusSeconds(60));
        behindTheClock.write();
        Replica unstamped = behindTheClock.copy();
        unstamped.commit(LogRecord.sessionless(EntryKind.PROMOTE, FollowedLog.promotion(unstamped.group, false)));
        assertThat(unstamped.write()).isGreaterThan(behindTheClock.write());
        List<Long> epochs =
                List.of(whole.appliedEpoch, low.appliedEpoch, behindTheClock.appliedEpoch, unstamped.appliedEpoch);
        assertThat(epochs).startsWith(50L).isSorted().doesNotHaveDuplicates();
        LogRecord fenced = LogRecord.sessionless(EntryKind.USER, put("a").encode())
                .fencedBy(low.machine.standing().history().tokenOf(low.appliedEpoch));
        assertThat(low.commit(fenced)).isInstanceOf(Committed.class);
    }

    @Test
    void belowLevelTenVersionsStayLsns() {
        Replica replica = new Replica(VersionSupport.EMBEDDING, false);
        replica.write();
        replica.machine.continueIn(UUID.randomUUID(), 1, 99, Optional.of(NOON));
        Replica standby = replica.restart().copy();
        standby.commit(LogRecord.sessionless(EntryKind.PROMOTE, FollowedLog.promotion(standby.group, false)));
        assertThat(List.of(replica.write(), standby.write(), standby.appliedEpoch))
                .containsExactly(2L, 3L, 1L);
    }

    @Test
    void theRestoreOfAnOlderCopyRaisesTheLevelInTheSameEntry() {
        Replica old = new Replica(VersionSupport.EMBEDDING, false);
        old.write();
        Replica standby = old.copy();
        Replica restored = old.copy().promoted(NOON);
        assertThat(restored.last()).isEqualTo(new Lsn(2));
        long version = restored.write();
        restored.shipTo(standby);
        for (Replica replica : List.of(restored.restart(), standby.restart())) {
            assertThat(replica.machine.versions().featureLevel()).isEqualTo(VersionSupport.OWNERSHIP);
            assertThat(replica.get(KEY).orElseThrow().version())
                    .isEqualTo(version)
                    .isGreaterThan(3);
        }
    }

    @Test
    void formatsStayAsTheyWereWritten() {
        String rule = "066c6f77" + "02" + "04066c6f770868696768" + "01" + "040002";
        String clock = "0006ba20a332d000";
        Replica half = primary("a").half(RING, LOW);
        assertThat(hex(inheritance(RING, LOW).encode())).isEqualTo("020000" + "01" + rule + "01" + clock + "00");
        assertThat(hex(half.store.view(Keyspace.SYSTEM).get(Bytes.utf8("keys1")).orElseThrow()))
                .isEqualTo("010002" + rule);
        String steps = "02" + "0000000000000001" + clock + "00";
        assertThat(hex(half.store
                        .view(Keyspace.SYSTEM)
                        .get(Bytes.utf8("numbering1"))
                        .orElseThrow()))
                .isEqualTo("01" + steps);
        assertThat(hex(new ShippedEntries(
                                half.machine.standing().history(),
                                0,
                                List.of(),
                                Set.of(),
                                half.machine.numbering().steps())
                        .encode(Compression.NONE)))
                .startsWith("02")
                .endsWith("0000" + steps);
        assertThat(hex(new KeysCommand(Operation.ASSIGN, Optional.of(new OwnedKeys.Rule(LOW, List.of(AT_M)))).encode()))
                .isEqualTo(
                        "010201" + "066c6f77" + "02" + "04066c6f770868696768" + "00" + "04" + "00026d00" + "026d0002");
    }
}
