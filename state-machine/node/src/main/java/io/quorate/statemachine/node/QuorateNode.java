package io.quorate.statemachine.node;

import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.ShardListener;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.net.library.Library;
import io.quorate.statemachine.cluster.bootstrap.ClaimFile;
import io.quorate.statemachine.cluster.bootstrap.ClusterBootstrap;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.rpc.NodeProblems;
import io.quorate.statemachine.cluster.ship.StandbyShippers;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.node.check.Preflight;
import io.quorate.statemachine.node.lineage.ArchiveOrigin;
import io.quorate.statemachine.node.lineage.HalfRefills;
import io.quorate.statemachine.node.lineage.HostedLineage;
import io.quorate.statemachine.node.lineage.HostedView;
import io.quorate.statemachine.node.lineage.LineageKeeper;
import io.quorate.statemachine.node.lineage.ShippedNotes;
import io.quorate.statemachine.node.messages.MessageModule;
import io.quorate.statemachine.node.ops.ArchiveLosses;
import io.quorate.statemachine.node.ops.ClaimedNode;
import io.quorate.statemachine.node.ops.ConnectionLimitModule;
import io.quorate.statemachine.node.ops.DeferredRaises;
import io.quorate.statemachine.node.ops.DisputedOutcomes;
import io.quorate.statemachine.node.ops.LevelCeiling;
import io.quorate.statemachine.node.ops.LocalNode;
import io.quorate.statemachine.node.ops.LossOperations;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.ModuleHost;
import io.quorate.statemachine.node.ops.NodeOperations;
import io.quorate.statemachine.node.ops.NoteBoard;
import io.quorate.statemachine.node.ops.NoteKind;
import io.quorate.statemachine.node.ops.PreloadOperations;
import io.quorate.statemachine.node.ops.ProtectionLapses;
import io.quorate.statemachine.node.ops.RecoveryOperations;
import io.quorate.statemachine.node.ops.SalvageOperations;
import io.quorate.statemachine.node.watch.ClusterLevel;
import io.quorate.statemachine.node.watch.MembershipWatch;
import io.quorate.statemachine.node.watch.MetadataLink;
import io.quorate.statemachine.node.watch.NodeClaims;
import io.quorate.statemachine.node.watch.NoteOutbox;
import io.quorate.statemachine.node.watch.NoteSources;
import io.quorate.statemachine.node.watch.OutboxFile;
import io.quorate.statemachine.node.watch.StandbyTakeover;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.GrpcWiring;
import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.raft.RatisShardHost;
import io.quorate.statemachine.raft.TlsManagers;
import io.quorate.statemachine.raft.compat.RatisCompatibility;
import io.quorate.statemachine.service.AccessGate;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.service.AdminService;
import io.quorate.statemachine.service.ChunkService;
import io.quorate.statemachine.service.ClientService;
import io.quorate.statemachine.service.LocalPort;
import io.quorate.statemachine.service.PortLimits;
import io.quorate.statemachine.service.QuorateServices;
import io.quorate.statemachine.service.ServedNode;
import io.quorate.statemachine.service.ShipService;
import io.quorate.statemachine.service.StreamLimits;
import io.quorate.statemachine.shard.address.AddressExchange;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.store.identity.NodeDirectory;
import io.quorate.statemachine.store.identity.NodeIdentity;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.engine.ContextLoader;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.io.AotCache;
import io.quorate.wal.io.Cleanup;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.membership.MembershipService;
import io.quorate.wal.retry.Backoff;
import io.quorate.wal.stripe.chunk.NodeChunks;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node: opens its data directory, waits to become part of a cluster if it is not part of one, then serves shards, clients and
 * operators on one port.
 */
@Stable
public final class QuorateNode implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(QuorateNode.class);
    private static final long FIRST_START_PAUSE_MILLIS = 300;
    private static final Backoff START_PAUSE_MILLIS = new Backoff(FIRST_START_PAUSE_MILLIS, 5000);

    private final NodeConfig config;
    private final String run = UUID.randomUUID().toString();

    /** Owns all threads of the node but those of its host, which come and go with that. */
    private final ThreadOwner threads = new ThreadOwner();

    /** Owns the modules and the node's own background work, which stop before the host closes. */
    private final ThreadOwner background = threads.child();

    /** Begins and ends serving at the request of a call. Its thread ends when it is idle. */
    private final ScheduledThreadPoolExecutor transitions;

    private final AdminConnector connector;
    private final AccessControl access;
    private final NodeDirectory directory;
    private final NodeChunks chunks;
    private final NodeStripes stripes;
    private final NoteOutbox outbox;
    private final NoteSources notes;
    private final NodeOperations operations;
    private volatile Optional<QuorateServices> port = Optional.empty();
    private final ModuleHost modules;
    private final NodeDuties duties;
    private final MembershipWatch members;
    private final StandbyShippers shippers;
    private final Optional<StandbyTakeover> takeover;
    private final NodeExtras extras;
    private final Optional<ClusterBootstrap> bootstrap;
    private final ClaimedNode claimed;
    private final EmbeddedClient client;
    private final RouteModule routes;
    private final CursorKeyHost cursorKey;
    /** Serves operators until the node is part of a cluster, and once it was dismissed. Guarded by this. */
    private Server waiting;

    private volatile RatisShardHost host;

    /** Holds the shards while they are opened, before {@link #host} is set. */
    private volatile Optional<ShardHost> starting = Optional.empty();

    /** Set while the host starts, and closed before it. */
    private volatile Optional<HostedLineage> lineage = Optional.empty();

    /** Why it serves nothing any more. */
    private volatile Optional<String> dismissal = Optional.empty();

    /** Why the last attempt to begin serving failed; empty once one has succeeded. */
    private volatile Optional<String> startFailure = Optional.empty();
    /** Held while shards are closed for good: not that of this, which calls under way may wait for. */
    private final Object ending = new Object();

    /** Written under {@link #ending}; once it is true no shard begins to be served. */
    private volatile boolean closed;

    private final HostOpening opening;
    /** Closed behind everything else. */
    private final Closeable own;

    /** How shards begin to be served; a test may make that last. */
    interface HostOpening {
        RatisShardHost open(
                NodeConfig config, NodeIdentity identity, Function<RatisShardHost, GrpcServices.Customizer> services)
                throws IOException;
    }

    /** What operators may do with this node. */
    private final class Self implements LocalNode {
        @Override
        public NodeIdentity identity() {
            return QuorateNode.this.identity();
        }

        @Override
        public String address() {
            return config.address();
        }

        @Override
        public String run() {
            return run;
        }

        @Override
        public Optional<ShardHost> host() {
            return QuorateNode.this.host().map(RatisShardHost::shards);
        }

        @Override
        public Optional<String> dismissal() {
            return dismissal;
        }

        @Override
        public Optional<ShardHost> startingHost() {
            return starting;
        }

        @Override
        public Optional<String> startFailure() {
            return failure();
        }

        @Override
        public Optional<MembershipService> membership() {
            return members.service();
        }

        @Override
        public List<BackupOps.Mark> copiedMarks() {
            outbox.flush();
            return outbox.held(NoteKind.RESTORE);
        }

        @Override
        public Optional<LineageKeeper> lineage() {
            return lineage.filter(keeper -> host != null).map(HostedLineage::keeper);
        }

        @Override
        public Optional<NodeOps.Bootstrap> bootstrap() {
            return bootstrap.map(ClusterBootstrap::state);
        }

        @Override
        public LevelCeiling levelCeiling() {
            return QuorateNode.this.levelCeiling();
        }

        @Override
        public void join(ClusterId cluster) {
            QuorateNode.this.join(cluster);
        }

        @Override
        public void dismiss(String why) {
            // the answer to this very call still has to leave by the server that is given up
            transitions.execute(() -> QuorateNode.this.dismiss(why));
            directory.markRemoved(); // without shards it knows no node that it could ask after a restart
        }
    }

    QuorateNode(NodeConfig config, HostOpening opening, NodeExtras extras, Closeable own) throws IOException {
        AotCache.check();
        RatisCompatibility.checkForNode();
        Library.checkForNode(config.tls().isPresent());
        if (!extras.allowAnybody()) {
            StartWarnings.refuseOpenPort(config);
        }
        this.config = config;
        this.own = own;
        this.opening = opening;
        this.extras = extras;
        config.tls().ifPresent(TlsManagers::keys); // Unusable files fail the start before it touches the directory.
        config.tls().ifPresent(TlsManagers::trust);
        config.access()
                .ifPresent(policy -> TlsManagers.requireNodeRole(config.tls().orElseThrow(), policy));
        this.access = new AccessControl(config.node(), config.access());
        this.members = new MembershipWatch(config.address(), config.membership());
        this.directory = NodeDirectory.open(config.dataDirectory(), config.node(), new SecureRandom());
        try { // None of these parts opens a socket or a file before it is used.
            Optional<ClaimFile> claim = ClaimFile.resume(directory);
            this.connector = new AdminConnector(config.tls(), threads, this::localPort);
            this.bootstrap = extras.bootstrap()
                    .map(plan -> new ClusterBootstrap(plan, directory, config.seeds(), connector, background));
            this.client = new EmbeddedClient(this, config, bootstrap);
            this.chunks = new NodeChunks(
                    directory.path().resolve("chunks"), 2 * config.disk().reserveBytes());
            SetAsideDirectory setAside = new SetAsideDirectory(directory.path());
            MetadataLink metadata = new MetadataLink(new Self(), connector, this::contacts);
            this.outbox = new NoteOutbox(
                    config.node(),
                    new OutboxFile(directory.path()),
                    metadata,
                    extras.periods().reportRetry(),
                    InstantSource.system());
            this.notes = new NoteSources(new Self(), outbox, metadata, setAside);
            this.stripes = new NodeStripes(config, new Self(), connector, outbox, notes::scrubbed, background);
            this.shippers = new StandbyShippers(config.tls(), extras.shipping(), new SecureRandom(), background);
            this.operations = new NodeOperations(
                    new Self(),
                    config.applications(),
                    new PreloadOperations(extras.shipping()::openArchive),
                    shippers,
                    access,
                    connector.shared());
            operations.expect(extras.modules());
            new SalvageOperations(new Self(), setAside, config.stores()).addTo(operations);
            new ProtectionLapses(new Self()).addTo(operations);
            NodeClaims claims = new NodeClaims(config.node(), extras.bootstrap(), connector, background);
            this.claimed = new ClaimedNode(new Self(), directory, bootstrap, claim, claims::forward);
            claimed.addTo(operations);
            new LossOperations(new Self(), () -> outbox.undelivered(NoteKind.LOSS)).addTo(operations);
            NoteBoard.serve(new Self(), operations);
            DeferredRaises raises = new DeferredRaises(new Self(), connector);
            raises.addTo(operations);
            this.duties = new NodeDuties(
                    config,
                    extras.periods(),
                    new Self(),
                    new NodeDuties.Parts(
                            directory, access, operations, outbox, notes, raises, shippers, members, claims, claimed),
                    connector,
                    background,
                    this::dismiss);
            this.modules = new ModuleHost(
                    new Self(),
                    operations,
                    new ModuleContext.Settings(
                            config.tls(), directory.path(), config.disk().reserveBytes(), config.stores()),
                    outbox,
                    background,
                    connector,
                    client::routeOwnNode);
            modules.attach(stripes.healthModule());
            modules.attach(new BlockedThreadsModule());
            modules.attach(new ConnectionLimitModule(
                    "clients",
                    () -> port.filter(QuorateServices::refusesClients).isPresent()));
            modules.attach(new RecoveryOperations(chunks));
            modules.attach(new RepairModule(setAside, config.seeds()));
            this.routes = new RouteModule(client::another);
            modules.attach(routes);
            modules.attach(new MessageModule(client::another));
            this.cursorKey = new CursorKeyHost(new ClusterCursorKey(directory.path(), client::another));
            modules.attach(duties);
            this.takeover = extras.shipping().promoteAfter().map(after -> new StandbyTakeover(after, System::nanoTime));
            this.transitions = background.timer(config.node() + "-transition", Stop.INTERRUPT);
            transitions.setKeepAliveTime(10, TimeUnit.SECONDS);
            transitions.allowCoreThreadTimeOut(true);
        } catch (Exception | Error e) {
            Cleanup.after(e, threads::stopAndAwait, directory::close);
            throw e;
        }
        openOrClose();
    }

    private void openOrClose() throws IOException {
        try {
            ContextLoader.call(() -> {
                open();
                return this;
            });
        } catch (Exception | Error e) {
            // A node that was declared lost ends here, and must still report what it has set aside.
            Cleanup.after(e, duties::reportSalvage, this::close);
            throw e;
        }
    }

    private Collection<String> contacts() {
        List<String> contacts = new ArrayList<>(config.seeds());
        contacts.add(config.address());
        host().ifPresent(served -> contacts.addAll(served.shards().addresses().addresses()));
        return contacts;
    }

    /** Levels never go back, so a replica of the metadata that has the newest one spares the call to its leader. */
    private LevelCeiling levelCeiling() {
        int newest = VersionSupport.FEATURE_LEVELS.newest();
        return new LevelCeiling(
                newest,
                () -> host().flatMap(served -> served.shards().find(ShardId.METADATA))
                        .map(metadata -> metadata.status().versions().featureLevel())
                        .filter(level -> level == newest)
                        .orElseGet(() -> ClusterLevel.read(
                                connector, identity().cluster().orElseThrow(), contacts())));
    }

    /**
     * Starts a node of a local network, with the default settings and RocksDB stores of its own.
     *
     * @param address {@code host:port} at which it listens and others find it
     * @param applications what shards may ask for, besides {@code kv}
     * @throws IOException as {@link NodeBuilder#start} does
     */
    @SafeVarargs
    @SuppressWarnings("varargs") // the array is only read
    public static QuorateNode lan(
            String name, String address, Path dataDirectory, Supplier<Application>... applications) throws IOException {
        NodeBuilder node =
                builder(name, address, dataDirectory).applications(ApplicationCatalog.of(List.of(KvApplication::new)));
        List.of(applications).forEach(node::application);
        return node.start();
    }

    /**
     * Begins to configure a node.
     *
     * @param name unique in its cluster, for example {@code n1}
     * @param address the {@code host:port} at which other nodes and clients reach it, and by default the one that it binds
     * @param dataDirectory holds everything that it stores; created at the first start
     * @throws IllegalArgumentException if the name or the address is malformed
     */
    public static NodeBuilder builder(String name, String address, Path dataDirectory) {
        return new NodeBuilder(new NodeId(name), address, dataDirectory);
    }

    /** Starts a node that closes {@code owned} after everything else. */
    static QuorateNode start(NodeConfig config, NodeExtras extras, Closeable owned) throws IOException {
        return new QuorateNode(config, opening(config, extras), extras, owned);
    }

    private static HostOpening opening(NodeConfig config, NodeExtras extras) {
        return (hosting, identity, services) -> {
            RatisShardHost opened = new RatisShardHost(
                    hosting,
                    identity,
                    services,
                    Optional.of(new AddressExchange.Settings(config.address(), config.seeds())),
                    extras.periods(),
                    extras.heap());
            opened.shards().calls().configure(extras.calls());
            return opened;
        };
    }

    private synchronized void open() throws IOException {
        outbox.load();
        if (bootstrap.isPresent()) {
            bootstrap.get().load(config.applications().names());
        }
        if (directory.isRemoved()) {
            dismissal = Optional.of(NodeRecord.textOfRemoved(identity().peer()));
            log.error("[{}] {}", config.node(), dismissal.get());
            serveOperators();
        } else if (identity().cluster().isPresent()) {
            serve(identity().cluster().get());
        } else {
            serveOperators();
            log.info("[{}] waits at {} to become part of a cluster", config.node(), config.listen());
        }
        Preflight.logInBackground(
                config.node(), background, found -> StartWarnings.collect(config, extras.shipping(), found));
        duties.schedule(stripes, cursorKey);
        bootstrap.ifPresent(ClusterBootstrap::start);
    }

    /** Returns the access policy and audit log that all ports of this node share. */
    public AccessControl access() {
        return access;
    }

    /**
     * Registers a listener for this node's replica of a shard. The shard need not exist yet, and the listener stays when the replica is
     * replaced. If this node leads already, the listener hears that first. It does not follow a split; {@link #listenToRoute} does.
     *
     * @return removes the listener, as closing the node does. It waits up to two seconds for the listener's last calls
     * @throws IllegalArgumentException if this node has a gossip shard of that name
     */
    public Closeable listen(ShardId shard, ShardListener listener) {
        return modules.attach(new ListenerModule(config.node(), shard, listener))::run;
    }

    /**
     * Registers a listener for each of this node's replicas of a route's shards, now and later. The route need not exist yet, and its
     * gossip shards are left out.
     *
     * <p>In a split, the old shard's listener hears its log to the end, and the listeners of the halves then continue with the next entry,
     * without a gap. They begin with one only if this node's replica of the old shard is missing, or stands still for ten seconds. The two
     * halves' listeners run at the same time, and their LSNs overlap.
     *
     * @param listeners creates the listener of a shard, on that listener's thread. If it throws, that is logged and the shard has none
     * @return removes all these listeners, as {@link #listen} describes
     */
    public Closeable listenToRoute(String route, Function<ShardId, ? extends ShardListener> listeners) {
        return modules.attach(new RouteListenerModule(route, listeners, this::client))::run;
    }

    /**
     * Returns a client of this node's cluster, which is closed with the node. It reaches this node without the network, and the others
     * with this node's certificate and role. During a {@linkplain NodeBuilder#bootstrap bootstrap}, requests wait up to their timeouts.
     *
     * @throws IllegalStateException if the node is closed
     */
    public QuorateClient client() {
        return client.get();
    }

    /** Returns whether this node serves as part of a cluster, and the initial shards, if any, have been created. */
    public boolean isFormed() {
        return host != null
                && !closed
                && bootstrap.filter(ClusterBootstrap::isPending).isEmpty();
    }

    /**
     * Waits until {@link #isFormed}. A node that has lost its disk gets there only when it is replaced, and must keep running for that.
     *
     * @throws AdminException {@code NOT_INITIALIZED} after the timeout, with what the node is waiting for
     */
    public void awaitFormed(Duration timeout) {
        Attempts.settled(
                System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout),
                "the cluster to form",
                this::isFormed,
                formed -> formed || closed);
        if (!isFormed()) {
            throw new AdminException("NOT_INITIALIZED", whyNotFormed());
        }
    }

    String whyNotFormed() {
        return "node " + config.node() + " is not serving: "
                + (closed
                        ? "it is closed"
                        : problem()
                                .or(() -> bootstrap.map(ClusterBootstrap::progress))
                                .orElse("it waits for 'quorate init' or 'quorate peers add'"));
    }

    /** Who this node is. */
    @Internal
    public NodeIdentity identity() {
        return directory.identity();
    }

    /** Its shards; empty while it is not part of a cluster, and once it was dismissed. */
    public Optional<RatisShardHost> host() {
        return Optional.ofNullable(host);
    }

    /**
     * Which nodes seem alive. Present from shortly after the node begins to serve until it stops, if {@code quorate-gossip} is on the
     * class path. The node sets the seeds and closes it.
     */
    public Optional<MembershipService> membership() {
        return members.service();
    }

    /** Why this node serves nothing any more, if so: its cluster removed it, or has another process with its identity. */
    public Optional<String> dismissal() {
        return dismissal;
    }

    /** Why this node is out of service: its {@link #dismissal}, or a failure of its start or bootstrap that it keeps retrying. */
    public Optional<String> problem() {
        return dismissal.or(this::failure);
    }

    private Optional<String> failure() {
        return startFailure
                .or(claimed::notice)
                .or(() -> host().flatMap(served -> served.shards().lossNotice()))
                .or(() -> bootstrap.flatMap(ClusterBootstrap::problem));
    }

    private void serve(ClusterId cluster) throws IOException {
        directory.keepCopy();
        NodeConfig hosting = config.withApplications(config.applications().preparedBy(cursorKey::supply))
                .withChunks(stripes.chunkNodes());
        try {
            host = opening.open(hosting, identity(), shards -> services(cluster, shards));
        } finally {
            starting = Optional.empty();
        }
        host.shards().onHandedOver(notes::handedOver);
        lineage.ifPresent(keeper -> keeper.start(outbox::record));
        DisputedOutcomes.watch(host.shards(), outbox);
        takeover.ifPresent(
                work -> work.start(host.shards(), outbox, lineage.orElseThrow().keeper()));
        modules.start(host.shards());
    }

    ModuleHost modules() {
        return modules;
    }

    private GrpcServices.Customizer services(ClusterId cluster, RatisShardHost shards) {
        starting = Optional.of(shards.shards());
        shards.shards().authority().restrict(replica -> claimed.notice());
        keepLineage(cluster, shards.shards());
        ServedNode self = new ServedNode(cluster, identity().peer());
        ClientService clients =
                new ClientService(self, shards.shards(), new InformedLocator(shards.shards(), routes), limits());
        client.attach(clients);
        QuorateServices services = new QuorateServices(
                clients, standbysOf(shards), new ChunkService(self, chunks), operations, extras.heap());
        port = Optional.of(services);
        return (server, types) -> guard(services.customize(server, types));
    }

    private void keepLineage(ClusterId cluster, ShardHost shards) {
        lineage.ifPresent(HostedLineage::close); // It belongs to a start that has failed.
        Peer self = new Peer(identity().peer(), config.address(), Role.VOTER);
        try {
            lineage = Optional.of(new HostedLineage(cluster, self, directory.path(), shards, shippers::noteLink));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        shippers.archives().reportDamageTo((shard, place) -> new ArchiveLosses(outbox, shard.descriptor(), place));
        shippers.introduceWith(notesOf(lineage.get()));
        LineageKeeper keeper = lineage.get().keeper();
        shippers.archives().recognizeCopiesWith((shard, other) -> keeper.isSeparateFrom(new HostedView(shard), other));
        shippers.archives()
                .describeOriginsWith(shard ->
                        keeper.adoption().originOf(new HostedView(shard)).map(ArchiveOrigin::encode));
    }

    private ShippedNotes notesOf(HostedLineage hosted) {
        return hosted.notes(
                new HalfRefills(() -> connector.openShared(List.of(config.address()), ClusterCalls.STEP, log::debug)));
    }

    private StreamLimits limits() {
        return StreamLimits.DEFAULT.admitting(config.raft().batches().maxBatchBytes());
    }

    private NettyServerBuilder guard(NettyServerBuilder server) {
        extras.interceptor().ifPresent(server::intercept);
        return access.isEnforced()
                ? AccessGate.install(
                        GrpcWiring.makeCertificateOptional(server, config.tls().orElseThrow()), access)
                : server;
    }

    /** Becomes part of a cluster: durably first, then in this process. A repetition is a no-op. */
    private synchronized void join(ClusterId cluster) {
        dismissal.ifPresent(why -> {
            throw new AdminException(LocalNode.DISMISSED, why);
        });
        claimed.join(cluster);
        if (host != null || startFailure.isPresent()) {
            return;
        }
        // the answer to this very call still has to leave by the server that is given up
        transitions.execute(() -> beginServing(FIRST_START_PAUSE_MILLIS));
    }

    private synchronized void beginServing(long pauseMillis) {
        if (host != null || closed) {
            return;
        }
        try {
            waiting.shutdown();
            if (!waiting.awaitTermination(5, TimeUnit.SECONDS)) {
                waiting.shutdownNow().awaitTermination();
            }
            serve(identity().cluster().orElseThrow());
            startFailure = Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException | Error e) { // nobody else would begin again
            if (closed) {
                log.debug("[{}] closed while it began to serve", config.node(), e);
                return;
            }
            log.error("[{}] cannot serve as part of its cluster; tried again", config.node(), e);
            startFailure = Optional.of("cannot begin to serve: " + NodeProblems.describe(e));
            long next = START_PAUSE_MILLIS.after(pauseMillis);
            transitions.schedule(() -> beginServing(next), pauseMillis, TimeUnit.MILLISECONDS);
            explainStartFailure();
        }
    }

    /** Answers operators until the next attempt, so that their commands can name the cause. */
    private void explainStartFailure() {
        try {
            serveOperators();
        } catch (IOException e) {
            log.warn("[{}] cannot tell operators at {} why: {}", config.node(), config.listen(), e.getMessage());
        }
    }

    void sweepChunks() {
        stripes.sweep();
    }

    /** Takes what primaries send to standbys here; empty while there are no shards. */
    @Internal
    public Optional<ShipService> standbys() {
        return host().map(this::standbysOf);
    }

    /** Without the role node, this node goes through its port, which checks and audits each call. */
    private Optional<LocalPort> localPort(String address) {
        Caller self = access.identify(
                config.tls().map(files -> TlsManagers.keys(files).chain().get(0)), Optional.empty());
        return address.equals(config.address()) && self.has(AccessRole.NODE)
                ? standbys().map(ship -> new LocalPort(self, operations, ship))
                : Optional.empty();
    }

    private ShipService standbysOf(RatisShardHost shards) {
        return new ShipService(
                shards.shards(),
                limits(),
                shards.shards().preloads()::take,
                shard -> shards.shards().authority().facts().of(shard).stream()
                        .filter(fact -> !fact.current().containsKey(identity().peer()))
                        .flatMap(fact -> shards.shards().addresses().peers().stream()
                                .filter(peer -> fact.current().containsKey(peer.id())))
                        .map(Peer::address)
                        .toList(),
                lineage.map(this::notesOf),
                (standby, record) -> levelCeiling()
                        .objectionToShipped(
                                standby.descriptor().shard(),
                                () -> standby.status().versions().featureLevel(),
                                record));
    }

    /** Returns true if an older cluster has stopped this node, and can take it back after a restart. */
    boolean awaitsRestart() {
        return duties.awaitsRestart();
    }

    /** Stops serving, and tells operators why; what is on the disk stays. */
    private void dismiss(String why) {
        RatisShardHost serving = host;
        try {
            // A recovery also removes its lost nodes, and closing the host would end their salvage.
            if (serving != null) {
                serving.shards().awaitSetAside();
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return;
        }
        synchronized (ending) {
            RatisShardHost left = host;
            if (left == null || closed) {
                return;
            }
            log.error("[{}] {}", config.node(), why);
            dismissal = Optional.of(why);
            host = null;
            modules.stop();
            members.close();
            lineage.ifPresent(HostedLineage::close);
            try {
                left.close();
                serveOperators();
            } catch (IOException e) {
                log.error(
                        "[{}] serves no shard, and cannot tell operators at {} why", config.node(), config.listen(), e);
            }
        }
    }

    private synchronized void serveOperators() throws IOException {
        waiting = GrpcWiring.serve(
                config.listen(),
                config.tls(),
                new AdminService(operations),
                server -> guard(PortLimits.of(limits(), extras.heap()).install(server)));
    }

    @Override
    public void close() throws IOException {
        Cleanup.all(
                () -> bootstrap.ifPresent(ClusterBootstrap::close),
                shippers::drainArchives,
                modules::stop,
                client::close,
                members::close,
                transitions::shutdownNow,
                () -> takeover.ifPresent(StandbyTakeover::close),
                shippers::close,
                background::stop,
                () -> lineage.ifPresent(HostedLineage::close),
                this::closeHost,
                connector::close,
                this::awaitThreads,
                directory::close,
                own);
    }

    /** The threads are awaited without a lock, and before another process may open the directory. */
    private void awaitThreads() {
        threads.stopAndAwait()
                .forEach(name -> log.warn("[{}] thread {} is still running after the close", config.node(), name));
    }

    private void closeHost() throws IOException {
        synchronized (ending) {
            closed = true;
            RatisShardHost served = host;
            Cleanup.all(served == null ? () -> {} : served::close, stripes::close, () -> closeRest(served));
        }
    }

    /** Whoever was about to serve has the lock: what it opened meanwhile is closed, too, before another process may open the directory. */
    private void closeRest(RatisShardHost before) throws IOException {
        RatisShardHost late;
        synchronized (this) {
            if (waiting != null) {
                waiting.shutdownNow();
            }
            late = host;
        }
        lineage.ifPresent(HostedLineage::close);
        if (late != null && late != before) {
            late.close();
        }
    }
}
