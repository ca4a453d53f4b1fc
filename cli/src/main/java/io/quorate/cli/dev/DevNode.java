package io.quorate.cli.dev;

import io.quorate.cli.dev.BuildCheck.Service;
import io.quorate.cli.node.ConfigFile;
import io.quorate.cli.node.NodeDaemon;
import io.quorate.cli.node.StoreSettings;
import io.quorate.server.ui.TopologyPage;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.topology.plan.Topology;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.Route;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.LogStatus;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cluster of one node in this process, with a route over two shards for each application of a build. One thread uses it.
 *
 * <p>A new build takes over through an orderly restart, which is fast because the JVM is warm. The stop writes a checkpoint after the last
 * entry, so an edited handler applies no earlier command again. That is why there is one node: a follower could stop before that entry.
 * If a replica halts all the same, the previous build returns.
 */
public final class DevNode implements Closeable {
    private static final Logger log = LoggerFactory.getLogger(DevNode.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /**
     * How to call an application.
     *
     * @param document the URL of its OpenAPI document, which is the node's unless it has tables
     */
    public record Served(String route, int version, List<String> shards, String api, String document) {}

    /** @param server the value for {@code QUORATE_SERVER} */
    public record Started(String server, String page, String directory, List<Served> routes) {}

    private final Path directory;
    private final String address;
    private final String http;
    private final Consensus consensus;

    private Optional<NodeDaemon> daemon = Optional.empty();
    private Path serving;
    private int copies;

    /** Starts nothing yet. */
    public DevNode(Path directory, int port, int httpPort, Consensus consensus) {
        this.directory = directory.toAbsolutePath();
        this.address = "127.0.0.1:" + port;
        this.http = "127.0.0.1:" + httpPort;
        this.consensus = consensus;
    }

    /** Forms the cluster with the first build. */
    public Started start(BuildFiles files) throws IOException {
        files.requireOutside(directory);
        BuildFiles.Copy build = files.copyTo(nextCopy());
        List<Service> services = BuildCheck.services(build, Map.of(), data());
        serving = build.directory();
        open(serving);
        try (ClusterAdmin admin = admin()) {
            admin.init(1);
            services.forEach(service -> createRoute(admin, service));
        }
        return new Started(
                address,
                "http://" + http + TopologyPage.PATH,
                directory.toString(),
                services.stream().map(this::served).toList());
    }

    /**
     * Replaces the build, and upgrades the routes whose version has risen.
     *
     * @return a line for each application
     * @throws UnusableBuildException if the previous build goes on serving
     */
    public List<String> takeUp(BuildFiles files) throws IOException {
        Path copy = nextCopy();
        Path previous = serving;
        try {
            BuildFiles.Copy build = files.copyTo(copy);
            Map<String, Integer> inForce = checkpoint();
            List<Service> services = BuildCheck.services(build, inForce, data());
            replace(copy);
            return services.stream().map(service -> adopt(service, inForce)).toList();
        } finally {
            DurableFiles.deleteTree(serving.equals(copy) ? previous : copy);
        }
    }

    /** Writes the checkpoints with which a build is compared, and returns the lowest apply version of each application's shards. */
    private Map<String, Integer> checkpoint() {
        Map<String, Integer> inForce = new HashMap<>();
        try (ClusterAdmin admin = admin()) {
            for (ManagedShard shard : shards().toList()) {
                LogStatus status = shard.status();
                inForce.merge(
                        shard.descriptor().application(), status.versions().applyVersion(), Math::min);
                if (status.leads() && status.problem().isEmpty()) { // A replica writes a checkpoint when it halts.
                    checkpoint(admin, shard.descriptor().shard());
                }
            }
        }
        return inForce;
    }

    private static void checkpoint(ClusterAdmin admin, ShardId shard) {
        try {
            admin.typed().checkpoint(shard);
        } catch (AdminException e) {
            log.warn("[{}] the new build is compared with an older checkpoint: {}", shard, e.getMessage());
        }
    }

    private void replace(Path build) throws IOException {
        Optional<String> problem;
        close();
        try {
            open(build);
            problem = awaitShards();
        } catch (IOException | RuntimeException e) {
            problem = Optional.of("the node does not start with it: " + e.getMessage());
        }
        if (problem.isPresent()) {
            close();
            open(serving);
            awaitShards();
            throw new UnusableBuildException(problem.get());
        }
        serving = build;
    }

    /** Waits until the node is ready, or returns why it is not. */
    private Optional<String> awaitShards() {
        boolean ready = Attempts.settled(
                System.nanoTime() + TIMEOUT.toNanos(),
                "the node to be ready",
                daemon.orElseThrow().server()::isReady,
                isReady -> isReady || halt().isPresent());
        return ready
                ? Optional.empty()
                : halt().or(() -> Optional.of("the node is not ready after " + TIMEOUT.toSeconds() + " s"));
    }

    private Optional<String> halt() {
        return shards().flatMap(shard -> shard.status().problem().stream()
                        .map(why -> "shard " + shard.descriptor().shard() + " halts with it: " + why))
                .findFirst();
    }

    private String adopt(Service service, Map<String, Integer> inForce) {
        String serves = service.name() + " serves the new build";
        try (ClusterAdmin admin = admin()) {
            if (!inForce.containsKey(service.name())) {
                createRoute(admin, service);
                return serves + " at " + served(service).api();
            } else if (inForce.get(service.name()) == service.version()) {
                return serves + ", still as version " + service.version()
                        + "; if a deployed version's rules have changed, raise the version before you deploy";
            }
            admin.typed().upgradeRoute(service.name(), OptionalInt.of(service.version()), false);
            return serves + ", and went from version " + inForce.get(service.name()) + " to " + service.version();
        } catch (AdminException e) {
            return service.name() + " has the new build, but did not reach version " + service.version() + ": "
                    + e.getMessage();
        }
    }

    private void createRoute(ClusterAdmin admin, Service service) {
        service.shards().forEach(shard -> admin.typed().createShard(shard, service.name(), List.of(), 1, consensus));
        Optional<Route> route = Optional.of(new HashRing(service.shards()));
        Topology wanted = new Topology(Map.of(), Map.of(), Map.of(service.name(), route));
        admin.topology().apply(admin.topology().plan(wanted, Optional.empty()), step -> {});
    }

    private Served served(Service service) {
        String root = "http://" + http + "/api/v1";
        String api = root + "/shards/" + service.name();
        return new Served(
                service.name(),
                service.version(),
                service.shards().stream().map(ShardId::value).toList(),
                api,
                (service.hasTables() ? api : root) + "/openapi.json");
    }

    private Stream<ManagedShard> shards() {
        return daemon.orElseThrow().node().host().stream()
                .flatMap(host -> host.shards().all().stream())
                .filter(shard -> !shard.descriptor().shard().equals(ShardId.METADATA));
    }

    private void open(Path build) throws IOException {
        Path file = directory.resolve("n1.yaml");
        Files.write(
                file,
                List.of(
                        "node: n1",
                        "listen: " + address,
                        "http: " + http,
                        StoreSettings.MODEST,
                        "dataDirectory: " + data().getFileName(),
                        "applications: [" + build.getFileName() + "]"));
        daemon = Optional.of(NodeDaemon.startForDevelopment(ConfigFile.read(file), ApplicationCatalog.builtIn()));
    }

    private Path nextCopy() {
        copies++;
        return directory.resolve("build-" + copies);
    }

    private Path data() {
        return directory.resolve("n1-data");
    }

    private ClusterAdmin admin() {
        return new ClusterAdmin(List.of(address), Optional.empty(), TIMEOUT, step -> {});
    }

    /** Stops the node in order. */
    @Override
    public void close() throws IOException {
        Optional<NodeDaemon> running = daemon;
        daemon = Optional.empty();
        if (running.isPresent()) {
            running.get().close();
        }
    }
}
