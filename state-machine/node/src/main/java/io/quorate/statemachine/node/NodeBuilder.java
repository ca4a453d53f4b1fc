package io.quorate.statemachine.node;

import io.opentelemetry.api.OpenTelemetry;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.client.net.NodeAddress;
import io.quorate.statemachine.client.trace.CallSettings;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.protocol.BootstrapPlan;
import io.quorate.statemachine.cluster.ship.ShippingConfig;
import io.quorate.statemachine.node.ops.ExpectedModules;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.rocksdb.NodeStores;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.rocksdb.RowCaching;
import io.quorate.statemachine.shard.lifecycle.DiskSettings;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.topology.route.Route;
import io.quorate.wal.archive.AllowedPlaces;
import io.quorate.wal.io.Cleanup;
import io.quorate.wal.membership.MembershipPreset;
import io.quorate.wal.resource.HeapShares;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Configures and starts a {@link QuorateNode}. The defaults suit a few shards on a local network. Each setter throws {@link
 * IllegalArgumentException} for an invalid value. Nothing is opened before {@link #start}, which may be called again to restart a node
 * that was closed. Not thread-safe.
 */
@Stable
public final class NodeBuilder {
    private final NodeId node;
    private final String address;
    private final Path dataDirectory;

    private String listen;
    private ApplicationCatalog applications = ApplicationCatalog.builtIn();
    private Optional<TlsFiles> tls = Optional.empty();
    private Optional<AccessPolicy> access = Optional.empty();
    private List<String> seeds = List.of();
    private Optional<RocksDbMemory> memory = Optional.empty();
    private Optional<Boolean> directIo = Optional.empty();
    private RowCaching rowCache = RowCaching.ON;
    private Optional<StateStoreFactory> stores = Optional.empty();
    private RatisSettings raft = RatisSettings.lan();
    private DiskSettings disk = DiskSettings.DEFAULT;
    private ShippingConfig shipping = ShippingConfig.NONE;
    private Optional<List<String>> archivePlaces = Optional.empty();
    private MembershipPreset membership = MembershipPreset.LAN;
    private List<String> initialPeers = List.of();
    private final List<BootstrapPlan.InitialShard> initialShards = new ArrayList<>();
    private final List<BootstrapPlan.InitialRoute> initialRoutes = new ArrayList<>();
    private Optional<ServerInterceptor> interceptor = Optional.empty();
    private ExpectedModules expectedModules = ExpectedModules.NONE;
    private Periods periods = Periods.REAL;
    private HeapShares heap = HeapShares.ofJvm();
    private CallSettings calls = CallSettings.DEFAULT;
    private boolean allowAnybody;

    NodeBuilder(NodeId node, String address, Path dataDirectory) {
        NodeAddress.checkAdvertised(address);
        this.node = node;
        this.address = address;
        this.listen = address;
        this.dataDirectory = Objects.requireNonNull(dataDirectory, "dataDirectory");
    }

    /** Binds another {@code host:port} than the advertised one, for example {@code 0.0.0.0:7001}. */
    public NodeBuilder listen(String hostAndPort) {
        Peer.checkAddress(hostAndPort);
        this.listen = hostAndPort;
        return this;
    }

    /** Adds an application with a name of its own. The factory must return a new instance on each call, since each replica gets one. */
    public NodeBuilder application(Supplier<? extends Application> factory) {
        return applications(applications.with(factory));
    }

    /** Replaces all applications, which are {@code kv} and {@code log} at first. The metadata shard needs {@code kv}. */
    public NodeBuilder applications(ApplicationCatalog catalog) {
        catalog.create(MetadataShard.APPLICATION);
        this.applications = catalog;
        return this;
    }

    /** Secures all connections. Without mutual TLS and an {@link #access} policy, the node listens only on a loopback address, unless you {@link #allowAnybody}. */
    public NodeBuilder tls(TlsFiles files) {
        this.tls = Optional.of(files);
        return this;
    }

    /**
     * Lets the node listen on any address without an {@link #access} policy. Anyone who reaches its port can then administer the cluster
     * and act as a node; with mutual {@link #tls}, that takes any certificate of the CA. Use it only if all such callers are trusted.
     */
    public NodeBuilder allowAnybody() {
        this.allowAnybody = true;
        return this;
    }

    /** Restricts callers to their roles. It needs mutual {@link #tls}; {@link QuorateNode#access} can replace the policy later. */
    public NodeBuilder access(AccessPolicy policy) {
        this.access = Optional.of(policy);
        return this;
    }

    /** Sets the {@code host:port} of nodes to try if no node of the cluster is at its last known address. */
    public NodeBuilder seeds(List<String> addresses) {
        addresses.forEach(NodeAddress::parse);
        this.seeds = List.copyOf(addresses);
        return this;
    }

    /**
     * Lets the cluster form itself once all these nodes run with the same peers and {@linkplain #initialShard shards}, in any order. A
     * node forms no cluster if an initial peer or one of its {@link #seeds} knows of one, or does not answer. Once the cluster is formed,
     * the lists have no effect.
     *
     * @param peers the {@code host:port} of each initial node; all become voters
     */
    public NodeBuilder bootstrap(List<String> peers) {
        this.initialPeers = new BootstrapPlan(peers, List.of()).peers();
        return this;
    }

    /** Adds a Raft shard that the {@link #bootstrap} creates on all initial peers. */
    public NodeBuilder initialShard(String name, String application) {
        return initialShard(name, application, Consensus.RAFT);
    }

    /** Adds an initial shard with the given engine. */
    public NodeBuilder initialShard(String name, String application, Consensus engine) {
        initialShards.add(new BootstrapPlan.InitialShard(new ShardId(name), application, engine));
        return this;
    }

    /**
     * Adds a route that the {@link #bootstrap} creates. It may name only {@linkplain #initialShard initial shards}, and needs a name that no
     * shard has. A later split or {@code topology apply} changes it as any other, and a restart does not undo that.
     */
    public NodeBuilder initialRoute(String name, Route route) {
        initialRoutes.add(new BootstrapPlan.InitialRoute(new ShardId(name), route));
        return this;
    }

    void replaceApplication(Supplier<? extends Application> build) {
        ApplicationCatalog before = applications;
        String name = build.get().name();
        before.create(name);
        applications(ApplicationCatalog.of(before.names().stream()
                        .filter(other -> !other.equals(name))
                        .<Supplier<Application>>map(other -> () -> before.create(other))
                        .toList())
                .with(build));
    }

    void intercept(ServerInterceptor calls) {
        this.interceptor = Optional.of(calls);
    }

    void expect(ExpectedModules modules) {
        this.expectedModules = modules;
    }

    void periods(Periods chosen) {
        this.periods = chosen;
    }

    HeapShares heap() {
        return heap;
    }

    NodeExtras extras() {
        Optional<BootstrapPlan> plan = initialPeers.isEmpty() && initialShards.isEmpty() && initialRoutes.isEmpty()
                ? Optional.empty()
                : Optional.of(new BootstrapPlan(initialPeers, initialShards, initialRoutes));
        return new NodeExtras(plan, interceptor, shipping(), expectedModules, periods, heap, calls, allowAnybody);
    }

    /** Sizes RocksDB's caches and write buffers; the default is {@link RocksDbMemory#forMachine}. It has no effect with {@link #stores}. */
    public NodeBuilder memory(RocksDbMemory budget) {
        this.memory = Optional.of(Objects.requireNonNull(budget, "budget"));
        return this;
    }

    /**
     * Sets the heap from which the node sizes its caches and buffers, for a program that needs much of the heap itself or runs several nodes.
     * The default, and the most that takes effect, is the JVM's whole heap. It is not a hard limit, and does not reach your own {@link #stores}.
     *
     * @param bytes at least 32 MiB
     */
    public NodeBuilder heapBudgetBytes(long bytes) {
        this.heap = HeapShares.atMost(bytes);
        return this;
    }

    /**
     * With true, RocksDB's files bypass the page cache, unless the file system refuses that. With false, they never do. By default, only
     * checks for damage bypass it. It has no effect with {@link #stores}.
     */
    public NodeBuilder directIo(boolean enabled) {
        this.directIo = Optional.of(enabled);
        return this;
    }

    /** Chooses whether a part of the {@link #memory} caches rows; the default is {@link RowCaching#ON}. It has no effect with {@link #stores}. */
    public NodeBuilder rowCache(RowCaching caching) {
        this.rowCache = Objects.requireNonNull(caching, "caching");
        return this;
    }

    /** Uses the caller's storage engine, which the caller closes after the node. By default the node opens and closes RocksDB. */
    public NodeBuilder stores(StateStoreFactory factory) {
        this.stores = Optional.of(factory);
        return this;
    }

    /** Sets the timings and batch limits of consensus; the default is {@link RatisSettings#lan}. */
    public NodeBuilder raft(RatisSettings settings) {
        this.raft = Objects.requireNonNull(settings, "settings");
        return this;
    }

    /** Checkpoints a changed shard after this time or this much log, whichever comes first; the defaults are 60 s and 512 MiB. */
    public NodeBuilder checkpointEvery(Duration interval, long logBytes) {
        this.disk = disk.withCheckpoints(interval, logBytes);
        return this;
    }

    /** Refuses appends while the disk has less free space than this; the default is 64 MiB. */
    public NodeBuilder diskReserveBytes(long bytes) {
        this.disk = disk.withReserve(bytes);
        return this;
    }

    /** Configures standbys over HTTP and the stores of archives. Standbys over gRPC need no setting, and archives in directories only {@link #archivePlaces}. */
    @Internal
    public NodeBuilder shipping(ShippingConfig config) {
        this.shipping = Objects.requireNonNull(config, "config");
        return this;
    }

    /**
     * Lets this node write and read archives only at or below these places, for every caller. By default it starts and reads none.
     *
     * @param places absolute directories, or {@code s3://bucket/prefix}; empty to allow no archive
     * @throws IllegalArgumentException if one of them has another form
     */
    public NodeBuilder archivePlaces(List<String> places) {
        places.forEach(AllowedPlaces::checkForm);
        this.archivePlaces = Optional.of(List.copyOf(places));
        return this;
    }

    /** Sets the timings of the membership protocol; the default is {@link MembershipPreset#LAN}. */
    public NodeBuilder membership(MembershipPreset preset) {
        this.membership = Objects.requireNonNull(preset, "preset");
        return this;
    }

    /** Sets how long a call of tables takes on this node before it is kept and logged as slow. It is from 1 ms to 1 h, and 500 ms by default. */
    public NodeBuilder slowCall(Duration threshold) {
        this.calls = new CallSettings(threshold, calls.telemetry());
        return this;
    }

    /** Sends the spans of traced calls to this instance, and not to the global one. The caller closes it after the node. */
    public NodeBuilder openTelemetry(OpenTelemetry telemetry) {
        this.calls = new CallSettings(calls.slow(), Optional.of(telemetry));
        return this;
    }

    public NodeId node() {
        return node;
    }

    /** Returns the advertised {@code host:port}. */
    public String address() {
        return address;
    }

    public Path dataDirectory() {
        return dataDirectory;
    }

    public String listen() {
        return listen;
    }

    public long diskReserveBytes() {
        return disk.reserveBytes();
    }

    public Optional<TlsFiles> tls() {
        return tls;
    }

    public Optional<AccessPolicy> access() {
        return access;
    }

    @Internal
    public ShippingConfig shipping() {
        return archivePlaces.map(shipping::withArchivePlaces).orElse(shipping);
    }

    public MembershipPreset membership() {
        return membership;
    }

    /**
     * Starts the node. A new node then waits for its {@link #bootstrap}, or for {@link ClusterAdmin} to make it part of a cluster.
     * If the start fails, it throws the first cause and nothing stays open, so it may be tried again.
     *
     * @throws IllegalArgumentException if there are initial shards but no peers, or a shard is listed twice or lacks its application, or
     *     if the node would listen beyond loopback without mutual TLS
     * @throws io.quorate.statemachine.store.identity.DataDirectoryException if the data directory is another node's, in use, damaged or newer
     * @throws IOException if a shard's directory is damaged or the port is taken
     */
    public QuorateNode start() throws IOException {
        if (stores.isPresent()) {
            return start(stores.get(), () -> {});
        }
        RocksDbMemory budget = memory.orElseGet(RocksDbMemory::forMachine);
        RocksDbStateStoreFactory rocksDb = NodeStores.open(budget, directIo, rowCache, heap);
        try {
            return start(rocksDb, rocksDb::close);
        } catch (Exception | Error e) {
            Cleanup.after(e, rocksDb::close);
            throw e;
        }
    }

    private QuorateNode start(StateStoreFactory engine, Closeable owned) throws IOException {
        return QuorateNode.start(config(engine), extras(), owned);
    }

    NodeConfig config(StateStoreFactory engine) {
        return new NodeConfig(
                node,
                address,
                listen,
                dataDirectory,
                engine,
                applications,
                raft,
                disk,
                tls,
                membership,
                seeds,
                access,
                ChunkNodes.NONE,
                InstantSource.system());
    }
}
