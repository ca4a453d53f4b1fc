package io.quorate.tests.deploys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.apply.Confirmations;
import io.quorate.statemachine.store.apply.OutcomeFile;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.outcome.BatchOutcome;
import io.quorate.statemachine.store.replica.outcome.OutcomeCheck;
import io.quorate.statemachine.store.replica.outcome.OutcomeDiffersException;
import io.quorate.statemachine.store.replica.outcome.OutcomeDiffersException.Source;
import io.quorate.tests.kit.MemoryStateStores;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.OutcomeDigest;
import io.quorate.wal.ship.ShippedEntries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks what the digest of outcomes covers, and whose outcome counts. A command is a script of changes, which a build may rewrite. */
class OutcomeRulesTest {
    private static final UUID GROUP = new UUID(1, 2);
    private static final UnaryOperator<String> UNCHANGED = UnaryOperator.identity();
    private static final UnaryOperator<String> STRICT = script -> script.contains("wine") ? "refuse:no" : script;

    @TempDir
    private Path directory;

    private final List<EntryBatch> log = new ArrayList<>();
    private int level = VersionSupport.OUTCOMES;

    private record Scripted(UnaryOperator<String> build) implements Application {
        @Override
        public String name() {
            return "scripted";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            ApplyResult result = ApplyResult.OK;
            for (String step : build.apply(entry.payload().utf8()).split(" ")) {
                String[] words = step.split(":");
                Bytes key = Bytes.utf8(words[1]);
                switch (words[0]) {
                    case "put" -> state.put(key, Bytes.utf8(words[2]));
                    case "delete" -> state.delete(key);
                    case "range" -> state.deleteRange(key, Optional.of(Bytes.utf8(words[2])));
                    case "timer" -> state.timers().schedule(key, Long.parseLong(words[2]), key);
                    case "cancel" -> state.timers().cancel(key);
                    case "fill" ->
                        IntStream.range(0, Integer.parseInt(words[2]))
                                .forEach(i -> state.put(Bytes.utf8(words[1] + i), key));
                    case "keep" -> state.keepChanges();
                    case "undo" -> state.undoChanges();
                    case "refuse" -> result = ApplyResult.refusal(words[1]);
                    default -> result = ApplyResult.of(key);
                }
            }
            return result;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return query;
        }
    }

    private final class Replica {
        private final StateStore store =
                new MemoryStateStores().open(directory.resolve(UUID.randomUUID().toString()), Optional.empty());
        private final OutcomeCheck check;
        private final UnaryOperator<String> build;
        private ReplicaStateMachine machine;
        private long epoch = 1;

        Replica(UnaryOperator<String> build) {
            this(build, new OutcomeCheck());
        }

        Replica(UnaryOperator<String> build, OutcomeCheck check) {
            this.build = build;
            this.check = check;
            open();
        }

        void open() {
            LogBeginning beginning = new LogBeginning(new LogVersions(level, 1), GROUP, false);
            machine = new ReplicaStateMachine(
                    store,
                    new Scripted(build),
                    SessionLimits.FEATURE_LEVEL_1,
                    beginning,
                    EntryVerdicts.NONE,
                    EntryJournal.NONE);
            machine.keepChain();
            machine.checkWith(check);
        }

        /** Logs and answers each script in a batch of its own. */
        Replica leads(boolean withHeaders, String... scripts) {
            for (String script : scripts) {
                List<LogRecord> records = List.of(LogRecord.sessionless(EntryKind.USER, Bytes.utf8(script)));
                log.add(EntryBatch.decode(new EntryBatch(
                                new ClusterId(GROUP),
                                Generation.FIRST,
                                0,
                                records,
                                check.header().filter(any -> withHeaders))
                        .encode()));
                applyNext(true);
            }
            return this;
        }

        Replica follows() {
            while (machine.position().index() + 1 < log.size()) {
                applyNext(false);
            }
            return this;
        }

        private void applyNext(boolean answers) {
            int index = (int) machine.position().index() + 1;
            machine.apply(epoch, index, log.get(index));
            machine.commit();
            check.publish(machine.lastCallLsn(), answers);
        }

        BatchOutcome confirmed() {
            return check.newestConfirmed(false).orElseThrow();
        }
    }

    private static OutcomeCheck journaled(Path file) {
        return new OutcomeCheck(new OutcomeFile(file));
    }

    private static OutcomeDiffersException difference(Runnable action) {
        return catchThrowableOfType(OutcomeDiffersException.class, action::run);
    }

    @ParameterizedTest
    @CsvSource({
        "put:a:1 put:b:2, put:b:2 put:a:1, true",
        "put:a:1, put:a:0 delete:a put:a:1, true",
        "fill:k:500 put:a:1, put:a:1 fill:k:300 fill:k:500, true",
        "put:a:1 answer:short, put:a:1 answer:longer, true",
        "refuse:no, put:a:1 timer:t:5 refuse:never, true",
        "range:x:y, delete:x0 delete:x1, true",
        "timer:t:5 put:a:1, put:a:1 timer:t:5 cancel:unknown, true",
        "answer:ok, refuse:no, false",
        "put:a:1, put:a:2, false",
        "put:a:1, put:b:1, false",
        "put:a:1 put:b:2, put:a:2 put:b:1, false",
        "put:a:1 put:a:2, put:a:2 put:a:1, false",
        "delete:x0, answer:ok, false",
        "range:z:zz, range:z:z998, false",
        "timer:t:5, timer:t:6, false",
        "timer:t:5 timer:u:6, timer:u:6 timer:t:5, false",
        "cancel:old, answer:ok, false"
    })
    void onlyWhatAnEntryDidToTheStateCounts(String first, String edited, boolean isSame) {
        new Replica(UNCHANGED).leads(true, "fill:x:2 fill:z:2000 timer:old:1", first, "answer:next");
        Replica follower = new Replica(script -> script.equals(first) ? edited : script);

        assertThat(Optional.ofNullable(difference(follower::follows))
                        .map(found -> List.of(found.firstLsn(), found.lastLsn())))
                .isEqualTo(isSame ? Optional.empty() : Optional.of(List.of(2L, 2L)));
    }

    @ParameterizedTest
    @CsvSource({
        "13, put:a:1 keep:- undo:-, put:a:1 keep:- put:a:2 timer:t:5 cancel:old range:z:zz undo:-, true",
        "12, put:a:1 keep:- undo:-, put:a:1 keep:- put:a:2 undo:-, false",
        "13, keep:- undo:- put:a:0 put:a:1, keep:- fill:k:70000 undo:- put:a:1, true",
        "13, put:a:1 keep:- put:b:1 undo:-, put:a:2 keep:- put:b:1 undo:-, false",
        "13, keep:- put:a:1 undo:-, keep:- put:a:1, false",
        "13, put:a:1 keep:- put:a:2 keep:-, put:a:2 keep:- put:a:1 keep:-, false"
    })
    void undoneChangesCountOnlyInOldLogs(int featureLevel, String first, String edited, boolean isSame) {
        level = featureLevel;
        onlyWhatAnEntryDidToTheStateCounts(first, edited, isSame);
    }

    @Test
    void anUnwritableJournalIsReportedUntilItHasTheNewestOutcome() throws IOException {
        Path file = directory.resolve("absent").resolve("journal");
        Replica leader = new Replica(UNCHANGED, journaled(file)).leads(false, "put:wine:1", "put:a:1");
        assertThat(leader.check.journalFailure()).get().asString().contains("cannot write " + file);

        Files.createDirectory(file.getParent());

        assertThat(leader.check.journalFailure()).isEmpty();
        assertThat(difference(new Replica(STRICT, journaled(file))::follows)).isNotNull();
    }

    /** Replicas of different releases compare these bytes. */
    @Test
    void theFormatsArePinned() throws IOException {
        Path file = directory.resolve("journal");
        Replica leader = new Replica(UNCHANGED, journaled(file))
                .leads(
                        true,
                        "fill:z:2000 put:a-long-key-of-some-words:1 timer:t:5",
                        "range:z:zz delete:a cancel:t",
                        "refuse:no");
        HexFormat hex = HexFormat.of();

        assertThat(hex.formatHex(leader.store
                        .view(Keyspace.SYSTEM)
                        .get(Bytes.utf8("digest1"))
                        .orElseThrow()
                        .toArray()))
                .isEqualTo("00060000b0c6ed456374");
        assertThat(hex.formatHex(log.get(2).encode().toArray(), 4, 64))
                .isEqualTo(
                        "010100400000000000000001000000000000000200000000000000010000000000000000000000010000002900000001000030729c8f24fc7b51d350");
        assertThat(hex.formatHex(Files.readAllBytes(file), 204, 252))
                .isEqualTo(
                        "17cf7be8000000000000000034c044d6d2a8b0d10000000000000000000000000000000100008f1b6c255f827a91b8b9");
    }

    @Test
    void aReplayStopsBeforeTheStoreHasTheDifferenceAndKeepsTheRecordForTheRightBuild() throws IOException {
        Path file = directory.resolve("journal");
        new Replica(UNCHANGED, journaled(file)).leads(false, "put:tea:1", "put:wine:1", "put:tea:2");
        Files.write(file, new byte[100], StandardOpenOption.APPEND);

        Replica edited = new Replica(STRICT, journaled(file));
        OutcomeDiffersException found = difference(edited::follows);
        assertThat(found.source()).isEqualTo(Source.EARLIER_RUN);
        assertThat(found).hasMessageContaining("entry 2 ");
        assertThat(edited.store.position().lsn().value()).isEqualTo(1);
        assertThat(new Replica(UNCHANGED, journaled(file)).follows().check.isUnconfirmed())
                .isFalse();
    }

    /** This is the planted bug of the test above: without a record, the stricter build drops the wine and goes on. */
    @Test
    void withoutARecordAReplayIsNotChecked() {
        new Replica(UNCHANGED).leads(false, "put:tea:1", "put:wine:1");
        assertThat(new Replica(STRICT).follows().store.view(Keyspace.USER).get(Bytes.utf8("wine")))
                .isEmpty();
    }

    @Test
    void aFollowerRecordsNoOutcomeThatTheLeaderHasNotConfirmed() {
        Path file = directory.resolve("journal");
        Replica leader = new Replica(UNCHANGED).leads(true, "put:tea:1", "put:wine:1");
        Replica follower = new Replica(STRICT, journaled(file)).follows();
        assertThat(follower.confirmed().index()).isZero();

        leader.leads(true, "put:tea:2");
        assertThat(difference(follower::follows).isDisputed()).isFalse();
        assertThat(Confirmations.await(follower.check, 2, Duration.ZERO)).isFalse();
        assertThat(new Replica(UNCHANGED, journaled(file)).follows().confirmed().index())
                .isEqualTo(1);
    }

    @Test
    void aLeaderThatDiedBeforeItLoggedItsOutcomeStopsASuccessorThatHasNotAnsweredYet() {
        BatchOutcome acknowledged =
                new Replica(UNCHANGED).leads(true, "put:wine:1").confirmed();
        Replica successor = new Replica(STRICT).follows();

        assertThat(difference(() -> successor.check.heard(acknowledged, -1)).source())
                .isEqualTo(Source.MEMBER);
    }

    @Test
    void ifTheSuccessorHasGoneOnBothOutcomesAreDisputed() {
        Replica former = new Replica(UNCHANGED).leads(true, "put:wine:1");
        Replica witnessOfBoth = new Replica(UNCHANGED).follows();
        Replica successor = new Replica(STRICT).follows().leads(true, "put:tea:1");

        successor.check.heard(former.confirmed(), -1);
        assertThat(successor.check.difference()).isEmpty();
        assertThat(difference(former::follows).isDisputed()).isTrue();
        assertThat(difference(witnessOfBoth::follows).isDisputed()).isTrue();
    }

    @Test
    void withoutHeadersAReportIsComparedWhenItsBatchIsApplied() {
        BatchOutcome acknowledged = new Replica(UNCHANGED)
                .leads(false, "put:tea:1", "put:wine:1", "put:tea:2")
                .confirmed();
        Replica follower = new Replica(STRICT);
        follower.check.heard(acknowledged, 1);

        assertThat(difference(follower::follows)).hasMessageContaining("one of the entries 1 to 3");
    }

    @Test
    void chainsThatBeganAtDifferentEntriesKeepTheirDistanceAcrossARestart() {
        Path file = directory.resolve("journal");
        Replica leader = new Replica(UNCHANGED).leads(false, "put:tea:1");
        upgradedFromRelease07(UNCHANGED, file)
                .check
                .align(leader.check.settled().orElseThrow());
        Replica same = upgradedFromRelease07(UNCHANGED, file);
        Replica edited = upgradedFromRelease07(STRICT, file);

        leader.leads(false, "put:wine:1");
        assertThatThrownBy(() -> edited.follows().check.heard(leader.confirmed(), 1))
                .hasMessageContaining("entry 2 ");
        same.follows().check.heard(leader.confirmed(), 1);
        assertThat(same.check.isUnconfirmed()).isFalse();
    }

    /** Returns a replica that has opened a checkpoint of the whole log, without a digest. */
    private Replica upgradedFromRelease07(UnaryOperator<String> build, Path journal) {
        Replica replica = new Replica(build, journaled(journal)).follows();
        StateBatch without = new StateBatch();
        without.delete(Keyspace.SYSTEM, Bytes.utf8("digest1"));
        replica.store.write(without, replica.store.position());
        replica.open();
        return replica;
    }

    @Test
    void theOutcomesOfAForkedLogAccuseNoBuild() {
        Path file = directory.resolve("journal");
        BatchOutcome lost = new Replica(UNCHANGED, journaled(file))
                .leads(false, "put:tea:1", "put:tea:2")
                .confirmed();
        log.clear();
        Replica other = new Replica(UNCHANGED).leads(false, "put:tea:3", "put:tea:4");

        Replica refilled = new Replica(UNCHANGED, journaled(file)).follows();
        refilled.check.heard(lost, 1);
        refilled.check.heard(other.confirmed(), 1);
        assertThat(refilled.confirmed()).isEqualTo(other.confirmed());
    }

    @Test
    void anAcceptanceOutlastsARestartAndEndsWithTheEpoch() {
        Path file = directory.resolve("journal");
        Replica old = new Replica(UNCHANGED, journaled(file)).leads(true, "put:wine:1", "put:tea:1");
        journaled(file).accept(1);

        Replica accepted = new Replica(STRICT, journaled(file)).follows();
        accepted.check.heard(old.confirmed(), -1);
        old.leads(true, "put:tea:2");
        accepted.epoch = 2;
        assertThat(difference(accepted::follows).source()).isEqualTo(Source.LEADER);
    }

    @Test
    void theJournalKeepsWhatASlotNeedsAndForgetsTheRest() throws IOException {
        Path file = directory.resolve("journal");
        Replica leader = new Replica(UNCHANGED, journaled(file));
        IntStream.range(0, 4000).forEach(i -> leader.leads(true, "put:a:" + i));
        List<OutcomeDigest> forSlot = leader.check.between(3001, 3003);

        leader.check.keepFrom(3999, 3001);
        assertThat(Files.size(file)).isEqualTo(208 + 1000 * 44);
        assertThat(leader.check.between(2990, 3003)).hasSize(3).isEqualTo(forSlot);
        assertThat(journaled(file).newestConfirmed(false)).contains(leader.confirmed());
    }

    @Test
    void aFormerPrimaryWithAnotherLastEntryDoesNotBlameItsBuild() {
        OutcomeDigest ofSuccessor =
                new Replica(UNCHANGED).leads(false, "put:a:1").confirmed().digest();
        log.clear();
        Replica former = new Replica(UNCHANGED).leads(false, "put:b:2");
        LogEntry repeated =
                new LogEntry(new Lsn(1), 1, 0, LogRecord.sessionless(EntryKind.USER, Bytes.utf8("put:a:1")));
        ShippedEntries greeting = new ShippedEntries(
                former.machine.standing().history(), 0, List.of(repeated), Set.of(), List.of(), List.of(ofSuccessor));
        List<LogRecord> records = List.of(
                LogRecord.sessionless(EntryKind.DEMOTE, Bytes.EMPTY),
                LogRecord.sessionless(EntryKind.SHIPPED, greeting.encode(Compression.NONE)));

        assertThat(former.machine.apply(1, 1, new EntryBatch(new ClusterId(GROUP), Generation.FIRST, 0, records)))
                .allMatch(AppendOutcome.Committed.class::isInstance);
        assertThat(former.machine.position().lsn()).isEqualTo(new Lsn(1));
    }
}
