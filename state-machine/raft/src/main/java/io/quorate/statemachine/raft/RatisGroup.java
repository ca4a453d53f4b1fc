package io.quorate.statemachine.raft;

import io.quorate.statemachine.raft.compat.AbsentReplicas;
import io.quorate.statemachine.raft.compat.LogCache;
import io.quorate.statemachine.raft.compat.PauseAwareTimeouts;
import io.quorate.statemachine.raft.compat.RatisThreads;
import io.quorate.statemachine.raft.compat.UpdaterSignal;
import io.quorate.statemachine.raft.election.Campaign;
import io.quorate.statemachine.raft.election.Candidacy;
import io.quorate.statemachine.raft.election.WitnessLeader;
import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.raft.group.RatisNode;
import io.quorate.statemachine.raft.group.ReadProbe;
import io.quorate.statemachine.raft.replication.CheckpointFetch;
import io.quorate.statemachine.raft.replication.CheckpointService;
import io.quorate.statemachine.raft.replication.InvitedFetch;
import io.quorate.statemachine.raft.replication.RaftContext;
import io.quorate.statemachine.raft.replication.Senders;
import io.quorate.statemachine.raft.replication.UnreadableLog;
import io.quorate.statemachine.raft.storage.PurgedSegments;
import io.quorate.statemachine.raft.storage.RaftLogMerge;
import io.quorate.statemachine.raft.storage.SnapshotRequests;
import io.quorate.statemachine.raft.sync.LogRoom;
import io.quorate.statemachine.raft.sync.MustReopenException;
import io.quorate.statemachine.raft.sync.RaftSync;
import io.quorate.statemachine.raft.sync.SyncFailedException;
import io.quorate.statemachine.shard.lifecycle.HostContext;
import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.statemachine.shard.peer.PeerMessage;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.GroupVoters;
import io.quorate.wal.engine.LeaderContact;
import io.quorate.wal.engine.LogProgress;
import io.quorate.wal.engine.Proposal;
import io.quorate.wal.log.Membership;
import io.quorate.wal.recovery.LogSalvage;
import io.quorate.wal.resource.Slowdown;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.LifeCycle;

/** One Ratis division as a {@link ConsensusGroup}, from one opening until it closes. Thread-safe. */
final class RatisGroup implements ConsensusGroup, CheckpointService.Group {
    /** The time from Ratis' decision to purge until its log thread has done so. */
    private static final long PURGE_SECONDS = 1;

    private final RaftContext context;
    private final RatisNode node;
    private final RaftGroupId id;
    private final RaftView view;
    private final Machine machine;
    private final ReadProbe probe;
    private final RatisMembership membership;
    private final RatisProposals proposals;
    private final Candidacy candidacy;
    private final Campaign campaign;
    private final GroupElections elections;
    private final WitnessLeader witness;
    private final GroupResources resources;
    private final EarlyPurge purge;
    private final InvitedFetch invited;
    private final LogRoom logRoom;
    private CompletableFuture<Void> discarding = CompletableFuture.completedFuture(null);
    private volatile CompletableFuture<Void> freed = CompletableFuture.completedFuture(null);

    /** The state machine of a hosted shard. */
    private final class Machine extends RatisStateMachineAdapter implements RaftContext.Source {
        private final Runnable reopen;
        private volatile boolean snapshotWaits;

        Machine(ReplicaDriver driver, RaftSync sync, Runnable reopen) {
            super(driver, sync);
            this.reopen = reopen;
        }

        @Override
        public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
            super.initialize(server, groupId, storage);
            durability().orElseThrow().install().takeFetchedFrom(invited::take);
            // The metadata is small and vital, and a witness's log has a retention limit.
            if (!context.state().descriptor().shard().equals(ShardId.METADATA)
                    && !context.state().isWitness()) {
                durability().orElseThrow().group().limitLog(logRoom);
            }
            resources.install(server.getDivision(groupId), elections.timeouts(), purge);
        }

        /**
         * Ratis closes a newcomer whose election timeout ends before it has the configuration that adds it, and likewise a voter that has
         * the one that removes it. Its vote may be needed, so it is reopened, and then waits for a leader without a timeout.
         */
        @Override
        public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
            super.notifyServerShutdown(role, allServer);
            if (!allServer && view.mayOnlyVote() && !context.health().isLogBroken()) {
                reopen.run();
            }
        }

        @Override
        public void pause() {
            super.pause();
            snapshotWaits = true;
        }

        @Override
        public void reinitialize() throws IOException {
            snapshotWaits = false;
            super.reinitialize();
            invited.installed();
        }

        /**
         * A received snapshot can purge the segment that the apply thread is about to read, and Ratis then closes the division. The
         * replica is reopened from that snapshot.
         */
        @Override
        public void close() throws IOException {
            invited.close();
            super.close();
            if (snapshotWaits
                    && !context.health().isClosing()
                    && !context.health().isLogBroken()) {
                reopen.run();
            }
        }

        @Override
        public RaftContext context() {
            return context;
        }

        @Override
        public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId newLeader) {
            super.notifyLeaderChanged(member, newLeader);
            elections.leaderChanged(member.getPeerId().equals(newLeader));
            if (!member.getPeerId().equals(newLeader)) {
                view.leader().map(Peer::address).ifPresent(node.nodes()::watch);
            }
        }
    }

    RatisGroup(
            ReplicaDriver driver,
            RatisNode node,
            HostContext host,
            GroupResources resources,
            CheckpointService checkpoints) {
        ShardDescriptor shard = driver.state().descriptor();
        UUID group = shard.groupId();
        this.resources = shard.shard().equals(ShardId.METADATA) ? resources.withPrecedence() : resources;
        this.node = node;
        this.id = RaftGroupId.valueOf(group);
        this.machine = new Machine(driver, node.sync(), () -> host.reopen(group));
        this.view = new RaftView(
                node.server(),
                id,
                node.addresses(),
                () -> machine.durability().map(log -> log.log().truncations()).orElse(-1L));
        machine.fetchWith(new CheckpointFetch(driver, view, host, checkpoints));
        this.invited = new InvitedFetch(driver, view, checkpoints, host.room(), () -> host.reopen(group));
        this.logRoom = new LogRoom(host.room(), this::lastIndex, driver::noteActivity);
        Senders senders = new Senders(node.sendDelay(), new UnreadableLog(view, () -> host.checkpoint(group)));
        this.context = new RaftContext(view, driver.state(), driver.health(), senders, node, checkpoints);
        this.probe = new ReadProbe(view, group, node.peers(), senders);
        senders.reportTo(probe);
        this.campaign = new Campaign(context);
        this.elections = new GroupElections(context, group, campaign, this.resources.crowd());
        Executor workers = node.executors().workers();
        Duration election = node.times().longest();
        this.membership = new RatisMembership(context, driver, workers);
        this.proposals = new RatisProposals(context, membership);
        this.candidacy = new Candidacy(
                shard.shard(),
                membership,
                () -> senders.handOn(System.nanoTime() + node.times().late().toNanos(), workers),
                workers,
                CompletableFuture.delayedExecutor(election.toMillis(), TimeUnit.MILLISECONDS, workers),
                () -> host.reopen(group));
        this.witness = new WitnessLeader(context, campaign);
        this.purge = new EarlyPurge(this, driver.state(), () -> host.checkpoint(group), resources.serverPool());
    }

    /** The log is empty after a checkpoint was installed. */
    private long lastIndex() {
        return Math.max(progress().logged(), state().appliedIndex().value());
    }

    /** Returns true for the metadata shard while it lacks a leader, or has not applied any entry of that leader. */
    boolean isRecoveringMetadata() {
        return state().descriptor().shard().equals(ShardId.METADATA)
                && view.open()
                        .filter(division -> division.getInfo().getLeaderId() == null
                                || machine.getLastAppliedTermIndex().getTerm() < epoch())
                        .isPresent();
    }

    GroupElections elections() {
        return elections;
    }

    StateMachine machine() {
        return machine;
    }

    @Override
    public Status status() {
        DivisionInfo info = view.open().map(RaftServer.Division::getInfo).orElse(null);
        if (info == null || info.getLifeCycleState().isClosingOrClosed()) {
            return Status.CLOSED;
        }
        if (info.isLeaderReady()) {
            return Status.LEADER;
        }
        return info.isLeader() ? Status.ELECTED : Status.FOLLOWER;
    }

    @Override
    public long epoch() {
        return view.open().map(division -> division.getInfo().getCurrentTerm()).orElse(0L);
    }

    @Override
    public Optional<Peer> leader() {
        return view.leader();
    }

    @Override
    public List<Peer> peers() {
        return view.peers();
    }

    @Override
    public GroupVoters voters() {
        return view.members();
    }

    @Override
    public long receivedBytes() {
        long pushed =
                machine.durability().map(log -> log.install().receivedBytes()).orElse(0L);
        return Math.max(pushed, invited.receivedBytes());
    }

    @Override
    public LogProgress progress() {
        return view.progress(receivedBytes());
    }

    @Override
    public LogProgress glance() {
        return view.glance();
    }

    @Override
    public long announcedCommit() {
        long elsewhere = view.open().isEmpty() ? -1 : node.sync().committedElsewhere(id);
        return Math.max(glance().committed(), elsewhere);
    }

    @Override
    public Optional<String> problem() {
        long applied = state().appliedIndex().value();
        return context.senders()
                .unreadable()
                .problem()
                .or(invited::problem)
                .or(() -> machine.durability().flatMap(log -> log.install().problem(applied)))
                .or(() -> logRoom.problem(applied));
    }

    @Override
    public boolean waitsForRoom() {
        return logRoom.problem(state().appliedIndex().value()).isPresent();
    }

    @Override
    public Optional<String> followerProblem() {
        return context.senders().problem();
    }

    @Override
    public void propose(Proposal proposal) {
        proposals.propose(proposal);
    }

    @Override
    public CompletableFuture<Long> readIndex() {
        resources.ticker().wake();
        return probe.readIndex();
    }

    @Override
    public CompletableFuture<Long> durableOn(Peer voter, long epoch, long index) {
        return probe.durableOn(voter, epoch, index);
    }

    @Override
    public Optional<ChosenEntry> read(long index) throws IOException {
        return Optional.ofNullable(view.log().get(index)).map(RatisStateMachineAdapter::chosen);
    }

    @Override
    public LogSalvage salvage() throws IOException {
        return new RaftLogMerge(
                RaftLogMerge.extentOf(view.log(), context.state().checkpoints().newest()), this::read);
    }

    @Override
    public long logBytes() {
        return view.logBytes();
    }

    /** A witness first asks the voters how far its checkpoint may go. */
    @Override
    public CompletableFuture<Void> prepareCheckpoint() {
        AppliedState state = context.state();
        return state.isWitness()
                ? context.witnesses()
                        .heldByVoters(
                                state.appliedIndex().value(), node.executors().workers())
                        .thenAccept(
                                held -> held.ifPresent(entry -> state.heldByVoters(entry.getTerm(), entry.getIndex())))
                : CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> compact(Duration timeout) {
        Optional<PurgedSegments> segments = view.open()
                .map(division ->
                        division.getRaftStorage().getStorageDir().getRoot().toPath())
                .map(PurgedSegments::new);
        segments.ifPresent(PurgedSegments::hold);
        Executor afterPurge = CompletableFuture.delayedExecutor(
                PURGE_SECONDS, TimeUnit.SECONDS, node.executors().background());
        RaftServer server = node.server().get();
        return SnapshotRequests.send(
                        timeout,
                        millis -> server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                                node.calls().clientId(),
                                server.getId(),
                                id,
                                node.calls().nextCallId(),
                                millis,
                                1)))
                .whenComplete((reply, failure) ->
                        segments.ifPresent(held -> freed = CompletableFuture.runAsync(held::free, afterPurge)))
                .thenAccept(reply -> {});
    }

    @Override
    public CompletableFuture<Void> compactedFilesGone() {
        return freed;
    }

    @Override
    public void closeSegment() {
        new LogCache(view.division()).closeSegmentAt(1);
    }

    @Override
    public Membership membership() {
        return membership;
    }

    @Override
    public void setElectable(boolean electable) {
        if (electable) {
            candidacy.campaignAgain();
        } else {
            candidacy.abdicate();
        }
    }

    @Override
    public void campaign() {
        campaign.first();
    }

    @Override
    public Optional<LeaderContact> leaderContact() {
        Optional<Duration> since =
                status() == Status.LEADER ? view.majoritySilence() : node.sync().leaderSilence(id);
        return since.map(heard -> new LeaderContact(heard, node.times().longest()));
    }

    @Override
    public void hurry() {
        context.senders().hurry();
        elections.want();
    }

    /** Answers another member's question about this replica's elections or log. */
    long[] answer(PeerMessage.Call call) {
        if (call.operation() == PeerMessage.Operation.LEADER_GONE) {
            return new long[] {elections.agrees(call.index()) ? 1 : 0, 0, 0};
        }
        if (call.operation() == PeerMessage.Operation.RUNS) {
            PeerCalls.Running running =
                    context.health().problem().isEmpty() ? view.running() : PeerCalls.Running.WILL_NOT;
            return new long[] {running.ordinal(), 0, 0};
        }
        PeerCalls.LogState log = view.logState(call.index());
        return new long[] {log.term(), log.flushedIndex(), log.termAtIndex()};
    }

    /** Returns true if the next call is needed within a few milliseconds. */
    boolean tick(long nowNanos) {
        probe.tick();
        if (context.state().isWitness()) {
            witness.look(nowNanos);
        }
        boolean late = elections.tick(nowNanos);
        return probe.hasOpenRounds() || late || context.state().isWitness() && view.leads();
    }

    boolean runsIn(ThreadGroup threads) {
        return view.open()
                .filter(division -> !division.getInfo().getLifeCycleState().isClosingOrClosed())
                .filter(division -> division.getThreadGroup() == threads)
                .isPresent();
    }

    /** Returns whether Ratis has created the division, and it is not being closed. */
    boolean isStarted() {
        return machine.durability().isPresent() && !context.health().isClosing();
    }

    @Override
    public AppliedState state() {
        return context.state();
    }

    @Override
    public InvitedFetch invited() {
        return invited;
    }

    /** Gives up the checkpoints that no leader sends any more. One thread calls this about once a second. */
    void expireTransfers() {
        long now = System.nanoTime();
        if (machine.getLifeCycleState() == LifeCycle.State.RUNNING) {
            invited.expire(now);
        }
        machine.durability()
                .filter(log -> isStarted()
                        && !log.isClosing()
                        && discarding.isDone()
                        && log.install().isAbandoned(now))
                .ifPresent(log -> discarding =
                        CompletableFuture.runAsync(log.group()::discardAbandonedSnapshot, resources.serverPool()));
    }

    /** Called about once a second. */
    void adaptDivision() {
        view.open().ifPresent(division -> {
            UpdaterSignal.replace(division);
            RetryCaches.empty(division);
            Slowdown slowdown = node.times().slowdown().get();
            if (slowdown.isShort()) {
                PauseAwareTimeouts.endFirstElection(division);
            }
            candidacy.check(() -> RatisThreads.isElecting(division.getThreadGroup()), slowdown);
        });
    }

    /** A vote, a term or a snapshot could not be made durable, or this replica must not lead: it must not continue. */
    void syncFailed(SyncFailedException failure) {
        if (!(failure instanceof MustReopenException)) {
            context.health().logFailed(failure);
        }
        node.executors().background().execute(() -> view.open().ifPresent(RaftServer.Division::close));
    }

    void closeDivision(AbsentReplicas absent) {
        view.open().ifPresent(division -> absent.close(id, division::close));
    }
}
