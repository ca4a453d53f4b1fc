package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.statemachine.store.replica.StoreEntryApplier;
import io.quorate.statemachine.store.replica.StoredTimers;
import io.quorate.tests.kit.MemoryStateStores;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriterId;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.FollowedLog;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.KeyShare;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.ship.ShippedState;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What replicas make of timers, fences and idempotency keys, without a cluster. */
class TimersAndFencesTest {
    private static final UUID GROUP = new UUID(1, 2);
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Duration TTL = Duration.ofMillis(255);

    @TempDir
    Path directory;

    private final class Replica {
        private final StateStore store =
                new MemoryStateStores().open(directory.resolve(UUID.randomUUID().toString()), Optional.empty());
        private final Application application;
        private final LogBeginning beginning;
        private final List<LogEntry> entries = new ArrayList<>();
        private ReplicaStateMachine machine;
        private long epoch = 1;
        private long now = 1;

        Replica(Application application, int level, boolean standby) {
            this.application = application;
            this.beginning = new LogBeginning(new LogVersions(level, 1), GROUP, standby);
            restart();
        }

        void restart() {
            machine = new ReplicaStateMachine(
                    store,
                    application,
                    SessionLimits.FEATURE_LEVEL_1,
                    beginning,
                    EntryVerdicts.NONE,
                    EntryJournal.NONE);
            machine.reportTo((entry, result) -> entries.add(entry));
        }

        List<AppendOutcome> commit(List<LogRecord> records) {
            List<AppendOutcome> outcomes = machine.apply(
                    epoch,
                    store.position().index() + 1,
                    new EntryBatch(new ClusterId(GROUP), Generation.FIRST, now, records));
            machine.commit();
            return outcomes;
        }

        AppendOutcome commit(LogRecord record) {
            return commit(List.of(record)).get(0);
        }

        AppendOutcome commit(KvCommand command) {
            return commit(user(command.encode()));
        }

        List<LogRecord> dueAt(long millis) {
            return StoredTimers.due(store.view(Keyspace.SYSTEM), millis, SliceLimits.DEFAULT, timer -> true);
        }

        boolean hasKey() {
            return store.view(Keyspace.USER).get(KEY).isPresent();
        }
    }

    /** Each command replaces one timer by a later one, whose command "no" is refused. */
    private static final class Rescheduling implements Application {
        @Override
        public String name() {
            return "rescheduling";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            state.put(KEY, KEY);
            state.timers().schedule(KEY, entry.timestampMillis() + 10, Bytes.utf8("no"));
            return entry.payload().utf8().equals("no") ? ApplyResult.refusal("no") : ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return query;
        }
    }

    private Replica kv() {
        return new Replica(new KvApplication(), VersionSupport.EMBEDDING, false);
    }

    private static LogRecord user(Bytes command) {
        return LogRecord.sessionless(EntryKind.USER, command);
    }

    private static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.toArray());
    }

    private static List<String> timerRows(StateStore store) {
        List<String> rows = new ArrayList<>();
        store.view(Keyspace.SYSTEM)
                .scan(
                        Bytes.utf8("timers"),
                        Optional.of(Bytes.utf8("timert")),
                        (key, value) -> rows.add(hex(key) + "=" + hex(value)));
        return rows;
    }

    @Test
    void formatsStayAsTheyWereWritten() {
        Replica replica = new Replica(new Rescheduling(), VersionSupport.EMBEDDING, false);
        replica.commit(user(KEY));
        String timer = "000000000000000b0000000000000001";
        assertThat(timerRows(replica.store))
                .containsExactly(
                        "74696d65727331=00000000000000010000000000000001",
                        "74696d657273312f64" + timer + "=000000016b6e6f",
                        "74696d657273312f696b=" + timer);
        assertThat(hex(replica.dueAt(11).get(0).encoded())).matches("00000032.{8}010000020{40}" + timer + "6e6f");

        FencingToken token = new FencingToken(GROUP, 3, 4);
        LogRecord fenced = LogRecord.decode(user(KEY).fencedBy(token).encoded(), 0);
        assertThat(hex(fenced.encoded()))
                .matches("0000003d.{8}010000010{40}" + "00000000000000010000000000000002"
                        + "0000000300000000000000046b");
        assertThat(fenced.fence()).contains(token);
        assertThat(fenced.payload()).isEqualTo(KEY);

        assertThat(hex(KvCommand.put(KEY, KEY, TTL).encode())).isEqualTo("010400016b00000000000000ff6b");
        KvCommand transaction = KvCommand.transaction().put(KEY, KEY, TTL).build();
        assertThat(hex(transaction.encode())).isEqualTo("0103000000010400016b00000000000000ff000000016b");
        assertThat(KvCommand.decodeWithTtl(transaction.encode())).isEqualTo(transaction);
        assertThatThrownBy(() -> KvCommand.put(KEY, KEY, Duration.ZERO)).hasMessageContaining("time to live");
    }

    @Test
    void aTimerFiresOnceAndNeitherEarlyNorAfterItsReplacement() {
        Replica replica = kv();
        replica.commit(KvCommand.put(KEY, KEY, TTL));
        LogRecord replaced = replica.dueAt(256).get(0);
        replica.commit(KvCommand.put(KEY, KEY, TTL));
        replica.restart();
        assertThat(replica.machine.timers()).isEqualTo(new StoredTimers.Summary(1, 256, 0));
        assertThat(replica.dueAt(255)).isEmpty();
        LogRecord fire = replica.dueAt(256).get(0);
        assertThat(replica.commit(fire)).isInstanceOf(Rejected.class);

        replica.now = 256;
        assertThat(replica.commit(List.of(replaced, fire, fire)))
                .map(Committed.class::isInstance)
                .containsExactly(false, true, false);
        replica.restart();
        assertThat(replica.commit(fire)).isInstanceOf(Rejected.class);
        assertThat(replica.hasKey()).isFalse();
        assertThat(replica.machine.timers()).isEqualTo(StoredTimers.Summary.NONE);
    }

    @Test
    void aKeyThatIsWrittenAgainWithoutATimeToLiveStays() {
        Replica replica = kv();
        replica.commit(KvCommand.transaction().put(KEY, KEY, TTL).put(KEY, KEY).build());
        assertThat(replica.dueAt(999)).isEmpty();
        replica.commit(KvCommand.put(KEY, KEY, TTL));
        replica.commit(KvCommand.put(KEY, KEY));
        replica.now = 999;
        replica.commit(replica.dueAt(999));
        assertThat(replica.hasKey()).isTrue();
    }

    @Test
    void theExpiryOfTheLongestKeyFitsIntoATimer() {
        Replica replica = kv();
        replica.commit(KvCommand.put(Bytes.wrap(new byte[0xffff]), Bytes.wrap(new byte[300 << 10]), TTL));
        assertThat(replica.dueAt(999)).hasSize(1);
    }

    @Test
    void aRefusalUndoesItsTimersButARefusedTimerDoesNotFireAgain() {
        Replica replica = new Replica(new Rescheduling(), VersionSupport.EMBEDDING, false);
        replica.commit(user(KEY));
        List<String> before = timerRows(replica.store);
        replica.now = 11;
        replica.commit(user(Bytes.utf8("no")));
        assertThat(timerRows(replica.store)).isEqualTo(before);
        replica.commit(replica.dueAt(11));
        assertThat(replica.dueAt(999)).isEmpty();
    }

    @Test
    void belowLevelNineTimersAreRefusedAndKvAnswersAsEarlierBuildsDo() {
        Replica own = new Replica(new Rescheduling(), VersionSupport.FAILOVER, false);
        assertThat(((Committed) own.commit(user(KEY))).result().value().utf8()).contains("feature level 9");
        assertThat(own.hasKey()).isFalse();
        Replica kv = new Replica(new KvApplication(), VersionSupport.FAILOVER, false);
        assertThat(((Committed) kv.commit(KvCommand.put(KEY, KEY, TTL))).result())
                .isEqualTo(ApplyResult.refusal("key-value command of unknown kind 4 at byte 1"));
        assertThat(timerRows(kv.store)).isEmpty();
        assertThatThrownBy(() -> KvCommand.decode(KvCommand.put(KEY, KEY, TTL).encode()))
                .as("in another application's apply")
                .hasMessage("key-value command of unknown kind 4 at byte 1");
        assertThatThrownBy(() -> KvCommand.decode(
                        KvCommand.transaction().put(KEY, KEY, TTL).build().encode()))
                .hasMessageContaining("unknown kind 4");
    }

    @Test
    void aStandbyTakesTimersFromTheStateAndTheLogButFiresNone() {
        Replica primary = kv();
        Replica standby = new Replica(new KvApplication(), VersionSupport.EMBEDDING, true);
        LogHistory history = LogHistory.of(GROUP);
        primary.commit(KvCommand.put(KEY, KEY, TTL));
        try (StateSnapshot state = primary.store.snapshot()) {
            StateCopy.cut(
                    state,
                    new ShippedState.Copy(7, history, new Lsn(1), 1, 0),
                    24,
                    part -> standby.commit(LogRecord.sessionless(EntryKind.STATE, part.encode(Compression.LZ4)))
                            instanceof Committed);
        }
        standby.now = 999;
        assertThat(standby.commit(standby.dueAt(999).get(0))).isInstanceOf(Rejected.class);

        primary.now = 256;
        primary.commit(KvCommand.put(Bytes.utf8("other"), KEY, TTL));
        primary.commit(primary.dueAt(256));
        standby.commit(LogRecord.sessionless(
                EntryKind.SHIPPED, new ShippedEntries(history, 0, primary.entries).encode(Compression.LZ4)));
        assertThat(standby.hasKey()).isFalse();
        assertThat(timerRows(standby.store)).isEqualTo(timerRows(primary.store));
        assertThat(standby.machine.timers()).isEqualTo(new StoredTimers.Summary(1, 511, 0));
    }

    /** Returns the half of a split that has the keys from a boundary on, or those before it. */
    private Replica half(Replica whole, String boundary, boolean upper) {
        Replica half = new Replica(whole.application, VersionSupport.EMBEDDING, true);
        try (StateSnapshot state = whole.store.snapshot()) {
            StateCopy.cut(
                    state,
                    new ShippedState.Copy(
                            7, LogHistory.of(GROUP), whole.store.position().lsn(), 1, 0),
                    1024,
                    part -> half.commit(LogRecord.sessionless(EntryKind.STATE, part.encode(Compression.NONE)))
                            instanceof Committed);
        }
        half.commit(share(boundary, upper).promotion(GROUP));
        half.restart();
        return half;
    }

    private static Inheritance share(String boundary, boolean upper) {
        KeyRanges division = new KeyRanges(List.of(
                new KeyRanges.Range("", boundary, new ShardId("low")),
                new KeyRanges.Range(boundary, "", new ShardId("high"))));
        return new Inheritance(
                List.of(), Optional.of(new KeyShare(division, division.shards().get(upper ? 1 : 0))));
    }

    private static List<String> fireAll(Replica replica) {
        replica.entries.clear();
        replica.now = 10;
        replica.commit(replica.dueAt(10));
        assertThat(replica.machine.timers().pending()).isZero();
        return replica.entries.stream().map(entry -> entry.payload().utf8()).toList();
    }

    @Test
    void afterTwoSplitsEachTimerFiresOnlyWhereItsKeyIs() {
        Replica whole = new Replica(new Reminders(), VersionSupport.EMBEDDING, false);
        List.of("a", "g", "m", "a-for-z", "z-for-a").forEach(id -> whole.commit(user(Bytes.utf8(id))));
        Replica low = half(whole, "m", false);
        Replica high = half(whole, "m", true);
        high.commit(user(Bytes.utf8("later-b")));
        high.commit(LogRecord.sessionless(
                EntryKind.SESSION_TOUCH, high.dueAt(10).get(2).timer().orElseThrow()));

        assertThat(fireAll(half(low, "f", false))).containsExactly("a", "z-for-a");
        assertThat(fireAll(half(low, "f", true))).containsExactly("g");
        assertThat(fireAll(high)).containsExactly("m", "a-for-z", "later-b");
    }

    @Test
    void aStandbyOrAnArchiveReplaysTheDivisionOfTimers() {
        Replica whole = new Replica(new Reminders(), VersionSupport.EMBEDDING, false);
        whole.commit(user(Bytes.utf8("za")));
        LogEntry promotion = new LogEntry(new Lsn(2), 1, 1, share("m", true).promotion(GROUP));
        Replica standby = new Replica(new Reminders(), VersionSupport.EMBEDDING, true);
        List<LogEntry> log = List.of(whole.entries.get(0), promotion);
        standby.commit(LogRecord.sessionless(
                EntryKind.SHIPPED, new ShippedEntries(LogHistory.of(GROUP), 0, log).encode(Compression.NONE)));
        new StoreEntryApplier(whole.store, whole.application, SessionLimits.FEATURE_LEVEL_1, LogVersions.FIRST)
                .apply(List.of(promotion));

        String share = "0004" + "00026d00" + "026d0001";
        assertThat(hex(share("m", true).encode())).isEqualTo("010001" + share);
        assertThat(timerRows(standby.store))
                .isEqualTo(timerRows(whole.store))
                .contains(
                        "74696d657273312f697a61=000000000000000a00000000000000010000000161",
                        "74696d657273312f73=0200000000000000020000000000000001" + share);
    }

    @Test
    void aFenceRejectsLaterEpochsButARetryKeepsItsAnswer() {
        Replica replica = kv();
        FencingToken token = new FencingToken(GROUP, 1, 1);
        replica.commit(LogRecord.sessionless(EntryKind.SESSION_OPEN, BatchSequencer.sessionOpenPayload(60_000)));
        LogRecord put = LogRecord.of(
                        EntryKind.USER,
                        new WriterId(1),
                        1,
                        0,
                        KvCommand.put(KEY, KEY).encode())
                .fencedBy(token);
        AppendOutcome answer = replica.commit(put);
        replica.epoch = 2;
        assertThat(replica.commit(put)).isInstanceOf(Committed.class).isEqualTo(answer);
        assertStale(replica, token);
    }

    @Test
    void aRecoveryKeepsTimersAndEndsTokensEvenIfTheEpochRepeats() {
        Replica replica = kv();
        replica.commit(KvCommand.put(KEY, KEY, TTL));
        assertStale(replica, new FencingToken(new UUID(9, 9), 1, 1));
        UUID next = new UUID(3, 4);
        replica.machine.continueIn(next, 1, 5, Optional.empty());
        replica.restart();
        assertStale(replica, new FencingToken(GROUP, 1, 1));
        assertThat(replica.dueAt(256)).hasSize(1);

        replica.commit(LogRecord.sessionless(EntryKind.DEMOTE, Bytes.EMPTY));
        replica.commit(LogRecord.sessionless(EntryKind.PROMOTE, FollowedLog.promotion(next, false)));
        assertStale(replica, new FencingToken(next, 2, 1));
        assertThat(replica.commit(user(KEY).fencedBy(new FencingToken(next, 3, 1))))
                .isInstanceOf(Committed.class);
    }

    private static LogRecord keyed(String key, KvCommand command) {
        return user(command.encode()).keyedBy(new IdempotencyKey(key));
    }

    @Test
    void aRepeatGetsTheFirstAnswerInTheSameBatchAndAfterARecovery() {
        Replica replica = kv();
        LogRecord failing =
                keyed("a", KvCommand.transaction().ifPresent(KEY).delete(KEY).build());
        LogRecord put = keyed("b", KvCommand.put(KEY, KEY)).fencedBy(new FencingToken(GROUP, 1, 1));
        List<AppendOutcome> first = replica.commit(List.of(failing, put, failing, put));
        assertThat(first.subList(2, 4)).isEqualTo(first.subList(0, 2));

        replica.machine.continueIn(new UUID(3, 4), 1, 5, Optional.empty());
        replica.restart();

        assertThat(replica.commit(List.of(failing, put))).isEqualTo(first.subList(0, 2));
        assertThat(((Rejected) replica.commit(keyed("b", KvCommand.delete(KEY)))).reason())
                .isEqualTo(RejectReason.IDEMPOTENCY_KEY_REUSED);
        assertThat(replica.entries).hasSize(2);
        assertThat(replica.hasKey()).isTrue();
    }

    @Test
    void aPromotedStandbyKnowsTheKeysOfTheCopiedStateAndOfTheLog() {
        Replica primary = kv();
        Replica standby = new Replica(new KvApplication(), VersionSupport.EMBEDDING, true);
        LogHistory history = LogHistory.of(GROUP);
        List<LogRecord> records = List.of(keyed("a", KvCommand.put(KEY, KEY)), keyed("b", KvCommand.delete(KEY)));
        primary.commit(records.get(0));
        try (StateSnapshot state = primary.store.snapshot()) {
            StateCopy.cut(
                    state,
                    new ShippedState.Copy(7, history, new Lsn(1), 1, 0),
                    24,
                    part -> standby.commit(LogRecord.sessionless(EntryKind.STATE, part.encode(Compression.LZ4)))
                            instanceof Committed);
        }
        List<AppendOutcome> first = primary.commit(records);
        standby.commit(LogRecord.sessionless(
                EntryKind.SHIPPED, new ShippedEntries(history, 0, primary.entries).encode(Compression.LZ4)));
        standby.commit(LogRecord.sessionless(EntryKind.PROMOTE, FollowedLog.promotion(new UUID(3, 4), false)));

        assertThat(standby.commit(records)).isEqualTo(first);
    }

    @Test
    void oneBatchRepeatsOnlyAMebibyteOfResults() {
        Replica replica = kv();
        replica.commit(KvCommand.put(KEY, Bytes.wrap(new byte[600 << 10])));
        LogRecord failing = keyed("a", KvCommand.transaction().ifAbsent(KEY).build());
        AppendOutcome first = replica.commit(failing);

        List<AppendOutcome> repeats = replica.commit(List.of(failing, failing, failing));

        assertThat(repeats).startsWith(first, first);
        assertThat(((Rejected) repeats.get(2)).reason()).isEqualTo(RejectReason.SESSION_FULL);
        assertThat(replica.commit(failing)).isEqualTo(first);
    }

    private static void assertStale(Replica replica, FencingToken token) {
        assertThat(replica.commit(user(KvCommand.delete(KEY).encode()).fencedBy(token)))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(RejectReason.STALE_EPOCH));
        assertThat(replica.hasKey()).isTrue();
    }

    @Test
    void aPlainPutReadsNothingHoweverManyTimersAndKeysThereAre() {
        Replica replica = kv();
        replica.commit(IntStream.range(0, 1000)
                .mapToObj(key -> keyed("i" + key, KvCommand.put(Bytes.utf8("k" + key), KEY, TTL)))
                .toList());
        List<String> reads = new ArrayList<>();
        replica.machine = new ReplicaStateMachine(
                recordingReads(StateStore.class, replica.store, reads),
                replica.application,
                SessionLimits.FEATURE_LEVEL_1,
                LogBeginning.of(LogVersions.FIRST),
                EntryVerdicts.NONE,
                EntryJournal.NONE);
        assertThat(reads).contains("get", "scan").hasSizeLessThan(22);
        reads.clear();
        replica.commit(KvCommand.put(KEY, KEY));
        assertThat(reads).isEmpty();
        replica.commit(KvCommand.put(KEY, KEY, TTL));
        assertThat(reads).containsExactly("get");
    }

    private static <T> T recordingReads(Class<T> type, Object target, List<String> reads) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (type == StateView.class) {
                        reads.add(method.getName());
                    }
                    Object result = method.invoke(target, arguments);
                    return result instanceof StateView ? recordingReads(StateView.class, result, reads) : result;
                }));
    }
}
