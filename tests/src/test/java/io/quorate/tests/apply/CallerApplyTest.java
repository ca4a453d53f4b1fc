package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.access.CallerNames;
import io.quorate.statemachine.access.User;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.tests.kit.MemoryStateStores;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriterId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The answers of sessions and idempotency keys stay with their callers. The replica is opened again before each record. */
class CallerApplyTest {
    private static final Optional<String> ANN = Optional.of("ann");
    private static final Optional<String> BOB = Optional.of("bob");
    private static final LogRecord OPEN =
            LogRecord.sessionless(EntryKind.SESSION_OPEN, BatchSequencer.sessionOpenPayload(60_000));
    private static final Bytes PUT =
            KvCommand.put(Bytes.utf8("k"), Bytes.utf8("v")).encode();
    private static final LogRecord KEYED =
            LogRecord.sessionless(EntryKind.USER, PUT).keyedBy(new IdempotencyKey("a"));

    private StateStore store;

    @BeforeEach
    void openAtLevelTwelve(@TempDir Path directory) {
        store = new MemoryStateStores().open(directory, Optional.empty());
        raise(VersionSupport.OUTCOMES);
    }

    private void raise(int featureLevel) {
        apply(LogRecord.sessionless(EntryKind.VERSIONS, new LogVersions(featureLevel, 1).encode()));
    }

    /** Returns the LSN, or the reason for the rejection. */
    private Object apply(LogRecord record) {
        ReplicaStateMachine machine = new ReplicaStateMachine(
                store,
                new KvApplication(),
                SessionLimits.FEATURE_LEVEL_1,
                new LogBeginning(LogVersions.FIRST, new UUID(5, 6), false),
                EntryVerdicts.NONE,
                EntryJournal.NONE);
        EntryBatch batch = new EntryBatch(new ClusterId(new UUID(3, 4)), Generation.FIRST, 7, List.of(record));
        AppendOutcome outcome = machine.apply(1, machine.position().index() + 1, EntryBatch.decode(batch.encode()))
                .get(0);
        machine.commit();
        return outcome instanceof Committed done ? (Object) done.lsn().value() : ((Rejected) outcome).reason();
    }

    private static LogRecord in(Object session, EntryKind kind, long sequence) {
        return LogRecord.of(kind, new WriterId((Long) session), sequence, sequence - 1, PUT);
    }

    @Test
    void noOtherCallerReadsForgetsOrEndsASession() {
        raise(VersionSupport.SERVICES);
        Object session = apply(OPEN.calledBy(ANN));
        assertThat(apply(in(session, EntryKind.USER, 1).calledBy(BOB))).isEqualTo(RejectReason.SESSION_EXPIRED);
        Object first = apply(in(session, EntryKind.USER, 1).calledBy(ANN));

        for (EntryKind kind : List.of(EntryKind.USER, EntryKind.SESSION_TOUCH, EntryKind.SESSION_CLOSE)) {
            for (long sequence = 1; sequence <= 2; sequence++) {
                assertThat(apply(in(session, kind, sequence).calledBy(BOB))).isEqualTo(RejectReason.SESSION_EXPIRED);
                assertThat(apply(in(session, kind, sequence))).isEqualTo(RejectReason.SESSION_EXPIRED);
            }
        }
        assertThat(apply(in(session, EntryKind.USER, 1).calledBy(ANN)))
                .isEqualTo(first)
                .isEqualTo(4L);
    }

    @Test
    void aNodesSessionCarriesManyCallersButNoneOfThemCanUseIt() {
        raise(VersionSupport.SERVICES);
        Object session = apply(OPEN);

        assertThat(apply(in(session, EntryKind.USER, 1).forwardedFor("ann"))).isEqualTo(4L);
        assertThat(apply(in(session, EntryKind.USER, 2).forwardedFor("bob"))).isEqualTo(5L);
        assertThat(apply(in(session, EntryKind.USER, 2).calledBy(ANN))).isEqualTo(RejectReason.SESSION_EXPIRED);
    }

    @Test
    void aRepeatWorksAcrossTheUpgradeAndItsSessionThenHasAnOwner() {
        Object session = apply(OPEN);
        Object inSession = apply(in(session, EntryKind.USER, 1));
        Object keyed = apply(KEYED);
        raise(VersionSupport.SERVICES);

        assertThat(apply(in(session, EntryKind.USER, 1).calledBy(ANN)))
                .isEqualTo(inSession)
                .isEqualTo(3L);
        assertThat(apply(in(session, EntryKind.USER, 1).calledBy(BOB))).isEqualTo(RejectReason.SESSION_EXPIRED);
        assertThat(apply(KEYED.calledBy(ANN))).isEqualTo(keyed).isEqualTo(4L);
    }

    @Test
    void aKeyIsTheSameCallersDirectlyAndThroughANode() {
        raise(VersionSupport.SERVICES);

        assertThat(apply(KEYED.forwardedFor("ann"))).isEqualTo(3L);
        assertThat(apply(KEYED.calledBy(ANN))).isEqualTo(3L);
        assertThat(apply(KEYED.forwardedFor("bob"))).isEqualTo(RejectReason.IDEMPOTENCY_KEY_REUSED);
    }

    @Test
    void fromLevelFourteenEachCallerHasItsOwnKeysWhateverItsClaims() {
        raise(VersionSupport.USERS);
        User ann = User.of("login", "ann");
        List<LogRecord> records = List.of(
                KEYED,
                KEYED.calledBy(ANN),
                KEYED.forwardedFor("bob"),
                KEYED.forwardedFor(CallerNames.encode(ann.with("tenant", "acme"))),
                KEYED.forwardedFor(CallerNames.encode(User.of("partner", "ann"))));

        assertThat(records.stream().map(this::apply)).containsExactly(3L, 4L, 5L, 6L, 7L);
        assertThat(records.stream().map(this::apply)).containsExactly(3L, 4L, 5L, 6L, 7L);
        assertThat(apply(KEYED.forwardedFor(CallerNames.encode(ann)))).isEqualTo(6L);
    }

    @Test
    void aKeyFromBelowLevelFourteenIsStillRepeatedAndIsInNoUsersWay() {
        raise(VersionSupport.SERVICES);
        Object first = apply(KEYED.calledBy(ANN));
        raise(VersionSupport.USERS);

        assertThat(apply(KEYED.calledBy(ANN))).isEqualTo(first);
        assertThat(apply(KEYED.calledBy(BOB))).isEqualTo(RejectReason.IDEMPOTENCY_KEY_REUSED);
        assertThat(apply(KEYED.forwardedFor("login|ann"))).isEqualTo(5L);
    }

    @Test
    void theFormatsStayAsTheyWereWritten() {
        raise(VersionSupport.SERVICES);
        LogRecord record =
                LogRecord.sessionless(EntryKind.USER, Bytes.utf8("x")).keyedBy(new IdempotencyKey("a"));
        apply(OPEN.calledBy(ANN));
        apply(record.calledBy(ANN));

        assertThat(List.of(
                        hex(record.calledBy(ANN).encoded()),
                        hex(record.forwardedFor("ann").encoded()),
                        row(Keyspace.SESSIONS, Bytes.EMPTY),
                        row(Keyspace.SYSTEM, Bytes.utf8("answers1/s")).substring(0, 98)))
                .containsExactly(
                        "000000361391079e0100000c0000000000000000000000000000000000000000ca978112ca1bbdcafac231b39a23dc4d0003616e6e78",
                        "000000361cac7ff70100001c0000000000000000000000000000000000000000ca978112ca1bbdcafac231b39a23dc4d0003616e6e78",
                        "51534553020000030000000000000003000000000000ea600000000000000007000000000000000000000000616e6edd2a3df5",
                        "00000000000000070000000000000004ca978112ca1bbdcafac231b39a23dc4da510946431bf99de81c9267a6e9db1dc0d");
        assertThat(record.calledBy(ANN).calledBy(Optional.empty())).isEqualTo(record);
        assertThat(record.calledBy(Optional.empty())).isSameAs(record);
    }

    @Test
    void aCallersKeyKeepsItsStoredDigest() {
        raise(VersionSupport.USERS);
        apply(KEYED.forwardedFor("login|ann\0tenant\0acme"));
        List<String> keys = new ArrayList<>();
        store.view(Keyspace.SYSTEM).scanPrefix(Bytes.EMPTY, (key, _) -> keys.add(hex(key)));

        assertThat(keys).anyMatch(key -> key.endsWith("e349b4109ee4ae00002205077207e561"));
    }

    private String row(Keyspace keyspace, Bytes prefix) {
        StringBuilder rows = new StringBuilder();
        store.view(keyspace)
                .scanPrefix(prefix, (key, value) -> !rows.append(hex(value)).isEmpty());
        return rows.toString();
    }

    private static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.toArray());
    }
}
