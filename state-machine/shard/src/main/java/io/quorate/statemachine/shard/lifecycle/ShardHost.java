package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.client.trace.CallLog;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.statemachine.rocksdb.IdleStores;
import io.quorate.statemachine.shard.NodeContext;
import io.quorate.statemachine.shard.NodeExecutors;
import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.statemachine.shard.address.AddressExchange;
import io.quorate.statemachine.shard.address.SharedFiles;
import io.quorate.statemachine.shard.compare.ReplicaComparisons;
import io.quorate.statemachine.shard.multimaster.CheckpointedStore;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.shard.salvage.Warrant;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShardDirectory;
import io.quorate.statemachine.store.identity.NodeIdentity;
import io.quorate.statemachine.store.own.OwnStores;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.ReplicaFeed;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.MultiMasterGroup;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ReplicaStore;
import io.quorate.wal.engine.Ticker;
import io.quorate.wal.engine.TransferBudget;
import io.quorate.wal.resource.BacklogRoom;
import io.quorate.wal.resource.HeapShares;
import io.quorate.wal.resource.WatchRoom;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Any number of shards in this process, on one port, each replicated by the engine that its descriptor names. Thread-safe. */
public final class ShardHost implements ShardDirectory, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ShardHost.class);

    private final HostSettings settings;
    private final HostDirectory directory;
    private final HostResources resources;
    private final Engines engines;
    private final Periods periods;
    private final NodeExecutors executors;
    private final AddressBook addresses = new AddressBook();
    private final HostConnections connections;
    private final Ticker ticker;
    private final HostSpace space;
    private final IdleTimeFile idleTimes;
    private final PreloadTable preloads;
    private final ShardLives lives;
    private final SoleProcess alone;
    private final NodeAuthority authority;
    private final ReplicaChecks checks;
    private final DamagedReplicas damaged;
    private volatile Consumer<MultiMasterReplica> handOverListener = replica -> {};
    private final ReplicaComparisons comparisons;
    private final HostListeners listeners = new HostListeners();
    private volatile Optional<PortEngine> port = Optional.empty();
    private volatile boolean stopping;

    /**
     * Creates a host that serves nothing until {@link #start}. The caller closes it, also if the start fails.
     *
     * @param identity of a node that is part of a cluster
     * @param exchange empty if the host uses only the addresses in its shards' configurations
     */
    public ShardHost(
            HostSettings settings,
            NodeIdentity identity,
            PortEngine.Provider raft,
            Optional<AddressExchange.Settings> exchange,
            Periods periods,
            TransferBudget transfers,
            HeapShares heap)
            throws IOException {
        this.settings = settings;
        this.periods = periods;
        Path root = HostDirectory.locate(settings.dataDirectory());
        this.directory = new HostDirectory(root, identity.cluster().orElseThrow(), identity.peer());
        this.engines = new Engines(Engines.discover(raft), directory, this::contextOf);
        this.executors = NodeExecutors.create(directory.self().node().value());
        this.ticker = new Ticker(
                executors.scheduler(),
                settings.tickMillis(),
                settings.electionTimeout().toMillis());
        this.connections = HostConnections.of(directory.cluster(), raft::connect, addresses, executors);
        DiskGuard disk = new DiskGuard(root, settings.disk().reserveBytes());
        this.resources = new HostResources(
                settings,
                directory,
                disk,
                new IdleStores(disk::isFull, heap).leavingFree(settings.disk().reserveBytes()),
                executors,
                addresses,
                connections.peers(),
                connections.transport(),
                transfers,
                heap,
                new BacklogRoom(heap),
                new WatchRoom(heap),
                new CallLog(directory.self().node().value()));
        this.idleTimes = new IdleTimeFile(directory.idleTimes());
        this.comparisons = new ReplicaComparisons(
                new ReplicaComparisons.Host(
                        directory.self(),
                        directory.shardFiles(),
                        this,
                        reader -> served().changed(reader),
                        addresses,
                        disk,
                        executors.background(),
                        this::setAside,
                        new SetAsideDirectory(settings.dataDirectory())),
                transportOf(ReplicaComparisons.PROTOCOL),
                executors.threads(),
                periods);
        this.preloads = new PreloadTable(settings, directory, disk);
        RecoveryFile recovery = new RecoveryFile(directory.recovery());
        LastCopies copies =
                new LastCopies(settings, directory, () -> soleProcess().contacts());
        this.lives = new ShardLives(
                settings, directory, engines, () -> soleProcess().checkNotRefused(), preloads, copies, this::serve);
        this.space = new HostSpace(directory.self(), directory, disk, lives.served(), executors);
        this.authority = new NodeAuthority(resources, lives, recovery, this::addressExchange, this::handedOver);
        this.checks = new ReplicaChecks(resources, lives);
        this.damaged = new DamagedReplicas(resources, lives, checks, authority::facts);
        this.alone = new SoleProcess(
                resources,
                recovery,
                lives,
                exchange,
                connections.transport().forEngine(AddressExchange.PROTOCOL),
                authority);
    }

    /**
     * Opens what the data directory holds, and starts serving.
     *
     * @throws IOException if the directory is foreign or of a newer version, or the port is taken
     */
    public void start() throws IOException {
        executors.threads().measureCpu(directory.self().node() + "-cpu");
        PortEngine raft = engines.startPort();
        port = Optional.of(raft);
        lives.read(alone::prepare);
        resources.disk().look();
        SharedFiles.dropDamaged(settings.dataDirectory(), directory.self());
        alone.check();
        comparisons.start(lives.table().descriptors());
        raft.listen(connections.serve(new PeerService(directory, lives, alone, executors, raft, () -> stopping)));
        lives.recover(executors.threads());
        checks.start();
        new HostTicks(resources, lives, alone, authority.exchange(), space, idleTimes, this::check).start(ticker);
        alone.start(executors.scheduler(), periods);
        log.info("[{}] serves {} shards at {}", directory.self(), all().size(), settings.listen());
    }

    private HostContext contextOf(String engine) {
        return new HostContext(resources, lives, this::serveMultiMaster, engine);
    }

    private void check() {
        comparisons.tick();
        damaged.tick();
    }

    public Periods periods() {
        return periods;
    }

    public ServedReplicas served() {
        return lives.served();
    }

    public TransferBudget transfers() {
        return resources.transfers();
    }

    public IdleStores idleStores() {
        return resources.idleStores();
    }

    /** Returns the heap that the queues of all listeners share. */
    public BacklogRoom backlogs() {
        return resources.backlogs();
    }

    public CallLog calls() {
        return resources.calls();
    }

    /** Returns the mutable list of a shard's listeners, which outlives its replicas. */
    public List<ReplicaFeed.Sink> listenersOf(ShardId shard) {
        served().wake(shard);
        return listeners.of(shard);
    }

    /** Sets what is told when a removed gossip replica has passed all its writes on. It must not block. */
    public void onHandedOver(Consumer<MultiMasterReplica> listener) {
        handOverListener = listener;
    }

    public void handedOver(MultiMasterReplica replica) {
        handOverListener.accept(replica);
    }

    public DamagedReplicas damaged() {
        return damaged;
    }

    public DeletionProofs proofs() {
        return new DeletionProofs(resources, lives, authority, comparisons);
    }

    public ReplicaComparisons comparisons() {
        return comparisons;
    }

    private ServedReplicas.Served serve(ShardFile file, Function<ReplicaDriver, ConsensusGroup> group) {
        UUID id = file.descriptor().groupId();
        ServedReplicas.Served served = assembly()
                .of(file, lives.marks(id), new OtherMembers(connections.peers(), lives, directory.self(), id), group);
        served.shard().activity().onWork(ticker::wake);
        idleTimes.find(id).ifPresent(served.shard().time()::offer);
        served.driver().state().feed().connect(listenersOf(file.descriptor().shard()));
        comparisons.attach(served.shard(), served.driver(), served.shard().group());
        return served;
    }

    /** Serves a replica of a shard without a leader, and returns its store. */
    private ReplicaStore serveMultiMaster(ShardDescriptor shard, MultiMasterGroup group) {
        CheckpointedStore store = assembly().multiMasterStore(shard);
        MultiMasterReplica replica = new MultiMasterReplica(
                shard, group, store, nodeContext(), assembly().multiMasterSchedule());
        HostListeners.warnOfGossip(directory.self(), shard.shard(), listenersOf(shard.shard()));
        comparisons.attach(replica, store.pins());
        lives.served().attach(replica);
        return store;
    }

    private ReplicaAssembly assembly() {
        return new ReplicaAssembly(resources, nodeContext(), checks, lives.table());
    }

    private NodeContext nodeContext() {
        return resources.nodeContext(authority::gateOf, lives::wantReopened);
    }

    /** @throws IllegalArgumentException if this node lacks the shard's engine or application, or that engine refuses its members or options */
    public void checkEngine(ShardDescriptor shard) {
        engines.check(shard);
        if (settings.newApplication(shard.application()) instanceof StatefulApplication stateful) {
            new OwnStores(settings.stores(), stateful, shard.shard(), shard.applyVersion()).checkpointInterval();
        }
    }

    /**
     * Begins to serve a new shard as one of its first members; may be repeated.
     *
     * @param firstState the fingerprint of the {@linkplain #preloads preloaded} state that it begins with, if any
     */
    public void found(ShardDescriptor descriptor, Optional<String> firstState) throws IOException {
        alone.checkNotRefused();
        engines.check(descriptor);
        lives.found(descriptor, firstState);
        authority.opened(descriptor);
    }

    /** Begins to serve an existing shard, empty and without a vote until its leader adds this node; may be repeated. */
    public void join(ShardDescriptor descriptor, Optional<String> firstState) throws IOException {
        alone.checkNotRefused();
        engines.check(descriptor);
        authority.setAsideIfRival(descriptor.shard());
        lives.join(descriptor, firstState);
        authority.opened(descriptor);
    }

    /** Lets {@link #preloads} take what is shipped to a shard that is not bootstrapped yet; may be repeated. */
    public void preload(ShardDescriptor descriptor) throws IOException {
        alone.checkNotRefused();
        engines.check(descriptor);
        lives.preload(descriptor);
    }

    /** Returns the states that restored shards are to begin with. */
    public PreloadTable preloads() {
        return preloads;
    }

    /** Has this replica begin the first election of a new shard; does nothing if there has been one. */
    public void leadFirst(UUID group) {
        lives.served().find(group).ifPresent(hosted -> hosted.shard().group().campaign());
    }

    /** Closes and opens a shard's group. If that fails, it is tried again in the background. */
    public void reopen(ShardId shard) throws IOException {
        alone.checkNotRefused();
        lives.reopen(shard);
    }

    /** Reopens a shard after a last checkpoint, as a restart of the node would. A new instance of its application then continues. */
    public void restart(ShardId shard) throws IOException {
        alone.checkNotRefused();
        lives.served().beginStop(shard, lives.table(), executors.threads());
        lives.reopen(shard);
    }

    /** Deletes a shard that an operator has removed, and notes that even if it was never served; may be repeated. */
    public void remove(ShardDescriptor descriptor) throws IOException {
        authority.setAsideIfRival(descriptor.shard());
        lives.remove(descriptor, Optional.of(Warrant.ordered()));
    }

    /** Takes this and earlier generations of a shard off this node, and sets aside what has no warrant; may be repeated. */
    public void remove(ShardDescriptor descriptor, Optional<Warrant> warrant) throws IOException {
        lives.remove(descriptor, warrant);
    }

    /** Stops serving a shard and deletes its data, unless it is of a later generation; may be repeated. */
    public void remove(ShardId shard, Generation last) throws IOException {
        lives.remove(shard, last, Optional.of(Warrant.ordered()));
    }

    /**
     * Removes a replica, open or closed, after keeping its data for {@code quorate salvage}; may be repeated.
     *
     * @throws IOException if the data cannot be kept; the replica is then closed, and not deleted
     */
    public void setAside(ShardDescriptor shard, String reason) throws IOException {
        lives.setAside(shard, reason);
    }

    /** Sets a copy of a replica aside, and continues to serve it; empty if it never held a write. */
    public Optional<SetAsideReplica> copyAside(ShardDescriptor shard, String reason) throws IOException {
        return lives.copyAside(shard, reason);
    }

    /** Deletes the replica of any generation up to the last one, and sets nothing aside; may be repeated. */
    public void delete(ShardId shard, Generation last) throws IOException {
        lives.delete(shard, last, Warrant.ordered());
    }

    /** Sets all replicas aside except that of the metadata. */
    public void setAsideAll(String reason) throws IOException {
        lives.setAsideAll(reason);
    }

    /** Waits while a node that was declared lost is setting its replicas aside. */
    public void awaitSetAside() throws InterruptedException {
        alone.awaitSetAside();
    }

    /** Says that a recovery has declared this node lost, if so. It may have no replica left that could report that. */
    public Optional<String> lossNotice() {
        return alone.lossNotice();
    }

    public HostedEntries entries() {
        return new HostedEntries(lives);
    }

    /** Returns whether a replica has stopped applying or logging entries. */
    public boolean isHalted(UUID group) {
        return lives.served().health(group).flatMap(ReplicaHealth::problem).isPresent();
    }

    public HostSpace space() {
        return space;
    }

    /** Tells other nodes that ask that this one is about to stop, so that none hands leadership to it. */
    public void announceStop() {
        stopping = true;
    }

    /** Asks another node whether it keeps serving; false if it is about to stop or does not answer within a second. */
    public CompletableFuture<Boolean> stays(Peer peer) {
        return connections.peers().stays(peer.address()).exceptionally(silent -> false);
    }

    @Override
    public Optional<ManagedShard> find(ShardId shard) {
        return lives.served().replica(shard);
    }

    @Override
    public Collection<ManagedShard> all() {
        return lives.served().replicas();
    }

    HostResources resources() {
        return resources;
    }

    SoleProcess soleProcess() {
        return alone;
    }

    ShardLives lives() {
        return lives;
    }

    /** Returns a transport on this node's port for an engine or another protocol. */
    public PeerTransport transportOf(String protocol) {
        return resources.transportOf(protocol);
    }

    /** Returns a transport for a protocol whose calls are small and periodic, and may be delivered twice. */
    public PeerTransport pollingTransportOf(String protocol) {
        return connections.polling(protocol, transportOf(protocol));
    }

    /** Returns whether this node pings another, which it does while they share a Raft or Paxos shard. */
    public boolean pings(NodeId node) {
        return lives.served().otherPeers().stream()
                .anyMatch(peer -> peer.id().node().equals(node));
    }

    /** Returns where the cluster's peers are now. */
    public AddressBook addresses() {
        return addresses;
    }

    /** Returns the addresses at which no node of this cluster answered the last greeting or exchange of facts. */
    public Set<String> silentAddresses() {
        return alone.silentAddresses();
    }

    /** Returns what fills the address book; empty if this host advertises no address. */
    public Optional<AddressExchange> addressExchange() {
        return alone.exchange();
    }

    /** Returns what decides whether the replicas here may serve. */
    public NodeAuthority authority() {
        return authority;
    }

    public NodeExecutors executors() {
        return executors;
    }

    /** Refuses new appends, waits for those in consensus, writes checkpoints, closes the engines and the port, and answers all that still waits. */
    @Override
    public void close() throws IOException {
        stopping = true;
        authority.close();
        checks.close();
        lives.stop();
        lives.served().beginStop(lives.table(), executors.threads());
        try {
            closeEngines();
        } finally {
            lives.served().all().forEach(hosted -> hosted.shard().abandon());
            idleTimes.close();
            comparisons.close();
            preloads.close();
            connections.peers().close();
            executors.close();
        }
    }

    private void closeEngines() throws IOException {
        try {
            engines.closeOthers();
        } finally {
            alone.exchange().ifPresent(AddressExchange::close);
            connections.closeStreams();
            if (port.isPresent()) {
                port.get().close();
            }
        }
    }
}
