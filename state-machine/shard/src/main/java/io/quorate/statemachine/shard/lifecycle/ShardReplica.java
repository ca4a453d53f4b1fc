package io.quorate.statemachine.shard.lifecycle;

import com.codahale.metrics.MetricRegistry;
import io.quorate.statemachine.host.AppendListener;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.shard.NodeContext;
import io.quorate.statemachine.shard.ServingGate;
import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.shard.address.RecordedMembership;
import io.quorate.statemachine.shard.log.ColdEntries;
import io.quorate.statemachine.shard.log.CommittedLog;
import io.quorate.statemachine.shard.log.LogTailer;
import io.quorate.statemachine.shard.log.ShardSlots;
import io.quorate.statemachine.shard.read.PrimaryWatch;
import io.quorate.statemachine.shard.read.ShardReads;
import io.quorate.statemachine.shard.standby.LogShipping;
import io.quorate.statemachine.shard.standby.ReplicaFencing;
import io.quorate.statemachine.shard.write.RetentionLimit;
import io.quorate.statemachine.shard.write.ShardAppends;
import io.quorate.statemachine.shard.write.ShardTime;
import io.quorate.statemachine.shard.write.SystemAppends;
import io.quorate.statemachine.shard.write.VersionAgreement;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.GroupEvents;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.statemachine.store.batch.PendingBatch;
import io.quorate.statemachine.store.health.Activity;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.statemachine.store.health.ShardMetrics;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.RecentFailures;
import io.quorate.statemachine.store.hosted.ReplicaPurge;
import io.quorate.statemachine.store.hosted.ShardApplication;
import io.quorate.statemachine.store.hosted.ShardShipping;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.statemachine.store.hosted.VersionSurvey;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.IdempotencyLifetime;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.LogProgress;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.Membership;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.stripe.StripeCommand;
import io.quorate.wal.stripe.StripedObjects.Listing;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One shard's replica: the write path, the reads and the operator's calls, over one consensus group. Thread-safe. */
final class ShardReplica implements ManagedShard, GroupEvents {
    private static final Logger log = LoggerFactory.getLogger(ShardReplica.class);

    private final ShardContext context;
    private final ShardDescriptor descriptor;
    private final NodeContext shared;
    private final ConsensusGroup group;
    private final AppliedState state;
    private final ReplicaHealth health;
    private final ShardMetrics metrics;
    private final ShardAppends appends;
    private final RetentionLimit retention;
    private final ShardReads reads;
    private final ShardCheckpoints checkpoints;
    private final PurgeSteps purge;
    private final VersionAgreement agreement;
    private final SystemAppends system;
    private final ShardSlots slots;
    private final LogTailer tailer;
    private final LogShipping shipping;
    private final StandstillWatch standstill;
    private final ServingGate gate;
    private final ReplicaTicks ticks;
    private final ReplicaReport report;

    ShardReplica(
            ReplicaDriver driver, ConsensusGroup group, LogKeeper keeper, CommittedLog committed, NodeContext shared) {
        this.state = driver.state();
        this.descriptor = state.descriptor();
        this.shared = shared;
        this.group = group;
        this.health = driver.health();
        this.metrics = new ShardMetrics(descriptor.shard());
        state.reportTo(metrics);
        this.context = new ShardContext(descriptor, group, state, health, metrics, shared);
        this.retention = new RetentionLimit(context, this::retainedBytes);
        this.appends = new ShardAppends(context, retention, this::readBarrier);
        PrimaryWatch primary = new PrimaryWatch(System::nanoTime, new SecureRandom());
        this.reads = new ShardReads(context, primary, appends.lease(), appends.requests());
        this.checkpoints = new ShardCheckpoints(context, driver, keeper, this::isShortOfSpace);
        this.purge = new PurgeSteps(context, appends, keeper, committed);
        this.system = new SystemAppends(state, appends);
        ColdEntries cold = new ColdEntries(
                descriptor.chunkGroupId(),
                () -> state.facts().objects(),
                shared.chunks(),
                shared.executors().cold());
        this.slots = new ShardSlots(descriptor.shard().value(), state, committed, cold, system);
        committed.segments().fsyncs().ifPresent(timer -> metrics.add("slot.fsync", timer));
        slots.reportTo(metrics);
        this.tailer =
                new LogTailer(group, state, committed, cold, shared.executors().readers());
        this.shipping = new LogShipping(
                context,
                appends,
                tailer,
                slots,
                primary,
                system,
                new ReplicaFencing(metrics, appends, system, reads, primary, this::readyEpoch));
        this.standstill = new StandstillWatch(context, this::parked, this::healed);
        this.agreement = new VersionAgreement(context);
        this.gate = shared.gates().apply(this);
        this.ticks = new ReplicaTicks(context, appends, reads, this::leadership);
        this.report = new ReplicaReport(
                context, committed, ticks.timers(), () -> readyEpoch().isPresent());
    }

    private OptionalLong readyEpoch() {
        long epoch = state.feed().appliedEpoch();
        return group.status() == ConsensusGroup.Status.LEADER && group.epoch() == epoch
                ? OptionalLong.of(epoch)
                : OptionalLong.empty();
    }

    /** Returns a token while this replica is a primary's leader that may take writes. */
    private Optional<FencingToken> leadership() {
        OptionalLong epoch = readyEpoch();
        Standing standing = state.facts().standing();
        boolean isPrimary =
                !standing.standby() && !state.isWitness() && !appends.lease().isFenced();
        return epoch.isPresent()
                        && isPrimary
                        && health.problem().isEmpty()
                        && gate.refusal().isEmpty()
                ? Optional.of(
                        standing.history().tokenOf(state.facts().numbering().epochOf(epoch.getAsLong())))
                : Optional.empty();
    }

    ShardAppends appends() {
        return appends;
    }

    RetentionLimit retention() {
        return retention;
    }

    private long retainedBytes() {
        return state.isWitness() ? group.logBytes() : slots.retainedBytes();
    }

    /** Returns true if a checkpoint should come early, and keep as little as it can. */
    boolean isShortOfSpace() {
        return shared.disk().isFull() || group().waitsForRoom() || state.isWitness() && retention.excessBytes() > 0;
    }

    ConsensusGroup group() {
        return group;
    }

    @Override
    public ShardDescriptor descriptor() {
        return descriptor;
    }

    @Override
    public Ordering ordering() {
        return Ordering.TOTAL;
    }

    @Override
    public CompletableFuture<AppendOutcome> append(LogRecord record, WriteConcern concern, Duration timeout) {
        return shared.executors().forCaller(ManagedShard.super.append(record, concern, timeout));
    }

    @Override
    public void appendAll(List<LogRecord> records, WriteConcern concern, Duration timeout, AppendListener listener) {
        appendAll(records, concern, timeout, false, listener);
    }

    @Override
    public void appendAll(
            List<LogRecord> records,
            WriteConcern concern,
            Duration timeout,
            boolean prefixOnly,
            AppendListener listener) {
        activity().noteWork();
        if (!gate.rejects(records, listener)) {
            appends.appendAll(records, concern, timeout, prefixOnly, listener);
        }
    }

    @Override
    public CompletableFuture<LogSlice> tail(Lsn from, SliceLimits limits, Duration wait) {
        activity().note();
        return tailer.applied(from, limits, System.nanoTime() + wait.toNanos());
    }

    @Override
    public ShardShipping shipping() {
        return shipping;
    }

    @Override
    public ShardApplication hostedApplication() {
        return new ReplicaApplication(state, appends);
    }

    @Override
    public CompletableFuture<VersionSurvey> surveyVersions() {
        return agreement.survey();
    }

    @Override
    public CompletableFuture<AppendOutcome> raiseVersions(LogVersions wanted, Duration timeout) {
        Optional<Rejected> refusal = appends.refusal();
        return refusal.isPresent()
                ? CompletableFuture.completedFuture(refusal.get())
                : agreement.raise(wanted, record -> appends.appendInternal(record, timeout));
    }

    @Override
    public void committed(PendingBatch batch, List<AppendOutcome> outcomes, long term, long index) {
        appends.committed(batch, outcomes, term, index);
    }

    @Override
    public CompletableFuture<Lsn> readBarrier(ReadConsistency consistency, Duration timeout) {
        activity().noteWork();
        return shared.executors().forCaller(gate.read(() -> reads.readBarrier(consistency, timeout)));
    }

    @Override
    public CompletableFuture<QueryResult> query(Bytes query, ReadConsistency consistency, Duration timeout) {
        return query(query, consistency, timeout, CallTag.NONE);
    }

    @Override
    public CompletableFuture<QueryResult> query(
            Bytes query, ReadConsistency consistency, Duration timeout, CallTag tag) {
        // The gate's facts come from such reads of the metadata.
        boolean exempt = consistency instanceof ReadConsistency.Eventual
                && descriptor.shard().equals(ShardId.METADATA);
        if (exempt) {
            activity().note();
            return reads.query(query, consistency, timeout, tag);
        }
        activity().noteWork();
        return shared.executors().forCaller(gate.read(() -> reads.query(query, consistency, timeout, tag)));
    }

    /** As {@link ShardReads#confirmedIndex}. */
    CompletableFuture<Long> confirmedIndex() {
        activity().noteWork();
        return reads.confirmedIndex();
    }

    /** Returns the versions that this replica can apply. */
    VersionSupport support() {
        return state.support();
    }

    /** As {@link ShardSlots#read}. */
    List<LogEntry> entriesForSlots(Lsn from, boolean wholeSegment) {
        return slots.read(from, wholeSegment);
    }

    @Override
    public List<SlotStatus> slots() {
        return slots.all();
    }

    @Override
    public CompletableFuture<AppendOutcome> changeSlot(SlotCommand command, Duration timeout) {
        return slots.change(command, timeout);
    }

    @Override
    public Listing objects() {
        return state.facts().objects();
    }

    @Override
    public CompletableFuture<AppendOutcome> changeObject(StripeCommand command, Duration timeout) {
        LogRecord record = LogRecord.sessionless(EntryKind.STRIPE, command.encode());
        return system.append(record, VersionSupport.STRIPES, "striped objects", timeout);
    }

    @Override
    public Duration idempotencyLifetime() {
        return Duration.ofMillis(state.facts().idempotencyLifetimeMillis());
    }

    @Override
    public CompletableFuture<AppendOutcome> setIdempotencyLifetime(IdempotencyLifetime lifetime, Duration timeout) {
        return system.append(
                lifetime.record(), VersionSupport.SAFE_DEFAULTS, "other lifetimes of idempotency keys", timeout);
    }

    @Override
    public CompletableFuture<StateDigest> digest() {
        return checkpoints.digest();
    }

    @Override
    public ReplicaPurge purge() {
        return purge;
    }

    @Override
    public CompletableFuture<Lsn> checkpoint(Duration timeout) {
        return checkpoints.make(timeout);
    }

    @Override
    public void applied(long nanos) {
        activity().noteWork();
        metrics.applied(nanos);
    }

    @Override
    public void reached(long index, long clusterTimeMillis) {
        time().reached(index, clusterTimeMillis);
    }

    ShardTime time() {
        return appends.time();
    }

    @Override
    public boolean isIdle() {
        return appends.isIdle();
    }

    /** Nothing is in consensus that will still be answered. */
    boolean hasAnswered() {
        return isIdle() || health.problem().isPresent() || context.isClosed();
    }

    @Override
    public RecentFailures recentFailures() {
        return metrics.failures();
    }

    @Override
    public MetricRegistry metrics() {
        return metrics.registry();
    }

    /** True if it stopped for lack of room on its disk and nothing else. */
    boolean ranOutOfSpace() {
        return health.ranOutOfSpace();
    }

    Activity activity() {
        return health.activity();
    }

    /** Returns the status if only an event can give this replica work: it is healthy, nothing waits, and it has no periodic duty. */
    Optional<LogStatus> idleStatus() {
        if (PeriodicDuties.exist(state)
                || ticks.hasDeadlines()
                || gate.refusal().isPresent()) {
            return Optional.empty();
        }
        LogProgress progress = group.progress();
        LogStatus status = status();
        boolean settled = progress.durable() >= progress.logged()
                && status.appliedIndex() >= Math.max(progress.logged(), status.committedIndex());
        boolean member = status.peers().stream().anyMatch(peer -> peer.id().equals(shared.self()));
        return settled
                        && member
                        && status.leader().isPresent()
                        && status.health().isEmpty()
                ? Optional.of(status)
                : Optional.empty();
    }

    /** Has the state rebuilt from the checkpoint and the log. If those are damaged too, the reopening reports that. */
    void storeFailed(StateStoreException failure) {
        if (health.storeRanOutOfSpace(failure)) {
            log.warn("[{}/{}] is read-only until its disk has room", shared.self(), descriptor.shard());
            return;
        }
        log.error("[{}/{}] stops until its state is rebuilt", shared.self(), descriptor.shard(), failure);
        if (health.storeFailed(failure.getMessage())) {
            shared.reopen().accept(descriptor.groupId());
        }
        shared.executors().workers().execute(this::parked);
    }

    /** Is called unless the replica is idle. Returns true if the next call is needed within a few milliseconds. */
    boolean tick(long nowNanos) {
        return ticks.tick(nowNanos);
    }

    boolean hasBacklog() {
        return standstill.hasBacklog();
    }

    /** Called about once a second, by one thread. */
    void watch(long nowNanos) {
        standstill.look(nowNanos);
        report.watch();
        if (context.leads()) {
            slots.invalidateGreedy();
            retention.watch();
        }
    }

    /** This process must not take part in anything: another one is the peer that it runs as. The group is closed by who says so. */
    void refuse(String why) {
        health.refuse(why);
    }

    /** This replica leads and has applied what earlier leaders committed. */
    @Override
    public void leaderReady() {
        activity().noteWork();
        appends.leaderReady();
    }

    /** What cannot be applied or logged here may well be elsewhere: this replica neither leads nor campaigns until it is healed. */
    @Override
    public void parked() {
        group.setElectable(false);
    }

    @Override
    public void healed() {
        group.setElectable(true);
    }

    @Override
    public void leaderLost() {
        activity().noteWork();
        appends.leaderLost();
    }

    @Override
    public CompletableFuture<Void> pauseProposals() {
        return appends.pause();
    }

    @Override
    public void resumeProposals() {
        appends.resume();
    }

    @Override
    public LogStatus status() {
        return report.status();
    }

    @Override
    public Membership membership() {
        return new RecordedMembership(group, shared.addresses());
    }

    /** Stops taking appends and queries, and interrupts those that are being answered; the group is closed by its host. */
    @Override
    public void close() {
        state.beginClose();
        appends.close();
        reads.close();
        health.close();
    }

    /** After the group closed: answers the callers that still wait. */
    void abandon() {
        appends.abandon();
    }
}
