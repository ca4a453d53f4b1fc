package io.quorate.statemachine.raft;

import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.client.net.StartingPort;
import io.quorate.statemachine.client.net.frames.Delivery;
import io.quorate.statemachine.client.net.frames.FramePort;
import io.quorate.statemachine.raft.compat.AbsentReplicas;
import io.quorate.statemachine.raft.compat.LazyWriteBuffers;
import io.quorate.statemachine.raft.compat.RatisDialer;
import io.quorate.statemachine.raft.compat.RatisGlobals;
import io.quorate.statemachine.raft.compat.RatisRoles;
import io.quorate.statemachine.raft.compat.VoteRequests;
import io.quorate.statemachine.raft.election.ElectionCrowd;
import io.quorate.statemachine.raft.group.ElectionTimes;
import io.quorate.statemachine.raft.group.LocalCalls;
import io.quorate.statemachine.raft.group.RaftRecipientCheck;
import io.quorate.statemachine.raft.group.RatisConnections;
import io.quorate.statemachine.raft.group.RatisNode;
import io.quorate.statemachine.raft.heartbeat.HeartbeatReceiver;
import io.quorate.statemachine.raft.replication.CheckpointService;
import io.quorate.statemachine.raft.replication.TermProbes;
import io.quorate.statemachine.raft.scan.ClosedRaftLog;
import io.quorate.statemachine.raft.scan.RaftLogScanner;
import io.quorate.statemachine.raft.storage.PurgedSegments;
import io.quorate.statemachine.raft.storage.RaftDirectory;
import io.quorate.statemachine.raft.sync.MustReopenException;
import io.quorate.statemachine.raft.sync.PeerMemory;
import io.quorate.statemachine.raft.sync.RaftSync;
import io.quorate.statemachine.raft.sync.SyncFailedException;
import io.quorate.statemachine.raft.sync.VoteRecord;
import io.quorate.statemachine.shard.lifecycle.ClosingGroups;
import io.quorate.statemachine.shard.lifecycle.FirstState;
import io.quorate.statemachine.shard.lifecycle.HostContext;
import io.quorate.statemachine.shard.lifecycle.PastVotes;
import io.quorate.statemachine.shard.lifecycle.PortEngine;
import io.quorate.statemachine.shard.lifecycle.ShardFile;
import io.quorate.statemachine.shard.peer.PeerMessage;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ClosedGroup;
import io.quorate.wal.engine.CpuShortage;
import io.quorate.wal.engine.RunningClock;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.engine.Ticker;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.resource.Slowdown;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One Ratis server with all Raft groups of a node. Its gRPC server is the node's port. */
final class RatisEngine implements PortEngine, OtherNodes.Shards {
    private static final Logger log = LoggerFactory.getLogger(RatisEngine.class);

    private final NodeConfig config;
    private final Supplier<GrpcServices.Customizer> services;
    private final FramePort frames;
    private final HostContext host;
    private final RaftDirectory directory;
    private final LocalCalls calls = new LocalCalls();
    private final RaftSync sync = new RaftSync(this::syncFailed);
    private final RatisConnections connections = new RatisConnections(this::server);
    private final AbsentReplicas absent = new AbsentReplicas(this::server);
    private final RatisGroups groups;
    private final OtherNodes nodes;
    private final RatisNode node;
    private final RatisDialer dialer;
    private final RunningClock clock;
    private final ElectionCrowd crowd;
    private final CpuShortage cpu;
    private final Ticker ticker;
    private final GroupResources resources;
    private final CheckpointService checkpoints;
    private final DivisionThreads divisionThreads;
    private final StartingPort starting;

    /** The revision of the address book at the last tick. */
    private long addressRevision;

    /** Null until {@link #listen} has built it. */
    private volatile RaftServer server;

    RatisEngine(NodeConfig config, Supplier<GrpcServices.Customizer> services, FramePort frames, HostContext host)
            throws IOException {
        this.frames = frames;
        this.config = config;
        this.services = services;
        this.host = host;
        this.divisionThreads =
                new DivisionThreads(host.self().toString(), threads -> all().anyMatch(group -> group.runsIn(threads)));
        sync.limitSnapshots(host.room());
        this.cpu = host.threads().cpu();
        this.crowd = new ElectionCrowd(cpu::slowdown);
        this.groups = new RatisGroups(this::server, calls, host.threads(), absent);
        this.dialer = new RatisDialer(
                host.addresses(),
                address -> GrpcWiring.connectForRatis(address, config.tls()),
                new VoteRequests(cpu::slowdown, sync::mayLead));
        RatisSettings settings = config.raft();
        this.ticker = new Ticker(
                host.executors().scheduler(),
                settings.tickMillis(),
                settings.electionTimeoutMin().toMillis());
        this.clock = RunningClock.system(
                settings.tickMillis(), settings.electionTimeoutMax().toMillis());
        this.directory = new RaftDirectory(host.directory(), settings.appenderBytes());
        Executor pool = host.threads().cachedPool(host.self().node() + "-raft", Stop.FINISH);
        this.resources = new GroupResources(
                ticker,
                pool,
                new LazyWriteBuffers(directory.root().resolve("zeros")),
                new LogCacheBudget(host.heap(), pool),
                crowd);
        directory.reveal();
        this.checkpoints = new CheckpointService(host, this::find, pool);
        host.transport().serve(checkpoints); // Before the port opens, or a leader would take this node for an old one.
        this.nodes = new OtherNodes(config.raft(), host, connections, dialer, this);
        this.node = new RatisNode(
                this::server,
                sync,
                calls,
                host.peers(),
                host.addresses(),
                host.executors(),
                nodes,
                settings.sendDelay(),
                new ElectionTimes(
                        settings.late(),
                        settings.overdue(),
                        settings.trust(),
                        settings.electionTimeoutMax(),
                        clock,
                        cpu::slowdown),
                nodes::slowdown,
                settings.startPatience(),
                frames.dialer(Delivery.OWN_THREAD));
        this.starting = new StartingPort(
                GrpcWiring.listenAddress(config.listen()),
                host.threads(),
                host.self().node() + "-starting");
        frames.beforeBind(starting::close);
    }

    private RaftServer server() {
        return server;
    }

    @Override
    public boolean holds(UUID group) {
        return directory.holds(group);
    }

    @Override
    public void scrub(UUID group, LongConsumer bytesRead) throws IOException {
        directory.scrub(group, bytesRead);
    }

    @Override
    public void inspect(UUID group) throws IOException {
        directory.ensureVote(group, host.file(group).state() == ShardFile.State.CREATING);
        directory.scan(group);
        new PurgedSegments(directory.of(group)).free();
    }

    @Override
    public void listen(List<ServerServiceDefinition> own) throws IOException {
        Parameters parameters = GrpcWiring.parameters(
                config.tls(),
                services.get(),
                own,
                List.of(absent, new RatisRoles(this::server), new TermProbes(this::server)));
        sync.install(parameters);
        new RaftRecipientCheck(host.self()).install(parameters);
        nodes.share(parameters);
        for (UUID group : host.groupsToKeepClosed()) {
            directory.hide(group);
        }
        try {
            server = build(parameters);
        } finally {
            directory.reveal();
        }
        dialer.install(server);
        crowd.setGroups(
                StreamSupport.stream(server.getGroupIds().spliterator(), false).count());
        ScheduledExecutorService scheduler = host.executors().scheduler();
        String name = "[" + host.self() + "] periodic work of Raft";
        PeriodicWork.onSharedInstants(scheduler, name, this::eachSecond, () -> 1000); // Opening many groups takes long.
        try {
            server.start();
        } catch (ExitUtils.ExitException e) {
            throw new IOException(
                    "cannot listen at " + config.listen() + ": "
                            + Throwables.getRootCause(e).getMessage(),
                    e);
        } catch (CompletionException e) {
            throw new IOException("a shard cannot be opened: " + e.getCause(), e);
        }
        for (RaftGroupId group : server.getGroupIds()) {
            if (host.file(group.getUuid()).state() == ShardFile.State.CREATING) {
                directory.sync(group.getUuid());
            }
        }
        nodes.start();

        ticker.start(this::tick, failure -> log.error("{} failed; it is tried again", name, failure));
    }

    private void eachSecond() {
        all().forEach(RatisGroup::adaptDivision);
        groups.releaseFailedUpdaters();
        if (server.getLifeCycleState() == LifeCycle.State.RUNNING) {
            crowd.setGroups(all().count());
        }
        crowd.setMetadataRecovering(all().anyMatch(RatisGroup::isRecoveringMetadata));
        all().forEach(RatisGroup::expireTransfers);
        checkpoints.expire();
    }

    private RaftServer build(Parameters parameters) throws IOException {
        RatisGlobals.initialize();
        RaftProperties properties = config.raft().fittedTo(host.heap()).toProperties(directory.root());
        InetSocketAddress address = GrpcWiring.listenAddress(config.listen());
        GrpcConfigKeys.Server.setHost(properties, address.getHostString());
        GrpcConfigKeys.Server.setPort(properties, address.getPort());
        GrpcWiring.install(frames, parameters, properties);
        return RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(host.self().toString()))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setProperties(properties)
                .setParameters(parameters)
                .setThreadGroup(divisionThreads)
                .setStateMachineRegistry(id -> {
                    config.raft().addForGroups(properties);
                    return stateMachineOrFailure(id);
                })
                .build();
    }

    private StateMachine stateMachineOrFailure(RaftGroupId id) {
        try {
            return stateMachine(id);
        } catch (RuntimeException | Error e) {
            if (server != null && server.getLifeCycleState() == LifeCycle.State.RUNNING) {
                throw e;
            }
            return new FailedMachine(e);
        }
    }

    /** Ratis asks for the state machine of each group that it opens. */
    private StateMachine stateMachine(RaftGroupId id) {
        host.file(id.getUuid()).memory().ifPresent(votes -> sync.remember(id, toMemory(votes)));
        return host.attach(id.getUuid(), driver -> new RatisGroup(driver, node, host, resources, checkpoints))
                .machine();
    }

    private Optional<RatisGroup> find(UUID group) {
        return host.group(group).filter(RatisGroup.class::isInstance).map(RatisGroup.class::cast);
    }

    private Stream<RatisGroup> all() {
        return host.groups().filter(RatisGroup.class::isInstance).map(RatisGroup.class::cast);
    }

    private boolean tick() {
        long now = System.nanoTime();
        clock.tick();
        resources.caches().check(now);
        boolean busy = crowd.advance(now);
        for (RatisGroup group : all().toList()) {
            busy |= group.tick(now);
        }

        followMoves();
        clock.expectTickIn(busy ? config.raft().tickMillis() : ticker.longestMillis());
        return busy;
    }

    private void followMoves() {
        dialer.forEachMoved(peer -> host.executors().workers().execute(() -> connections.renew(peer)));
        long revision = host.addresses().revision();
        if (revision != addressRevision) {
            addressRevision = revision;
            all().flatMap(group -> group.leader().stream())
                    .filter(leader -> !leader.id().equals(host.self()))
                    .forEach(leader -> nodes.watch(leader.address()));
        }
    }

    @Override
    public void open(ShardDescriptor shard, Start start) throws IOException {
        UUID group = shard.groupId();
        boolean creating = host.file(group).state() == ShardFile.State.CREATING;
        FirstState first = host.firstState(group);
        if (holds(group)) {
            groups.remove(group); // if an earlier attempt could not close it: the scan would cut a log that is in use
            directory.ensureVote(group, creating);
            directory.scan(group);
        } else if (first.fingerprint().isPresent()) {
            RaftLogScanner.format(first.directory(), FirstState.TERM);
            first.moveTo(directory.of(group));
        }
        Optional<RatisGroup> before = find(group);
        try {
            groups.add(shard, start == Start.BOOTSTRAP, !holds(group));
        } catch (IOException | RuntimeException e) {
            find(group).filter(made -> !before.equals(Optional.of(made))).ifPresent(made -> closeAfter(made, e));
            throw e;
        }
        if (creating) {
            syncOrClose(group);
        }
    }

    private void syncOrClose(UUID group) throws IOException {
        try {
            directory.sync(group);
        } catch (IOException e) {
            try {
                groups.remove(group);
            } catch (IOException stillOpen) {
                e.addSuppressed(stillOpen);
            }
            throw e;
        }
    }

    /** Ratis does not close the state machine of a group that it could not open. */
    private static void closeAfter(RatisGroup unopened, Exception failure) {
        try {
            unopened.machine().close();
        } catch (IOException | RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    @Override
    public boolean isUnconfigured(UUID group) throws IOException {
        return groups.isUnconfigured(group);
    }

    @Override
    public boolean hasClosed(UUID group) throws IOException {
        return groups.hasClosed(group);
    }

    @Override
    public void close(UUID group) throws IOException {
        groups.remove(group);
    }

    @Override
    public PastVotes votes(UUID group, Optional<PastVotes> earlier) {
        PeerMemory now = directory.memoryOf(group);
        PeerMemory all = earlier.map(RatisEngine::toMemory).map(now::and).orElse(now);
        return new PastVotes(all.vote().term(), all.vote().votedFor(), all.lastTerm(), all.lastIndex());
    }

    private static PeerMemory toMemory(PastVotes votes) {
        return new PeerMemory(new VoteRecord(votes.term(), votes.votedFor()), votes.lastTerm(), votes.lastIndex());
    }

    @Override
    public ClosedGroup closed(ShardDescriptor shard) {
        return new ClosedRaftLog(directory.of(shard.groupId()).resolve("current"), directory.maxEntryBytes());
    }

    @Override
    public Optional<ClosedGroup.Ordered> storedIn(ShardDescriptor shard, Path files) {
        return Optional.of(new ClosedRaftLog(files, directory.maxEntryBytes()));
    }

    @Override
    public void delete(UUID group) throws IOException {
        checkpoints.discard(group);
        directory.delete(group);
    }

    @Override
    public long[] answer(PeerMessage.Call call) {
        return find(call.group())
                .orElseThrow(() -> new ReadUnavailableException(
                        RejectReason.WRONG_IDENTITY, "no Raft group " + call.group() + " here"))
                .answer(call);
    }

    @Override
    public byte[] heartbeat(byte[] message) {
        return new HeartbeatReceiver(
                        host.cluster(),
                        this::server,
                        group -> find(group).filter(RatisGroup::isStarted).isPresent(),
                        this::leaderHeard,
                        config.raft().hasDefaultTimeouts())
                .take(message, cpu.slowdown());
    }

    private void leaderHeard(RaftGroupId group, Slowdown slowdown) {
        sync.leaderHeard(group);
        find(group.getUuid()).ifPresent(open -> open.elections().leaderReported(slowdown));
    }

    @Override
    public Set<Peer> otherPeers() {
        return host.otherPeers();
    }

    /** Groups that the node led need not wait until they miss its heartbeats. */
    @Override
    public void nodeGone(String address) {
        all().forEach(group -> group.elections().nodeGone(address));
    }

    @Override
    public void nodeBack() {
        all().forEach(group -> group.elections().nodeBack());
    }

    private void syncFailed(RaftGroupId group, SyncFailedException failure) {
        find(group.getUuid()).ifPresent(open -> open.syncFailed(failure));
        if (failure instanceof MustReopenException) {
            host.reopen(group.getUuid());
        }
    }

    @Override
    public void close() throws IOException {
        starting.close();
        if (server == null) {
            divisionThreads.release();
            return;
        }
        Set<Peer> others = host.otherPeers();
        List<Runnable> closings =
                all().map(group -> (Runnable) () -> group.closeDivision(absent)).toList();
        CompletableFuture<Void> closed = ClosingGroups.begin(host.threads(), closings);
        try {
            ClosingGroups.await(
                    () -> {
                        groups.releaseFailedUpdaters();
                        return closed.isDone();
                    },
                    ClosingGroups.PATIENCE,
                    "some group of " + host.self());
        } catch (IOException e) {
            log.warn("[{}] not all groups could be closed; they are with the server", host.self(), e);
        }
        // A leader that gave up while it was sending leaves streams open, and Ratis would wait three seconds for each.
        others.forEach(peer -> connections.renew(peer.id()));
        try {
            server.close();
        } finally {
            divisionThreads.release();
            resources.buffers().close();
        }
    }
}
