package io.quorate.tests.kit;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.Inspectable;
import io.quorate.statemachine.app.MigrationStage;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.apply.RequestFailures;
import io.quorate.statemachine.store.own.OwnStateStore;
import io.quorate.statemachine.store.replica.NamedKeys;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.statemachine.store.replica.StoredMigration;
import io.quorate.statemachine.store.replica.StoredOwnedKeys;
import io.quorate.statemachine.store.replica.StoredRepeats;
import io.quorate.statemachine.store.replica.StoredTimers;
import io.quorate.statemachine.store.replica.StoredWallClock;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.KeyShare;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.Numbering;
import io.quorate.wal.ship.OwnedKeys;
import io.quorate.wal.ship.ShippedState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Does for one {@link DrivenReplica} what a leader does: it checks commands, keeps the time and the log, and makes the records of timers,
 * splits and trims. {@link ShardDriver} and {@link ApplicationCheck} decide when. Not thread-safe.
 */
final class DrivenLeader implements AutoCloseable {
    static final LogRecord TRIM_START =
            KeysCommand.of(KeysCommand.Operation.DROP).record();
    static final LogRecord TRIM_STEP =
            KeysCommand.of(KeysCommand.Operation.CONTINUE).record();

    private static final ClusterId CLUSTER = new ClusterId(new UUID(0x71756f72L, 1));
    private static final int TIMERS_PER_BATCH = 1024;
    private static final int PART_BYTES = 1 << 20;
    private static final int MOST_MIGRATION_STEPS = 100_000;

    private final DrivenReplica replica;

    /** The place of a batch is its consensus index. It includes a batch at which the application has failed. */
    private final List<EntryBatch> log = new ArrayList<>();

    private CompletableFuture<Void> nextChange = new CompletableFuture<>();
    private long nowMillis;

    /** Wall-clock time less cluster time. */
    private long wallOffsetMillis;

    DrivenLeader(DrivenReplica replica, long nowMillis) {
        this.replica = replica;
        this.nowMillis = nowMillis;
    }

    /** Returns a future that completes at the next {@link #wakeWatches}. */
    CompletableFuture<Void> nextChange() {
        return nextChange;
    }

    void wakeWatches() {
        CompletableFuture<Void> waiting = nextChange;
        nextChange = new CompletableFuture<>();
        waiting.complete(null);
    }

    DrivenReplica replica() {
        return replica;
    }

    EntryBatch lastBatch() {
        return log.get(log.size() - 1);
    }

    long nowMillis() {
        return nowMillis;
    }

    void moveTimeTo(long millis) {
        nowMillis = Math.max(nowMillis, millis);
    }

    void moveWallClock(long byMillis) {
        wallOffsetMillis = Math.addExact(wallOffsetMillis, byMillis);
    }

    int applyVersion() {
        return replica.machine().versions().applyVersion();
    }

    /** Returns why a client's command is not logged. It passes on what the application throws, except a rejection. */
    static Optional<Rejected> objection(DrivenReplica replica, Bytes command) {
        try {
            replica.application().validate(command, replica.machine().versions().applyVersion());
            return NamedKeys.objectionToCommand(
                    replica.namer(), replica.machine().ownedKeys(), command);
        } catch (IllegalArgumentException bad) {
            return Optional.of(RequestFailures.rejection(bad));
        }
    }

    /** Checks a client's command, and has it logged. If the check rejects it, only a repeat is logged, so that it gets its first result. */
    AppendOutcome submit(LogRecord sent, Function<LogRecord, AppendOutcome> logging) {
        LogRecord record = Inspectable.recordToLog(
                replica.unwrapped(), sent, replica.machine().versions());
        Optional<Rejected> objection;
        try {
            objection = objection(replica, record.payload());
        } catch (Exception | Error bug) {
            objection = Optional.of(RequestFailures.rejection(bug));
        }
        if (objection.isEmpty()) {
            return logging.apply(record);
        }
        return StoredRepeats.among(List.of(record), replica.store()).isEmpty()
                ? objection.get()
                : StoredRepeats.orObjection(logging.apply(StoredRepeats.onlyAsRepeat(record)), objection.get());
    }

    /** Commits a client's command, and returns its outcome with its revision. */
    AppendOutcome append(LogRecord record) {
        AppendOutcome outcome = commit(List.of(record)).get(0);
        return outcome instanceof Committed done
                ? new Committed(
                        done.lsn(),
                        done.result(),
                        done.missing(),
                        replica.machine().numbering().revisionOf(done.lsn()))
                : outcome;
    }

    /** Fires timers until none is due. Returns false if that takes more than so many batches. */
    boolean fireDueTimers(int mostBatches, Consumer<FiredTimer> fired) {
        for (int round = 0; round < mostBatches; round++) {
            List<LogRecord> due = dueTimers(TIMERS_PER_BATCH);
            if (due.isEmpty()) {
                return true;
            }
            List<AppendOutcome> outcomes = commit(due);
            for (int i = 0; i < due.size(); i++) {
                if (due.get(i).kind() == EntryKind.USER && outcomes.get(i) instanceof Committed done) {
                    fired.accept(new FiredTimer(nowMillis, due.get(i).payload(), done.result()));
                }
            }
        }
        return false;
    }

    /** Logs the records as one batch, applies it, and returns their outcomes. */
    List<AppendOutcome> commit(List<LogRecord> records) {
        List<AppendOutcome> outcomes = commitAll(records);
        return outcomes.subList(outcomes.size() - records.size(), outcomes.size());
    }

    /** Does the same, but also returns the outcome of a reading of the wall clock that went before them. */
    List<AppendOutcome> commitAll(List<LogRecord> records) {
        List<LogRecord> all = new ArrayList<>(records);
        if (replica.application().usesWallClock()
                && records.stream().anyMatch(record -> record.kind() == EntryKind.USER)
                && !replica.machine().wallClockOffsetMillis().equals(OptionalLong.of(wallOffsetMillis))) {
            all.add(0, StoredWallClock.reading(nowMillis + wallOffsetMillis));
        }
        EntryBatch batch = new EntryBatch(CLUSTER, Generation.FIRST, nowMillis, all);
        log.add(batch);
        List<AppendOutcome> outcomes = replica.apply(batch);
        replica.commit();
        wakeWatches();
        return outcomes;
    }

    /** Commits a record of the leader's own, which must succeed. */
    void commitOwn(LogRecord record) {
        AppendOutcome outcome = commit(List.of(record)).get(0);
        if (!(outcome instanceof Committed committed)) {
            throw new IllegalStateException("a record of kind " + record.kind() + " ended as " + outcome);
        }
        if (committed.result().refused()) {
            throw new IllegalStateException(committed.result().value().utf8());
        }
    }

    /** Starts a new instance from the last checkpoint, and applies the later batches again. */
    void recover(Application instance) {
        replica.reopen(instance);
        while (replica.nextIndex() < log.size()) {
            replica.apply(log.get(replica.nextIndex()));
            replica.commit();
        }
        wakeWatches();
    }

    /**
     * Returns the records that fire the first timers that are due, or drop those of the other half of a split. A timer whose command names a
     * key of another shard stays pending.
     */
    List<LogRecord> dueTimers(int most) {
        return StoredTimers.due(
                replica.system(),
                nowMillis,
                new SliceLimits(most, PART_BYTES),
                record -> NamedKeys.objectionToTimer(
                                replica.namer(), replica.machine().ownedKeys(), record)
                        .isEmpty());
    }

    /** Returns the pending timers without those of the other half of a split, which stay stored until they are due. */
    List<PendingTimer> ownTimers() {
        Map<Bytes, PendingTimer> timers = replica.timers();
        StoredTimers.due(replica.system(), Long.MAX_VALUE - 1, SliceLimits.DEFAULT, record -> {
            if (record.kind() != EntryKind.USER) {
                timers.remove(record.payload());
            }
            return false;
        });
        return List.copyOf(timers.values());
    }

    static void checkVersion(Application application, int lowest, int version) {
        if (version < lowest || version > application.version()) {
            throw new IllegalArgumentException(
                    "apply version " + version + " is not between " + lowest + " and " + application.version());
        }
    }

    /** @throws IllegalStateException if the application objects, as to a drop that still has pending work */
    void checkRaise(int from, int to) {
        checkVersion(replica.application(), from, to);
        List<String> objections = replica.upgradeObjections(to);
        if (!objections.isEmpty()) {
            throw new IllegalStateException(String.join("; ", objections));
        }
    }

    static LogRecord raise(int applyVersion) {
        return LogRecord.sessionless(
                EntryKind.VERSIONS, DrivenReplica.versions(applyVersion).encode());
    }

    /** Returns the record that makes a standby the half of a split that the division knows by the name of its shard. */
    LogRecord promotion(Route division) {
        ShardId half = replica.site().shard();
        return new Inheritance(
                        List.of(),
                        Optional.of(new KeyShare(division, half)),
                        Optional.of(new OwnedKeys.Rule(half, List.of(division))),
                        Optional.of(Numbering.Stamp.at(Instant.ofEpochMilli(nowMillis + wallOffsetMillis), false)))
                .promotion(replica.site().group());
    }

    /** Returns the records that make a primary one half of itself. */
    List<LogRecord> becomeHalf(Route division) {
        return List.of(LogRecord.sessionless(EntryKind.DEMOTE, Bytes.EMPTY), promotion(division));
    }

    /** Returns the record with which {@code quorate shards trim} begins. */
    LogRecord assignment(Route route) {
        return assignment(KeysCommand.Operation.ASSIGN, route);
    }

    LogRecord assignment(KeysCommand.Operation operation, Route route) {
        OwnedKeys.Rule rule = new OwnedKeys.Rule(replica.site().shard(), List.of(route));
        return new KeysCommand(operation, Optional.of(rule)).record();
    }

    boolean canTrim() {
        return StoredOwnedKeys.canTrim(replica.application(), applyVersion());
    }

    boolean isTrimming() {
        return replica.machine().ownedKeys().stage().isUnderWay();
    }

    boolean isMigrating() {
        return replica.machine().migration() == MigrationStage.RUNNING;
    }

    /** Commits a step of the migration if one is due, and returns true if more are. */
    boolean migrateStep() {
        if (isMigrating()) {
            commitOwn(StoredMigration.STEP);
        }
        return isMigrating();
    }

    void finishMigration() {
        for (int step = 1; migrateStep(); step++) {
            if (step == MOST_MIGRATION_STEPS) {
                throw new IllegalStateException("the migration has not ended after " + step + " steps");
            }
        }
    }

    /** Sends the whole state to an empty standby, which also takes over the clocks. */
    void copyTo(DrivenLeader standby) {
        standby.nowMillis = nowMillis;
        standby.wallOffsetMillis = wallOffsetMillis;
        ReplicaStateMachine machine = replica.machine();
        try (StateSnapshot state = OwnStateStore.toCopy(replica.store())) {
            Position at = state.position();
            ShippedState.Copy copy = new ShippedState.Copy(
                    1, machine.standing().history().upTo(at.lsn()), at.lsn(), at.clusterTimeMillis(), 0);
            StateCopy.cut(state, copy, PART_BYTES, part -> {
                standby.commitOwn(LogRecord.sessionless(EntryKind.STATE, part.encode(Compression.NONE)));
                return true;
            });
        }
    }

    @Override
    public void close() {
        replica.close();
        wakeWatches();
    }
}
