package io.quorate.cli.node;

import io.quorate.cli.ledger.LedgerApplication;
import io.quorate.cli.logging.LogSetup;
import io.quorate.cli.logging.NodeOutputs;
import io.quorate.cli.plugin.ApplicationJars;
import io.quorate.failover.backup.BackupSettings;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerBuilder;
import io.quorate.server.support.DaemonSupport;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.client.concurrent.DaemonThreads;
import io.quorate.statemachine.cluster.ship.HttpShipping;
import io.quorate.statemachine.cluster.ship.ShippingConfig;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.rocksdb.NativeLibrary;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.io.Cleanup;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A {@link QuorateServer} that runs with the settings of a node's file. */
public final class NodeDaemon implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeDaemon.class);

    private final DaemonConfig config;
    private final QuorateServer server;
    private final ApplicationJars jars;
    private final Closeable traces;
    private final Optional<ExecutorService> accessWatch;

    private NodeDaemon(DaemonConfig config, QuorateServer server, ApplicationJars jars, Closeable traces) {
        this.traces = traces;
        this.config = config;
        this.server = server;
        this.jars = jars;
        this.accessWatch = config.accessFile()
                .map(file -> new AccessFile(file, config.tls(), server.node().access()).watch());
    }

    /**
     * Starts a node. Where it is in no cluster it waits to be told of one.
     *
     * @param applications what its shards may ask for, besides those in the configured jars
     * @throws io.quorate.statemachine.store.identity.DataDirectoryException if the data directory is refused
     * @throws IOException if a port is taken or what the directory holds cannot be opened; says which
     */
    public static NodeDaemon start(DaemonConfig config, ApplicationCatalog applications) throws IOException {
        return start(config, applications, Periods.REAL);
    }

    /** As {@link #start(DaemonConfig, ApplicationCatalog)}, with other periods than users get. */
    public static NodeDaemon start(DaemonConfig config, ApplicationCatalog applications, Periods periods)
            throws IOException {
        return start(config, applications, periods, UnaryOperator.identity());
    }

    /** Starts a node whose HTTP callers may act as any user. No setting of a node's file does that. */
    public static NodeDaemon startForDevelopment(DaemonConfig config, ApplicationCatalog applications)
            throws IOException {
        return start(config, applications, Periods.REAL, ServerBuilder::forDevelopment);
    }

    private static NodeDaemon start(
            DaemonConfig config, ApplicationCatalog applications, Periods periods, UnaryOperator<ServerBuilder> further)
            throws IOException {
        preload();
        if (config.tls().isPresent() && config.http().isPresent()) {
            DaemonThreads.unstarted("load-conscrypt", NativeCurves::install).start();
        }
        ApplicationJars jars = ApplicationJars.load(config.applications(), applications);
        try {
            return startWith(config, jars, periods, further);
        } catch (Exception | Error e) {
            Cleanup.after(e, jars);
            throw e;
        }
    }

    /** Offers the benchmarks' ledger, so that a cluster can be measured without a restart. */
    static ApplicationCatalog withLedger(ApplicationCatalog applications) {
        return applications.names().contains(LedgerApplication.NAME)
                ? applications
                : applications.with(LedgerApplication::new);
    }

    /** Begins to unpack RocksDB's native library on another thread. */
    public static void preload() {
        DaemonThreads.unstarted("load-rocksdb", NodeDaemon::loadRocksDb).start();
    }

    private static void loadRocksDb() {
        try {
            NativeLibrary.load();
        } catch (StateStoreException e) {
            log.debug("the node loads RocksDB again, and reports the failure", e);
        }
    }

    private static NodeDaemon startWith(
            DaemonConfig config, ApplicationJars jars, Periods periods, UnaryOperator<ServerBuilder> further)
            throws IOException {
        NodeBuilder node = nodeBuilder(config, withLedger(jars.catalog()));
        NodeModules.periods(node, periods);
        Closeable traces = TraceExport.attachIfConfigured(node, System.getenv());
        try {
            return attach(config, further.apply(serverBuilder(config, node)).start(), jars, traces);
        } catch (Exception | Error e) {
            Cleanup.after(e, traces);
            throw e;
        }
    }

    private static NodeDaemon attach(DaemonConfig config, QuorateServer server, ApplicationJars jars, Closeable traces)
            throws IOException {
        try {
            NodeModules.attach(server.node(), new DaemonSupport(SettingsInForce.lines(config), LogSetup.nodeLog()));
            NodeOutputs.attach(server, config.dataDirectory());
            if (config.servesAnybody()) {
                log.warn("[{}] {}", config.node(), config.openPortWarning());
            }
            return new NodeDaemon(config, server, jars, traces);
        } catch (RuntimeException | Error e) {
            Cleanup.after(e, server::close);
            throw e;
        }
    }

    private static ServerBuilder serverBuilder(DaemonConfig config, NodeBuilder node) {
        ServerBuilder server = QuorateServer.builder(node)
                .failover()
                .backups(new BackupSettings(
                        config.backupPlaces(),
                        new ArchivePlaces(Optional.empty(), config.s3())::open,
                        config.archiveKey().map(ArchiveKey::read)))
                .drainTimeout(config.drain())
                .metrics(config.metrics());
        config.http().ifPresent(address -> server.http(address.toString()));
        server.httpHosts(config.httpHosts()).httpOrigins(config.httpOrigins());
        config.probes().ifPresent(address -> server.probes(address.toString()));
        return server;
    }

    private static NodeBuilder nodeBuilder(DaemonConfig config, ApplicationCatalog applications) {
        RatisSettings raft = config.preset()
                .raft(config.limits())
                .withSendDelay(config.sendDelay())
                .withFrames(config.frames())
                .withTransfers(config.transfers());
        NodeBuilder node = QuorateNode.builder(
                        config.node().value(), config.advertise().toString(), config.dataDirectory())
                .listen(config.listen().toString())
                .applications(applications)
                .memory(config.store().budget(config.preset()))
                .raft(config.checkpoints()
                        .absenceLogBytes()
                        .map(raft::withAbsenceLog)
                        .orElse(raft))
                .checkpointEvery(
                        config.checkpoints().interval(), config.checkpoints().logBytes())
                .diskReserveBytes(config.diskReserveBytes())
                .shipping(shipping(config))
                .membership(config.membership())
                .slowCall(config.slowCall())
                .seeds(config.seeds());
        config.bootstrap().ifPresent(plan -> {
            node.bootstrap(plan.peers());
            plan.shards()
                    .forEach(shard -> node.initialShard(shard.name().value(), shard.application(), shard.engine()));
            plan.routes().forEach(route -> node.initialRoute(route.name().value(), route.route()));
        });
        config.archivePlaces().ifPresent(node::archivePlaces);
        config.store().directIo().ifPresent(node::directIo);
        config.store().heapBudgetBytes().ifPresent(node::heapBudgetBytes);
        node.rowCache(config.store().rowCache());
        config.tls().ifPresent(node::tls);
        if (config.allowAnybody()) {
            node.allowAnybody();
        }
        config.accessFile().ifPresent(file -> node.access(AccessFile.read(file, config.tls())));
        return node;
    }

    private static ShippingConfig shipping(DaemonConfig config) {
        Optional<SSLContext> tls = config.tls().map(TlsMaterial::load).map(TlsMaterial::context);
        return new ShippingConfig(
                config.shippingKey()
                        .map(key -> new HttpShipping(ShippingKey.seal(key, config.shippingAddresses()), tls)),
                new ArchivePlaces(config.archiveKey().map(ArchiveKey::read), config.s3())::open,
                config.promoteStandbysAfter());
    }

    public DaemonConfig config() {
        return config;
    }

    public QuorateServer server() {
        return server;
    }

    public QuorateNode node() {
        return server.node();
    }

    /** Hands over what it leads, answers what it has accepted, and stops. A second call does nothing. */
    @Override
    public void close() throws IOException {
        accessWatch.ifPresent(ExecutorService::shutdown);
        try (jars;
                traces) {
            server.close();
        }
    }
}
