package io.quorate.statemachine.raft;

import com.codahale.metrics.MetricRegistry;
import io.quorate.statemachine.host.AppendListener;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.host.ShardShipping;
import io.quorate.statemachine.host.SlotStatus;
import io.quorate.statemachine.host.VersionSurvey;
import io.quorate.statemachine.raft.sync.MustReopenException;
import io.quorate.statemachine.raft.sync.SyncFailedException;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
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
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.stripe.StripeCommand;
import io.quorate.wal.stripe.StripedObjects.Listing;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;

/** One shard's replica in Raft mode: the write path, the reads and the operator's calls, over one Ratis group. */
final class RatisShard implements HostedShard, GroupEvents {
    private final ShardContext context;
    private final ShardDescriptor descriptor;
    private final NodeContext shared;
    private final RatisStateMachineAdapter machine;
    private final AppliedState state;
    private final ReplicaHealth health;
    private final RaftView view;
    private final ShardMetrics metrics;
    private final ShardAppends appends;
    private final ShardReads reads;
    private final RatisMembership membership;
    private final Candidacy candidacy;
    private final Campaign campaign;
    private final Succession succession;
    private final VersionAgreement agreement;
    private final CommittedLog committed;
    private final SystemAppends system;
    private final ShardSlots slots;
    private final LogTailer tailer;
    private final LogShipping shipping;
    private final StandstillWatch standstill;
    private final WitnessLeader witness;

    RatisShard(RatisStateMachineAdapter machine, ReplicaHealth health, CommittedLog committed, NodeContext shared) {
        this.descriptor = machine.descriptor();
        this.shared = shared;
        this.machine = machine;
        this.state = machine.state();
        this.health = health;
        RaftGroupId group = RaftGroupId.valueOf(descriptor.groupId());
        this.view = new RaftView(shared.server(), group, () -> machine.durability()
                .map(log -> log.log().truncations())
                .orElse(-1L));
        this.metrics = new ShardMetrics(descriptor.shard());
        metrics.gauge("sessions", () -> state.facts().openSessions());
        UnreadableLog unreadable = new UnreadableLog(view, () -> checkpoint(ShardCheckpoints.PATIENCE));
        Senders senders = new Senders(shared.settings().sendDelay(), unreadable);
        this.context = new ShardContext(descriptor, view, state, health, metrics, senders, shared);
        this.appends = new ShardAppends(context, shared.settings().batches(), this::refusedAsSteppingDown);
        PrimaryWatch primary = new PrimaryWatch(System::nanoTime, new SecureRandom());
        this.reads = new ShardReads(context, primary);
        this.campaign = new Campaign(context);
        this.succession = new Succession(
                view,
                descriptor.groupId(),
                shared.peers(),
                shared.executors(),
                shared.nodes()::isGone,
                campaign::against);
        Executor workers = shared.executors().workers();
        Duration election = shared.settings().electionTimeoutMax();
        this.membership = new RatisMembership(context, appends.batcher(), workers);
        this.candidacy = new Candidacy(
                descriptor.shard(),
                membership,
                () -> senders.handOn(System.nanoTime() + election.toNanos(), workers),
                workers,
                CompletableFuture.delayedExecutor(election.toMillis(), TimeUnit.MILLISECONDS, workers),
                () -> shared.reopen().accept(descriptor.groupId()));
        this.committed = committed;
        this.system = new SystemAppends(state, appends);
        ColdEntries cold = new ColdEntries(
                descriptor.groupId(),
                () -> state.facts().objects(),
                shared.chunks(),
                shared.executors().cold());
        this.slots = new ShardSlots(descriptor.shard().value(), state, committed, cold, system);
        committed.segments().fsyncs().ifPresent(timer -> metrics.add("slot.fsync", timer));
        metrics.gauge("slots", () -> state.facts().slots().size());
        metrics.gauge("slots.invalidated", slots::invalidated);
        metrics.gauge("slot.lag.entries", () -> slots.most(SlotStatus::lagEntries));
        metrics.gauge("slot.held.bytes", () -> slots.most(SlotStatus::heldBytes));
        this.tailer =
                new LogTailer(view, state, committed, cold, shared.executors().readers());
        this.shipping = new LogShipping(context, appends, tailer, slots, primary, system);
        this.standstill = new StandstillWatch(view, state, health, this::parked, this::healed);
        this.witness = new WitnessLeader(context, campaign);
        this.agreement = new VersionAgreement(view, descriptor.groupId(), shared.peers(), state);
    }

    private void refusedAsSteppingDown() {
        membership.refusedAsSteppingDown();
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
    public void appendAll(List<LogRecord> records, WriteConcern concern, Duration timeout, AppendListener listener) {
        appends.appendAll(records, concern, timeout, listener);
    }

    @Override
    public CompletableFuture<LogSlice> tail(Lsn from, SliceLimits limits, Duration wait) {
        return tailer.applied(from, limits, System.nanoTime() + wait.toNanos());
    }

    @Override
    public ShardShipping shipping() {
        return shipping;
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
        return reads.readBarrier(consistency, timeout);
    }

    @Override
    public CompletableFuture<QueryResult> query(Bytes query, ReadConsistency consistency, Duration timeout) {
        return reads.query(query, consistency, timeout);
    }

    /** What other replicas of the group are answered. */
    PeerAnswers answers() {
        return new PeerAnswers(context, reads, succession);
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
    public CompletableFuture<StateDigest> digest() {
        return CompletableFuture.supplyAsync(
                state.reader()::digest, shared.executors().background());
    }

    @Override
    public CompletableFuture<Lsn> checkpoint(Duration timeout) {
        return new ShardCheckpoints(context, machine).make(timeout);
    }

    @Override
    public void applied(long nanos) {
        metrics.applied(nanos);
    }

    @Override
    public boolean isIdle() {
        return appends.batcher().isIdle();
    }

    /** Nothing is in consensus that will still be answered. */
    boolean hasAnswered() {
        return isIdle() || health.problem().isPresent() || !view.staysOpen();
    }

    @Override
    public MetricRegistry metrics() {
        return metrics.registry();
    }

    /** True if it stopped for lack of room on its disk and nothing else. */
    boolean ranOutOfSpace() {
        return health.ranOutOfSpace();
    }

    /** Bytes applied since the last checkpoint. */
    long bytesSinceCheckpoint() {
        return state.bytesSinceCheckpoint();
    }

    /** Called every few milliseconds. */
    void tick(long nowNanos) {
        appends.expire(nowNanos);
        reads.expire(nowNanos);
        if (state.isWitness()) {
            witness.look(nowNanos);
        }
    }

    /** Called about once a second, by one thread. */
    void watch(long nowNanos) {
        view.open().ifPresent(UpdaterSignal::replace);
        standstill.look(nowNanos);
        if (view.leads()) {
            slots.invalidateGreedy();
        }
    }

    /** A vote, a term or a snapshot could not be made durable, or this replica must not lead: it must not go on. */
    void syncFailed(SyncFailedException failure) {
        if (!(failure instanceof MustReopenException)) {
            health.logFailed(failure);
        }
        shared.executors().background().execute(this::closeGroup);
    }

    /** This process must not take part in anything: another one is the peer that it runs as. The group is closed by who says so. */
    void refuse(String why) {
        health.refuse(why);
    }

    /** This replica leads and has applied what earlier leaders committed. */
    @Override
    public void leaderReady() {
        appends.leaderReady();
    }

    /** What cannot be applied or logged here may well be elsewhere: this replica neither leads nor campaigns until it is healed. */
    @Override
    public void parked() {
        candidacy.abdicate();
    }

    @Override
    public void healed() {
        candidacy.campaignAgain();
    }

    ShardContext context() {
        return context;
    }

    @Override
    public void leaderLost() {
        appends.leaderLost();
        view.leader().map(Peer::address).ifPresent(shared.nodes()::watch);
    }

    /** As {@link Campaign#first}. */
    void leadFirst() {
        campaign.first();
    }

    /** The process at an address has ended. */
    void nodeGone(String address) {
        succession.nodeGone(address);
    }

    @Override
    public LogStatus status() {
        return new LogStatus(
                view.self(),
                view.leader().map(Peer::id),
                context.epoch(),
                new Lsn(state.appliedLsn().value()),
                state.appliedIndex().value(),
                context.committedIndex(),
                machine.durability().map(log -> log.install().receivedBytes()).orElse(0L),
                view.peers(),
                state.facts().versions(),
                problem());
    }

    private Optional<String> problem() {
        return health.problem()
                .or(committed::problem)
                .or(context.senders().unreadable()::problem)
                .or(this::miscast)
                .or(() -> view.staysOpen() ? Optional.empty() : Optional.of(context.closed()))
                .or(() -> shared.disk().isFull() ? Optional.of(shared.disk().message()) : Optional.empty())
                .or(state.facts().standing()::problem)
                .or(context.senders()::problem);
    }

    private Optional<String> miscast() {
        return view.peers().stream()
                .filter(peer -> peer.id().equals(view.self()) && peer.role().holdsData() == state.isWitness())
                .findFirst()
                .map(peer -> "is a " + peer.role()
                        + " for the others, and was not opened as one; remove it and add it again");
    }

    @Override
    public Membership membership() {
        return membership;
    }

    /** Stops taking appends and queries, and interrupts those that are being answered; the Ratis group is closed by its host. */
    @Override
    public void close() {
        appends.close();
        reads.close();
        health.close();
    }

    /** Closes the Ratis group. */
    void closeGroup() {
        view.open().ifPresent(RaftServer.Division::close);
    }

    /** Ratis could not open the group: lets go of all that was opened for it, so that it can be tried again. */
    void neverOpened(Exception failure) {
        close();
        try {
            machine.close();
        } catch (IOException | RuntimeException e) {
            failure.addSuppressed(e);
        }
        abandon();
    }

    /** After the Ratis group closed: answers whoever still waits. */
    void abandon() {
        appends.abandon();
    }
}
