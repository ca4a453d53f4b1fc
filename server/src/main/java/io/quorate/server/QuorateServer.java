package io.quorate.server;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.quorate.failover.Failover;
import io.quorate.failover.backup.BackupScheduler;
import io.quorate.server.api.ClusterApi;
import io.quorate.server.health.HealthCheck;
import io.quorate.server.http.HttpRoute;
import io.quorate.server.http.HttpSettings;
import io.quorate.server.http.NodeHttpServer;
import io.quorate.server.http.NodeRoutes;
import io.quorate.server.http.WalEndpoint;
import io.quorate.server.metrics.BackupMetrics;
import io.quorate.server.metrics.CertificateMetrics;
import io.quorate.server.metrics.DiskMetrics;
import io.quorate.server.metrics.HealthMetrics;
import io.quorate.server.metrics.HeapMetrics;
import io.quorate.server.metrics.MembershipMetrics;
import io.quorate.server.metrics.MetricsPage;
import io.quorate.server.metrics.PlannerMetrics;
import io.quorate.server.metrics.TransferMetrics;
import io.quorate.server.metrics.UsageMetrics;
import io.quorate.server.net.ListenAddress;
import io.quorate.server.net.PortBinding;
import io.quorate.server.support.RuntimeSupport;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.cluster.ship.HttpShipping;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.node.check.Preflight;
import io.quorate.statemachine.node.ops.ConnectionLimitModule;
import io.quorate.statemachine.raft.RatisShardHost;
import io.quorate.statemachine.shard.compare.ReplicaComparisons;
import io.quorate.topology.NodeId;
import io.quorate.topology.api.Stable;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.io.Cleanup;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node with its HTTP server, metrics and failover; {@code quorate node} runs one of these.
 *
 * <pre>{@code
 * NodeBuilder node = QuorateNode.builder("n1", "127.0.0.1:7001", dataDirectory).application(Orders::new);
 * QuorateServer server = QuorateServer.builder(node).http("127.0.0.1:8001").failover().start();
 * }</pre>
 *
 * <p>HTTP starts after the node, so that it does not delay the node's first vote, but at most a second after the start began. It stops
 * last. Health checks are therefore answered while the node recovers and while it drains. Thread-safe.
 *
 * <p>All its threads are daemons, so a program whose main method returns ends without closing it.
 */
@Stable
public final class QuorateServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(QuorateServer.class);

    private static final long HTTP_DELAY_MILLIS = 1000;

    /** The directory, within the node's, that has the last keys of each issuer. */
    private static final String ISSUER_KEYS = "issuer-keys";

    private final NodeId name;
    private final Duration drainTimeout;
    private final HealthCheck health;
    private final MetricsPage samples;
    private final UsageMetrics usage;

    /** Owns the work that also runs while the node does not serve. */
    private final ThreadOwner threads = new ThreadOwner();

    private final MetricRegistry metrics = new ExportedRegistry();
    private final HeapShares heap;
    private final ClusterApi api;

    // Each is set once during the start, while HTTP threads may already read it.
    private volatile Optional<NodeHttpServer> http = Optional.empty();
    private volatile Optional<NodeHttpServer> probes = Optional.empty();
    private volatile Optional<QuorateNode> node = Optional.empty();
    private volatile Optional<Failover> failover = Optional.empty();

    /** Guarded by this. */
    private boolean closed;

    private QuorateServer(ServerBuilder settings) {
        this.name = settings.node.node();
        this.drainTimeout = settings.drainTimeout;
        this.heap = NodeModules.heap(settings.node);
        this.api = new ClusterApi(heap);
        this.health = new HealthCheck(name, api::recentStatus);
        this.usage = new UsageMetrics(
                settings.node.dataDirectory(),
                threads,
                address -> settings.http.flatMap(
                        port -> port.origin(settings.node.tls().isPresent(), ListenAddress.parse(address))));
        this.samples = new MetricsPage(metrics, health, settings.metricsLevel, Optional::empty, Optional.of(usage));
    }

    /** Begins to configure a server around a node. The server starts and closes that node. */
    public static ServerBuilder builder(NodeBuilder node) {
        return new ServerBuilder(node);
    }

    static QuorateServer start(ServerBuilder settings) throws IOException {
        QuorateServer server = new QuorateServer(settings);
        Runnable attached = NodeModules.expectModules(settings.node);
        try {
            try {
                server.open(settings);
            } finally {
                attached.run();
            }
            return server;
        } catch (Exception | Error e) {
            Cleanup.after(e, server::close);
            throw e;
        }
    }

    private void open(ServerBuilder settings) throws IOException {
        Optional<TlsMaterial> tls = settings.node.tls().map(TlsMaterial::load);
        registerMetrics(settings);
        QuorateNode opened = startNodeAndHttp(settings, tls);
        http.ifPresent(server -> server.reportCallsTo(
                () -> opened.host().map(host -> host.shards().calls())));
        http.filter(_ -> opened.access().isEnforced())
                .ifPresent(server ->
                        server.acceptUsers(settings.node.dataDirectory().resolve(ISSUER_KEYS)));

        failover = settings.failover.map(timings -> Failover.start(opened, timings.get()));
        failover.ifPresent(started -> new HealthMetrics(metrics, started).register());
        failover.ifPresent(started -> PlannerMetrics.register(metrics, started::activity));
        BackupMetrics.register(metrics, BackupScheduler.start(opened, settings.backups));
        NodeModules.attach(opened, usage);
        NodeModules.attach(opened, api);
        http.ifPresent(server -> NodeModules.attach(
                opened,
                new ConnectionLimitModule("HTTP change streams", () -> server.refusesStreams() || api.refusesFeeds())));
        NodeModules.attach(opened, new RuntimeSupport(samples));
        health.watch(
                opened.identity().peer(),
                () -> opened.host().filter(host -> opened.isFormed()).map(RatisShardHost::shards),
                opened::problem);
        List<String> backupPlaces = settings.backups.places();
        Preflight.logInBackground(name, threads, found -> found.places("backupPlaces", backupPlaces));
        log.info("[{}] started, incarnation {}", name, opened.identity().incarnation());
    }

    private QuorateNode startNodeAndHttp(ServerBuilder settings, Optional<TlsMaterial> tls) throws IOException {
        if (settings.http.isPresent()) {
            PortBinding.check("http", "serve HTTP", settings.http.get());
        }
        if (settings.probes.isPresent()) {
            PortBinding.check("probes", "serve probes", settings.probes.get());
        }
        try (DeferredStart ports =
                new DeferredStart(threads, name + "-start-http", HTTP_DELAY_MILLIS, () -> startPorts(settings, tls))) {
            node = Optional.of(PortBinding.start(
                    "listen", "listen", ListenAddress.parse(settings.node.listen()), settings.node::start));
            ports.finish();
            return node.get();
        }
    }

    private void startPorts(ServerBuilder settings, Optional<TlsMaterial> tls) throws IOException {
        if (settings.http.isPresent() && http.isEmpty()) {
            http = Optional.of(startHttp(settings, tls));
        }
        if (settings.probes.isPresent()) {
            probes = Optional.of(startProbes(settings.probes.get(), tls));
        }
    }

    private void registerMetrics(ServerBuilder settings) {
        DiskMetrics.register(metrics, settings.node.dataDirectory(), settings.node.diskReserveBytes());
        HeapMetrics.register(metrics);
        new TransferMetrics(
                        metrics,
                        () -> node.flatMap(QuorateNode::host)
                                .map(host -> host.shards().transfers()))
                .register();
        Path data = settings.node.dataDirectory();
        metrics.<Gauge<?>>register("quorate_replicas_differing", () -> ReplicaComparisons.differing(data));
        settings.node.tls().ifPresent(files -> CertificateMetrics.register(metrics, files));
        new MembershipMetrics(metrics, () -> node.flatMap(QuorateNode::membership)).register();
    }

    private NodeHttpServer startHttp(ServerBuilder settings, Optional<TlsMaterial> tls) throws IOException {
        ListenAddress address = settings.http.orElseThrow();
        WalEndpoint standbys = new WalEndpoint(
                settings.node.shipping().http().map(HttpShipping::seal), () -> node.flatMap(QuorateNode::standbys));
        MetricsPage page = new MetricsPage(metrics, health, settings.metricsLevel, api::findings, Optional.of(usage));
        List<HttpRoute> routes = new ArrayList<>(NodeRoutes.of(health, page, standbys));
        routes.addAll(api.routes());
        AccessControl whileStarting = new AccessControl(name, settings.node.access());
        Supplier<AccessControl> access = () -> node.map(QuorateNode::access).orElse(whileStarting);
        HttpSettings port = new HttpSettings(settings.httpHosts, settings.allowedOrigins(), heap, settings.development);
        return PortBinding.start(
                "http",
                "serve HTTP",
                address,
                () -> NodeHttpServer.start(address.resolve(), tls, access, routes, metrics, port));
    }

    private NodeHttpServer startProbes(ListenAddress address, Optional<TlsMaterial> tls) throws IOException {
        Optional<TlsMaterial> oneSided = tls.map(material -> new TlsMaterial(material.keys(), material.trust(), false));
        AccessControl anyone = new AccessControl(name, Optional.empty());
        return PortBinding.start(
                "probes",
                "serve probes",
                address,
                () -> NodeHttpServer.start(address.resolve(), oneSided, () -> anyone, NodeRoutes.probes(health)));
    }

    /** Returns the node. Close the server instead of the node, so that leadership is handed over. */
    public QuorateNode node() {
        return node.orElseThrow();
    }

    /** Returns health monitoring and failover, if they are switched on. */
    public Optional<Failover> failover() {
        return failover;
    }

    /** Returns the address of the HTTP server, if it is switched on. */
    public Optional<InetSocketAddress> httpAddress() {
        return http.map(NodeHttpServer::address);
    }

    /**
     * Returns the metrics of the node as a whole; each shard has a registry of its own. What you add is served at {@code /metrics}. Name
     * it like {@code orders_total} or {@code orders_total;shop=east}; a name with other characters throws {@link IllegalStateException}.
     */
    public MetricRegistry metrics() {
        return metrics;
    }

    /** The current value of one series of a metric. */
    public record Sample(Map<String, String> labels, double value) {
        public Sample {
            labels = Map.copyOf(labels);
        }
    }

    /**
     * Returns the {@code quorate_} metrics of {@code /metrics} by name, for another metrics library. It works without HTTP and asks no
     * other node, so {@code quorate_findings} is left out.
     */
    public Map<String, List<Sample>> samples() {
        Map<String, List<Sample>> all = new TreeMap<>();
        samples.ownSamples().forEach(sample -> {
            Map<String, String> labels = new TreeMap<>();
            for (int i = 0; i < sample.labelNames.size(); i++) {
                labels.put(sample.labelNames.get(i), sample.labelValues.get(i));
            }
            all.computeIfAbsent(sample.name, metric -> new ArrayList<>()).add(new Sample(labels, sample.value));
        });
        return all;
    }

    NodeId name() {
        return name;
    }

    /** Returns the page of {@code /metrics}, which has the findings. */
    MetricsPage metricsPage() {
        return samples.withFindings(api::findings);
    }

    ThreadOwner threads() {
        return threads;
    }

    /** Returns whether {@code /ready} would succeed now. It works without HTTP, too. */
    public boolean isReady() {
        return health.look().ready();
    }

    /**
     * Returns whether {@code /serving} would succeed now: the node is ready, apart from shards that are down on all nodes. Use it to
     * decide whether the node gets requests. If a replica is not ready, it asks the other nodes, and waits up to 300 ms for them.
     */
    public boolean isServing() {
        return health.serves(health.look()).join();
    }

    /** Stops being ready, hands leadership over and answers accepted requests within the drain timeout, and stops. Idempotent. */
    @Override
    public synchronized void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        Cleanup.all(
                health::drain,
                () -> http.ifPresent(NodeHttpServer::stopAccepting),
                node.isPresent() ? () -> stopNode(node.get()) : () -> {},
                () -> http.ifPresent(NodeHttpServer::close),
                () -> probes.ifPresent(NodeHttpServer::close),
                threads::stopAndAwait);
    }

    private void stopNode(QuorateNode running) throws IOException {
        try (running) {
            long startNanos = System.nanoTime();
            running.host().ifPresent(this::drain);
            Duration left = drainTimeout.minusNanos(System.nanoTime() - startNanos);
            if (http.isPresent() && !http.get().awaitAccepted(left)) {
                log.warn("[{}] not all HTTP requests were answered within {} ms", name, drainTimeout.toMillis());
            }
        }
        log.info("[{}] stopped", name);
    }

    private void drain(RatisShardHost host) {
        host.announceStop();
        Drain.run(host.shards().all(), host::stays, drainTimeout);
    }
}
