package io.quorate.statemachine.shard.write;

import io.quorate.statemachine.app.RequestObserver.Source;
import io.quorate.statemachine.host.AppendListener;
import io.quorate.statemachine.shard.LeaseGate;
import io.quorate.statemachine.shard.NodeContext;
import io.quorate.statemachine.shard.ShardCalls;
import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.store.batch.PendingAppend;
import io.quorate.statemachine.store.batch.PendingBatch;
import io.quorate.statemachine.store.batch.RaftBatcher;
import io.quorate.statemachine.store.health.RequestMetrics;
import io.quorate.statemachine.store.hosted.ShardTimes;
import io.quorate.statemachine.store.replica.KvOwnership;
import io.quorate.statemachine.store.replica.StoredMigration;
import io.quorate.statemachine.store.replica.StoredWallClock;
import io.quorate.statemachine.store.replica.outcome.OutcomeCheck;
import io.quorate.wal.apply.IdempotencyLifetime;
import io.quorate.wal.apply.ResultErasure;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.GroupClosedException;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallerText;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.ship.KeysCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;

/**
 * The write path of one shard's replica: takes or refuses appends, hands them to the engine in batches, and answers each once, when its
 * concern is met. Thread-safe.
 */
public final class ShardAppends {
    /** In place of a refusal for good, by a state that the log may have left behind. */
    public static final Rejected NOT_CURRENT =
            new Rejected(RejectReason.NOT_LEADER, "this replica does not lead, or only begins to");

    /** A record for a batch that has only its header to tell. */
    static final LogRecord OUTCOME = LogRecord.sessionless(EntryKind.OUTCOME, Bytes.EMPTY);

    private final ShardContext shard;
    private final ConsensusGroup group;
    private final NodeContext node;
    private final ConcernWaiter concerns;
    private final RaftBatcher batcher;
    private volatile boolean current;

    /** Completes at the next change of {@link #current}. */
    private final AtomicReference<CompletableFuture<Void>> nextChange =
            new AtomicReference<>(new CompletableFuture<>());

    private volatile boolean becomesStandby;
    private volatile Optional<Rejected> backPressure = Optional.empty();
    private final AwaitedStandbys standbys;
    private final ShardTime time;
    private final RequestMetrics requests;
    private final Optional<ShardCalls> calls;
    private final LeaseGate lease;
    private final RetentionLimit retention;
    private final Optional<AppendValidation> validation;

    /** @param barrier the replica's read barrier */
    public ShardAppends(
            ShardContext shard,
            RetentionLimit retention,
            BiFunction<ReadConsistency, Duration, CompletableFuture<Lsn>> barrier) {
        this.retention = retention;
        this.shard = shard;
        this.group = shard.group();
        this.node = shard.node();
        this.concerns = new ConcernWaiter(
                node.self(), group::voters, group::durableOn, node.executors().scheduler());
        this.standbys = new AwaitedStandbys(() -> shard.state().facts().slots());
        this.lease = new LeaseGate(
                shard.descriptor().shard(),
                () -> shard.state().facts().standing().guard(),
                System::nanoTime);
        this.requests = RequestMetrics.of(
                shard.state().application(),
                shard.descriptor().shard(),
                shard.metrics().registry(),
                () -> current);
        this.calls = ShardCalls.of(shard);
        this.time = new ShardTime(shard, () -> batcher().pump());
        this.batcher = new RaftBatcher(
                node.limits(),
                () -> shard.mayAppend() && time.isReady(),
                this::isBarrier,
                this::stamp,
                this::submit,
                node.executors().submissions());
        this.validation = CommandCheck.of(
                        shard.descriptor().shard(), shard.state().application())
                .map(check -> new AppendValidation(shard, check, batcher, barrier));
        shard.metrics().gauge("batcher.queued.records", batcher::queued);
        shard.metrics().gauge("batcher.queued.bytes", batcher::queuedBytes);
        shard.metrics().gauge("batcher.in_flight", batcher::inFlight);
        shard.metrics().gauge("idempotency.bytes", () -> shard.state().facts().idempotencyBytes());
        shard.metrics()
                .gauge(
                        "idempotency.lifetime.seconds",
                        () -> shard.state().facts().idempotencyLifetimeMillis() / 1000);
        shard.metrics().failures().watchTimes(this::times);
    }

    private Optional<ShardTimes> times() {
        return current && !shard.state().facts().standing().standby() ? Optional.of(time.times()) : Optional.empty();
    }

    public RequestMetrics requests() {
        return requests;
    }

    /** Says so if the application's check of commands keeps failing. */
    public Optional<String> failingCheck(long nowNanos) {
        return validation.flatMap(checks -> checks.failing(nowNanos));
    }

    public LeaseGate lease() {
        return lease;
    }

    public ShardTime time() {
        return time;
    }

    /** As {@link io.quorate.statemachine.store.hosted.ManagedShard#appendAll}. */
    public void appendAll(
            List<LogRecord> records,
            WriteConcern concern,
            Duration timeout,
            boolean prefixOnly,
            AppendListener listener) {
        boolean takesUsers = shard.state().facts().versions().featureLevel() >= VersionSupport.USERS;
        boolean conditional = false;
        for (LogRecord record : records) {
            conditional |= record.isConditional() || !takesUsers && isOfUser(record);
        }
        if (!conditional) {
            appendChecked(records, concern, timeout, prefixOnly, listener);
            return;
        }
        List<LogRecord> allowed = new ArrayList<>(records.size());
        int[] positions = new int[records.size()];
        for (int i = 0; i < records.size(); i++) {
            Optional<Rejected> refusal = unsupportedCondition(records.get(i));
            if (refusal.isPresent()) {
                listener.completed(i, refusal.get());
            } else {
                positions[allowed.size()] = i;
                allowed.add(records.get(i));
            }
        }
        appendChecked(
                allowed, concern, timeout, prefixOnly, (at, outcome) -> listener.completed(positions[at], outcome));
    }

    /** A replica of an earlier build would halt at a condition, so none may reach a log below feature level 9. */
    private Optional<Rejected> unsupportedCondition(LogRecord record) {
        if (record.timer().isPresent()) {
            return Optional.of(new Rejected(RejectReason.INVALID, "only the leader fires timers"));
        }
        // A new shard has a leader shortly before its level is raised, so the client must try again.
        boolean isNew = shard.state().facts().versions().featureLevel() == 1;
        SystemAppends levels = new SystemAppends(shard.state(), this);
        return record.fence()
                .map(token -> "fenced appends")
                .or(() -> record.keyDigest().map(key -> "idempotency keys"))
                .flatMap(what -> levels.objection(VersionSupport.EMBEDDING, what))
                .or(() -> levels.objection(VersionSupport.USERS, "the commands of end users")
                        .filter(_ -> isOfUser(record)))
                .map(why -> isNew ? new Rejected(RejectReason.UNAVAILABLE, why.message()) : why);
    }

    private static boolean isOfUser(LogRecord record) {
        return record.caller().filter(CallerText::isUser).isPresent();
    }

    /** Appends records whose conditions this log may hold. */
    void appendChecked(
            List<LogRecord> sent, WriteConcern concern, Duration timeout, boolean prefixOnly, AppendListener listener) {
        long arrival = System.nanoTime();
        long deadline = arrival + timeout.toNanos();
        List<LogRecord> records = calls.isEmpty() ? sent : calls.get().arrived(sent, arrival);
        List<PendingAppend> appends = new ArrayList<>(records.size());
        boolean internal = false;
        AppendListener counted = (position, outcome) -> {
            if (outcome instanceof Rejected rejected) {
                shard.metrics().rejected(rejected.reason());
            } else if (requests.isObserving() && records.get(position).kind() == EntryKind.USER) {
                LogRecord record = records.get(position);
                requests.answered(
                        record.payload(), record.timer().isPresent() ? Source.TIMER : Source.COMMAND, arrival);
            }
            AppendOutcome checked = lease.checked(
                    doubtIfKeyWasDropped(outcome, shard.state().facts().hasDroppedIdempotencyKeys()));
            try {
                calls.ifPresent(timed -> timed.answered(records.get(position), checked));
            } finally {
                listener.completed(position, checked);
            }
        };
        for (int i = 0; i < records.size(); i++) {
            internal |= records.get(i).kind().isInternal() || StoredWallClock.isReading(records.get(i));
            appends.add(new PendingAppend(records.get(i), concern, deadline, counted, i, prefixOnly));
        }
        if (concern instanceof WriteConcern.Quorum || concern.equals(WriteConcern.ALL)) {
            group.hurry();
        }
        Optional<Rejected> refusal = internal
                ? Optional.of(new Rejected(RejectReason.INVALID, "only replicas append records of this kind"))
                : admission(records, concern);
        if (validation.isPresent() && refusal.isEmpty()) {
            validation.get().append(appends, prefixOnly, () -> admission(records, concern));
        } else {
            enqueue(appends, refusal);
        }
    }

    private Optional<Rejected> admission(List<LogRecord> records, WriteConcern concern) {
        return tooWide(concern)
                .or(() -> refusal(records))
                .or(this::following)
                .or(this::belowOwnStateLevel)
                .or(lease::refusal)
                .or(() -> retention.refusal().filter(limit -> !new ReserveUse(shard).admits(records)))
                .or(() -> backPressure);
    }

    /** Returns true if only the commands that free space are taken. */
    boolean isShortOfSpace() {
        return shard.node().disk().isFull() || retention.refusal().isPresent();
    }

    /** A key for which there is no room may be one that was dropped after its write was applied. */
    static AppendOutcome doubtIfKeyWasDropped(AppendOutcome outcome, boolean hasDroppedKeys) {
        return outcome instanceof Rejected full
                        && full.reason() == RejectReason.TOO_MANY_IDEMPOTENCY_KEYS
                        && hasDroppedKeys
                ? new Indeterminate(
                        "this attempt changed nothing, but the shard may have dropped the key of an earlier one: "
                                + full.message(),
                        true)
                : outcome;
    }

    /** Refuses appends from now on, and what is queued; or no more than the log says. */
    public void refuseAsStandby(boolean refuse) {
        becomesStandby = refuse;
        if (refuse) {
            batcher.rejectQueued(RejectReason.STANDBY, "the shard becomes a standby");
        }
    }

    /** As {@link io.quorate.statemachine.store.hosted.ShardShipping#pushBack}. */
    public void pushBack(Optional<Rejected> refusal) {
        backPressure = refusal;
    }

    /** An older member cannot run an own state. Once the level is raised, none can join unnoticed. */
    private Optional<Rejected> belowOwnStateLevel() {
        if (!shard.state().keepsOwnState()) {
            return Optional.empty();
        }
        boolean known = current;
        if (shard.state().facts().versions().featureLevel() >= VersionSupport.EMBEDDING) {
            return Optional.empty();
        }
        return Optional.of(
                known
                        ? new Rejected(
                                RejectReason.UNAVAILABLE,
                                "an application with its own state needs feature level " + VersionSupport.EMBEDDING
                                        + "; start all members with a build that has it, and run 'quorate shards upgrade "
                                        + shard.descriptor().shard() + "'")
                        : NOT_CURRENT);
    }

    private Optional<Rejected> following() {
        boolean known = current; // first: a promotion may be applied meanwhile
        if (!becomesStandby && !shard.state().facts().standing().standby()) {
            return Optional.empty();
        }
        return Optional.of(
                known
                        ? new Rejected(
                                RejectReason.STANDBY,
                                "shard " + shard.descriptor().shard()
                                        + " is a standby, which takes the entries of its primary only, until it is promoted")
                        : NOT_CURRENT);
    }

    /** Whether this replica leads and has applied what earlier leaders committed. */
    public boolean isCurrent() {
        return current;
    }

    /** Waits until a new leader {@link #isCurrent}; false if its leadership or the time ends first. */
    public CompletableFuture<Boolean> awaitCurrent(Duration timeout) {
        CompletableFuture<Void> change = nextChange.get();
        return current
                ? CompletableFuture.completedFuture(true)
                : change.copy()
                        .completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS)
                        .thenApplyAsync(changed -> current, node.executors().workers());
    }

    /** Appends a record of the log's own. */
    public CompletableFuture<AppendOutcome> appendInternal(LogRecord record, Duration timeout) {
        CompletableFuture<AppendOutcome> outcome = new CompletableFuture<>();
        long deadline = System.nanoTime() + timeout.toNanos();
        PendingAppend append =
                new PendingAppend(record, WriteConcern.MAJORITY, deadline, (at, how) -> outcome.complete(how), 0);
        if (record.kind() == EntryKind.STRIPE) { // publishing a file is a user's write
            enqueue(List.of(append), refusal(List.of(record)).or(lease::refusal));
            return outcome.thenApply(lease::checked);
        }
        boolean shipped = record.kind() == EntryKind.SHIPPED || record.kind() == EntryKind.STATE;
        enqueue(List.of(append), refusal(List.of(record)).or(() -> shipped ? retention.refusal() : Optional.empty()));
        return outcome;
    }

    /** Returns true if this replica can {@link #appendEmpty}. */
    public boolean mayAppendEmpty() {
        return current && shard.state().logsOutcomes();
    }

    /** Appends an entry that changes nothing and takes no LSN. */
    public CompletableFuture<AppendOutcome> appendEmpty(Duration timeout) {
        return appendInternal(OUTCOME, timeout);
    }

    /** A quorum of more voters than there are cannot be had: better said before anything is logged. */
    private Optional<Rejected> tooWide(WriteConcern concern) {
        if (!(concern instanceof WriteConcern.Quorum quorum) || !shard.leads()) {
            return Optional.empty();
        }
        long voters = group.peers().stream().filter(peer -> peer.role().votes()).count();
        return quorum.n() <= voters
                ? Optional.empty()
                : Optional.of(new Rejected(
                        RejectReason.INVALID,
                        "shard " + shard.descriptor().shard() + " has " + voters + " voters, " + quorum.n()
                                + " cannot be asked for"));
    }

    private void enqueue(List<PendingAppend> appends, Optional<Rejected> refusal) {
        if (refusal.isPresent()) {
            appends.forEach(append -> append.answer(refusal.get()));
        } else {
            batcher.append(appends);
        }
    }

    /** Why this replica takes no appends now, if it does not. */
    public Optional<Rejected> refusal() {
        return refusal(List.of());
    }

    private Optional<Rejected> refusal(List<LogRecord> records) {
        if (shard.isClosed()) {
            return Optional.of(new Rejected(RejectReason.UNAVAILABLE, shard.closed()));
        }
        // held: leadership is just handed over, and soon known whose it is
        if (shard.state().isWitness() || !shard.leads() && !batcher.isHeld()) {
            return Optional.of(new Rejected(RejectReason.NOT_LEADER, notLeader()));
        }
        if (node.disk().isFull() && !new ReserveUse(shard).admits(records)) {
            return Optional.of(new Rejected(RejectReason.DISK_FULL, node.disk().message()));
        }
        return shard.health()
                .problem()
                .map(problem -> new Rejected(RejectReason.UNAVAILABLE, problem))
                .or(() -> noRoomForState(records));
    }

    /** The copy of a primary's state stops before the node's other shards would refuse writes. */
    private Optional<Rejected> noRoomForState(List<LogRecord> records) {
        if (records.size() != 1 || records.get(0).kind() != EntryKind.STATE) {
            return Optional.empty();
        }
        return node.disk()
                .objectionToLog(records.get(0).length())
                .map(why -> new Rejected(RejectReason.DISK_FULL, why + "; free some space, and the copy begins again"));
    }

    private String notLeader() {
        return "this replica does not lead shard " + shard.descriptor().shard() + "; the leader is "
                + group.leader()
                        .map(leader -> leader.id() + " at " + leader.address())
                        .orElse("not known");
    }

    private EntryBatch stamp(List<LogRecord> records) {
        long epoch = group.epoch();
        if (epoch == 0 && shard.isClosed()) {
            throw new GroupClosedException(shard.descriptor().groupId().toString());
        }
        if (mustFollowPrimaryTime(records)) {
            time.restartAtLastBatch();
        }
        long now = time.now(epoch);
        return new EntryBatch(
                shard.descriptor().cluster(),
                shard.descriptor().generation(),
                now,
                records.size() == 1 && records.get(0) == OUTCOME ? records : time.withWallClock(loggable(records), now),
                shard.state().logsOutcomes() ? shard.state().outcomes().header() : Optional.empty());
    }

    /**
     * A replica of an earlier build would halt at a caller's name or at predecessors. A raise of the versions is a barrier, so the level that
     * this sees is the one at which the records are applied, and none loses a part that its level allows.
     */
    private List<LogRecord> loggable(List<LogRecord> records) {
        int level = shard.state().facts().versions().featureLevel();
        return level >= VersionSupport.SAFE_DEFAULTS
                ? records
                : records.stream().map(record -> record.forLevel(level)).toList();
    }

    /**
     * A standby's clock may be far ahead of its primary's cluster time, and would fire timers and expire idempotency keys early after a
     * promotion. It would also move the dates ahead permanently, because they add the primary's last reading of its wall clock to cluster
     * time. The first timer, key or reading may be among the entries that are applied just before the promotion.
     */
    private boolean mustFollowPrimaryTime(List<LogRecord> records) {
        if (!shard.state().facts().standing().standby()) {
            return false;
        }
        boolean followsEntries = records.size() > 1 || batcher.inFlight() > 0;
        return shard.state().facts().timers().pending() > 0
                || shard.state().facts().idempotencyBytes() > 0
                || shard.state().facts().wallClockOffsetMillis().isPresent()
                || followsEntries && records.stream().anyMatch(record -> record.kind() == EntryKind.PROMOTE);
    }

    private CompletableFuture<RaftBatcher.SubmitResult> submit(PendingBatch batch) {
        shard.metrics().submitted(batch.appends().size(), batch.payload().length());
        retention.submitted(batch.payload().length());
        batch.whenPlaced((epoch, index) -> awaitOwnDisk(batch, epoch, index));
        group.propose(batch);
        return batch.ended();
    }

    /** Where a standby is awaited, concern ONE is answered as any other: it is sent only what is committed. */
    private void awaitOwnDisk(PendingBatch batch, long epoch, long index) {
        List<PendingAppend> ones = new ArrayList<>(0);
        for (PendingAppend append : batch.appends()) {
            if (append.concern() instanceof WriteConcern.One
                    && !append.record().isConditional()
                    && !append.record().hasPredecessors()
                    && !isForeign(append.record())) {
                ones.add(append);
            }
        }
        if (!ones.isEmpty() && !standbys.isAnyAwaited()) {
            concerns.awaitOwnDisk(epoch, index, ones, () -> group.epoch() == epoch);
        }
    }

    /**
     * Apply rejects a command for another shard's key, and takes the next one. An ordered group must therefore stop at such a command,
     * and the leader can recognise it only if no change of the shard's keys is in flight.
     */
    private boolean isBarrier(PendingAppend append) {
        LogRecord record = append.record();
        return record.kind() == EntryKind.KEYS
                        && !StoredMigration.isStep(record)
                        && !ResultErasure.isStep(record)
                        && !IdempotencyLifetime.isChange(record)
                ? KeysCommand.decode(record.payload()).rule().isPresent()
                : record.kind() == EntryKind.VERSIONS || append.isOrdered() && isForeign(record);
    }

    /** Such an append waits for apply, which rejects it. */
    private boolean isForeign(LogRecord record) {
        return KvOwnership.appliesTo(shard.descriptor().application())
                && KvOwnership.objection(shard.state().facts().ownedKeys(), record)
                        .isPresent();
    }

    private AppendOutcome withRevision(AppendOutcome outcome) {
        if (outcome instanceof Committed done) {
            long revision = shard.state().facts().numbering().revisionOf(done.lsn());
            return revision == done.revision()
                    ? done
                    : new Committed(done.lsn(), done.result(), done.missing(), revision);
        }
        return outcome;
    }

    /** On the applying thread, once a batch of ours is committed, applied and readable. */
    public void committed(PendingBatch batch, List<AppendOutcome> outcomes, long term, long index) {
        List<ConcernWaiter.Wide> wide = new ArrayList<>(0);
        time.majorityAnswered();
        shard.metrics().failures().sessionsChecked(shard.state().facts().exhaustedSessionLimit(), System.nanoTime());
        int first =
                outcomes.size() - batch.appends().size(); // A reading of the wall clock may come before the appends.
        for (int i = Math.max(0, first); i < outcomes.size(); i++) {
            PendingAppend append = batch.appends().get(i - first);
            boolean more =
                    append.concern() instanceof WriteConcern.All || append.concern() instanceof WriteConcern.Quorum;
            AppendOutcome numbered = withRevision(outcomes.get(i));
            if (more && numbered instanceof Committed committed) {
                PendingAppend relay = append.answeredBy(outcome -> standbys.answer(append, outcome));
                wide.add(new ConcernWaiter.Wide(relay, committed));
            } else {
                standbys.answer(append, numbered);
            }
        }
        shard.metrics().answered(System.nanoTime() - batch.madeNanos());
        if (!wide.isEmpty()) {
            node.executors().workers().execute(() -> concerns.awaitVoters(term, index, wide));
        }
    }

    /** Who may have to have appends before they are answered. */
    public AwaitedStandbys standbys() {
        return standbys;
    }

    /** Where appends wait: for whoever hands leadership over. */
    public RaftBatcher batcher() {
        return batcher;
    }

    /** Holds the batcher until {@link #resume}. The result completes when the log has all that was submitted, and its outcomes. */
    public CompletableFuture<Void> pause() {
        CompletableFuture<Void> drained = batcher.hold();
        return shard.state().checksLastOutcomes()
                ? drained.thenComposeAsync(
                        done -> logLastOutcomes(), node.executors().workers())
                : drained;
    }

    /**
     * Logs the outcomes that this leader has answered last, while the batcher is held or closed. Otherwise a successor with another build could
     * lead before it has been compared with this leader. The result never fails.
     */
    public CompletableFuture<Void> logLastOutcomes() {
        OutcomeCheck outcomes = shard.state().outcomes();
        boolean logs =
                current && shard.state().checksLastOutcomes() && shard.state().logsOutcomes();
        if (!logs || !outcomes.isUnlogged() || outcomes.isUnconfirmed()) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.completedFuture(List.of(OUTCOME))
                .thenCompose(records -> submit(new PendingBatch(stamp(records), List.of())))
                .handle((ended, failure) -> null);
    }

    /** Ends a hold of the batcher. */
    public void resume() {
        batcher.release();
        if (!shard.leads()) {
            batcher.rejectQueued(RejectReason.NOT_LEADER, "this replica has handed leadership over");
        }
    }

    /** This replica has become ready to lead. */
    public void leaderReady() {
        time.majorityAnswered();
        current = true;
        nextChange.getAndSet(new CompletableFuture<>()).complete(null);
        retention.checkSoon();
        node.executors().workers().execute(batcher::pump);
    }

    /** Leadership went elsewhere: what waits here is certainly not in the log. */
    public void leaderLost() {
        current = false;
        nextChange.getAndSet(new CompletableFuture<>()).complete(null);
        node.executors()
                .workers()
                .execute(() -> batcher.rejectQueued(RejectReason.NOT_LEADER, "this replica does not lead (any more)"));
    }

    /** Called every few milliseconds. */
    public void expire(long nowNanos) {
        validation.ifPresent(checks -> checks.queue().expire(nowNanos));
        if (calls.isPresent()) {
            batcher.batchesInFlight().forEach(batch -> batch.stages().observe(group.glance(), nowNanos));
        }
        batcher.expire(nowNanos);
        concerns.expire(nowNanos);
        standbys.expire(nowNanos);
    }

    /** Takes no more. */
    public void close() {
        validation.ifPresent(checks -> checks.queue().close());
        batcher.close();
    }

    /** After the group closed: answers the callers that still wait. */
    public void abandon() {
        batcher.abandon();
        concerns.close();
        standbys.close();
    }

    /** Returns true if no append waits for its check or its batch, or is in flight. */
    public boolean isIdle() {
        return validation.map(checks -> checks.queue().isIdle()).orElse(true) && batcher.isIdle();
    }

    /** Returns true while {@link #expire} has a deadline to watch. */
    public boolean hasWaiters() {
        return !isIdle() || concerns.hasWaiters() || standbys.hasWaiters();
    }
}
