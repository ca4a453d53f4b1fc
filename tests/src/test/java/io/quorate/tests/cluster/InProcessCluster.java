package io.quorate.tests.cluster;

import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.raft.RatisShardHost;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.service.ChunkService;
import io.quorate.statemachine.service.ClientService;
import io.quorate.statemachine.service.QuorateServices;
import io.quorate.statemachine.service.ServedNode;
import io.quorate.statemachine.service.ShardLocator;
import io.quorate.statemachine.service.ShipService;
import io.quorate.statemachine.service.StreamLimits;
import io.quorate.statemachine.shard.lifecycle.DiskSettings;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.identity.NodeIdentity;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.membership.MembershipPreset;
import io.quorate.wal.resource.HeapShares;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import io.quorate.wal.stripe.chunk.NodeChunks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.awaitility.Awaitility;

/**
 * A few nodes in this JVM, each with a port and a directory of its own. Election timeouts are long, since many tests share a
 * machine: what depends on them is measured by the benchmark, not tested. Not thread-safe.
 */
public final class InProcessCluster implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Path directory;
    private final ClusterId cluster = new ClusterId(UUID.randomUUID());
    private final Function<String, List<Supplier<Application>>> applications;
    private final UnaryOperator<NodeConfig> tuning;
    private final Map<String, ServerInterceptor> interceptors = new TreeMap<>();
    private final RocksDbStateStoreFactory stores = new RocksDbStateStoreFactory(RocksDbMemory.lan());
    private final Map<String, Peer> peers = new TreeMap<>();
    private final Map<String, RatisShardHost> running = new ConcurrentSkipListMap<>();
    private Consensus consensus = Partition.engine();

    public InProcessCluster(
            Path directory, List<Supplier<Application>> applications, UnaryOperator<NodeConfig> tuning) {
        this(directory, node -> applications, tuning);
    }

    /** @param applications of each node, by its name: for nodes that behave differently */
    public InProcessCluster(
            Path directory,
            Function<String, List<Supplier<Application>>> applications,
            UnaryOperator<NodeConfig> tuning) {
        this.directory = directory;
        this.applications = applications;
        this.tuning = tuning;
    }

    /** Chooses the engine of the shards that are bootstrapped from now on. */
    public InProcessCluster using(Consensus engine) {
        consensus = engine;
        return this;
    }

    /** Starts nodes n1, n2, ... and founds a shard on all of them. */
    public ShardDescriptor found(int nodes, String shard, String application) {
        return openEverywhere(shard, application, startAll(nodes));
    }

    /** The same for a shard that is to follow another one. */
    public ShardDescriptor foundStandby(int nodes, String shard, String application) {
        return openEverywhere(new ShardDescriptor(
                cluster, new ShardId(shard), Generation.FIRST, application, 1, true, startAll(nodes), Consensus.RAFT));
    }

    /** Bootstraps a shard on the first nodes of those that {@link #startAll} started, so that tests can share a cluster. */
    public ShardDescriptor bootstrap(int nodes, String shard, String application) {
        return openEverywhere(
                shard, application, peers.values().stream().limit(nodes).toList());
    }

    /** Starts nodes n1, n2, ... without a shard. */
    public List<Peer> startAll(int nodes) {
        List<Peer> members = new ArrayList<>();
        for (int i = 1; i <= nodes; i++) {
            members.add(define("n" + i));
        }
        members.forEach(peer -> start(peer.id().node().value()));
        return members;
    }

    /** Founds a further shard on nodes that run. */
    public ShardDescriptor openEverywhere(String shard, String application, List<Peer> members) {
        return openEverywhere(new ShardDescriptor(cluster, new ShardId(shard), Generation.FIRST, application, members));
    }

    private ShardDescriptor openEverywhere(ShardDescriptor shard) {
        ShardDescriptor descriptor = shard.withConsensus(consensus);
        descriptor.peers().forEach(peer -> found(peer.id().node().value(), descriptor));
        // The first voter leads, as after 'shards create'. This saves the wait for an election timeout.
        host(descriptor.voters().get(0).id().node().value()).leadFirst(descriptor.groupId());
        return descriptor;
    }

    private void found(String node, ShardDescriptor descriptor) {
        try {
            running.get(node).found(descriptor);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lets a node wait to be added to a shard. */
    public void open(String node, ShardDescriptor descriptor) {
        try {
            running.get(node).join(descriptor);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Gives a node a port and an incarnation. */
    public Peer define(String node) {
        PeerId id =
                new PeerId(new NodeId(node), new Incarnation(UUID.randomUUID().getLeastSignificantBits()));
        Peer peer = new Peer(id, "127.0.0.1:" + FreePorts.pick(1).get(0), Role.VOTER);
        peers.put(node, peer);
        return peer;
    }

    public RatisShardHost start(String node) {
        return startIn(cluster, node);
    }

    /** Starts a node as part of the given cluster, which need not be the one of its directory. */
    public RatisShardHost startIn(ClusterId claimed, String node) {
        Peer peer = peers.get(node);
        NodeConfig config = new NodeConfig(
                peer.id().node(),
                peer.address(),
                peer.address(),
                directory(node),
                stores,
                ApplicationCatalog.of(applications.apply(node)),
                RatisSettings.lan().withElectionTimeout(Duration.ofSeconds(1), Duration.ofSeconds(2)),
                DiskSettings.DEFAULT,
                Optional.empty(),
                MembershipPreset.LAN,
                List.of(),
                Optional.empty(),
                ChunkNodes.NONE,
                InstantSource.system());
        try {
            RatisShardHost host = new RatisShardHost(
                    tuning.apply(config),
                    new NodeIdentity(peer.id().node(), peer.id().incarnation(), Optional.of(claimed)),
                    shards -> services(node, shards),
                    Optional.empty(),
                    Periods.REAL,
                    HeapShares.ofJvm());
            running.put(node, host);
            return host;
        } catch (IOException e) {
            throw new UncheckedIOException("node " + node + " does not start", e);
        }
    }

    private GrpcServices.Customizer services(String node, RatisShardHost shards) {
        ServedNode self = new ServedNode(cluster, peers.get(node).id());
        ClientService clients = new ClientService(
                self, shards.shards(), ShardLocator.neighbours(shards.shards()), StreamLimits.DEFAULT);
        QuorateServices services = new QuorateServices(
                clients,
                new ShipService(
                        shards.shards(),
                        StreamLimits.DEFAULT,
                        shards.shards().preloads()::take,
                        shard -> List.of(),
                        Optional.empty(),
                        (standby, record) -> Optional.empty()),
                new ChunkService(self, new NodeChunks(directory(node).resolve("chunks"), 0)),
                (operation, json, principal) -> CompletableFuture.failedFuture(
                        new AdminException("UNKNOWN_OPERATION", "no operators here: " + operation)),
                HeapShares.ofJvm());
        return (builder, types) -> {
            services.customize(builder, types).intercept(Partition.HEARTBEATS).intercept(Partition.CONTROL_STREAMS);
            return interceptors.containsKey(node) ? builder.intercept(interceptors.get(node)) : builder;
        };
    }

    /** Puts something before all services of a node; before it starts. */
    public void intercept(String node, ServerInterceptor interceptor) {
        interceptors.put(node, interceptor);
    }

    /** A client that knows the nodes that run now. */
    public QuorateClient client(UnaryOperator<ClientConfig> tuned) {
        String[] seeds =
                running.keySet().stream().map(node -> peers.get(node).address()).toArray(String[]::new);
        return QuorateClient.create(tuned.apply(ClientConfig.of(seeds).withTimeout(PATIENCE)));
    }

    public ClusterId id() {
        return cluster;
    }

    /** Stops a node without checkpoints, so that its next start replays the log as after a crash. */
    public void stop(String node) {
        host(node).shards().served().setCheckpointTimeoutOnClose(Optional.empty());
        stopInOrder(node);
    }

    /** Stops a node as users do, with a checkpoint of each replica. */
    public void stopInOrder(String node) {
        try {
            running.remove(node).close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Path directory(String node) {
        return directory.resolve(node);
    }

    public Peer peer(String node) {
        return peers.get(node);
    }

    public List<String> runningNodes() {
        return List.copyOf(running.keySet());
    }

    public RatisShardHost host(String node) {
        return running.get(node);
    }

    public ManagedShard shard(String node, ShardDescriptor descriptor) {
        return running.get(node).shards().find(descriptor.shard()).orElseThrow();
    }

    /** The node that leads, as its shard: waits for one. */
    public ManagedShard leader(ShardDescriptor descriptor) {
        return shard(awaitLeader(descriptor), descriptor);
    }

    /** Makes one call on the leader, and repeats it on the next leader if a change of leaders {@linkplain LeaderEpoch#join interrupts} it. */
    public <T> T onLeader(ShardDescriptor descriptor, Function<ManagedShard, CompletableFuture<T>> call) {
        return LeaderEpoch.repeatAndGet(() -> {
            ManagedShard leader = leader(descriptor);
            return new LeaderEpoch(leader).join(call.apply(leader));
        });
    }

    /** Some running node that does not lead. */
    public String follower(ShardDescriptor descriptor) {
        String leader = awaitLeader(descriptor);
        return running.keySet().stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    /** The node that leads now, if any does. Of two that believe so, it is the one with the later epoch. */
    public Optional<String> leaderNow(ShardDescriptor descriptor) {
        return running.values().stream()
                .flatMap(host -> host.shards().find(descriptor.shard()).stream())
                .map(ManagedShard::status)
                .filter(LogStatus::leads)
                .max(Comparator.comparingLong(LogStatus::epoch))
                .map(status -> status.self().node().value());
    }

    /** Waits until a node leads and names it. */
    public String awaitLeader(ShardDescriptor descriptor) {
        return Awaitility.await("a leader of " + descriptor.shard())
                .atMost(PATIENCE)
                .until(() -> leaderNow(descriptor), Optional::isPresent)
                .orElseThrow();
    }

    /** Stops the nodes side by side, since each waits about a second for Ratis' log. */
    @Override
    public void close() {
        CompletableFuture.allOf(runningNodes().stream()
                        .map(node -> CompletableFuture.runAsync(
                                () -> stop(node), work -> new Thread(work, "stops-" + node).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }
}
