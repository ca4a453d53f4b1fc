package io.quorate.cli.dev;

import io.quorate.cli.dev.Build.Service;
import io.quorate.cli.logging.LogSetup;
import io.quorate.cli.node.ConfigFile;
import io.quorate.cli.node.NodeDaemon;
import io.quorate.cli.node.StoreSettings;
import io.quorate.server.ui.TopologyPage;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.RatisShardHost;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tables.SchemaEdits;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.topology.plan.Topology;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.Route;
import io.quorate.wal.engine.ThreadWatch;
import io.quorate.wal.engine.Work;
import io.quorate.wal.io.Cleanup;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.WriteConcern;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cluster of one node in this process, with a route over two shards for each application of a build. One thread uses it.
 *
 * <p>A new build takes over when each replica is reopened with it, so the ports and the watches stay open. The replica first writes a checkpoint
 * after its last entry, so an edited handler applies no earlier command again. That is why there is one node: a follower could stop before
 * that entry. If a replica halts all the same, the previous build returns. The whole node restarts only for a further application, or to
 * begin without data.
 */
public final class DevNode implements Closeable {
    private static final Logger log = LoggerFactory.getLogger(DevNode.class);
    private static final String CONFIGURATION = "n1.yaml";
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
    private final boolean keepsData;

    private Optional<NodeDaemon> daemon = Optional.empty();

    /** The node's threads make their instances from it. */
    private volatile Optional<Build> serving = Optional.empty();

    /** The build before it, whose last queries may still load classes. */
    private Optional<Build> retired = Optional.empty();

    /**
     * Starts nothing yet.
     *
     * @param keepsData whether a build that cannot read the data is refused. Otherwise the data is deleted
     */
    public DevNode(Path directory, int port, int httpPort, Consensus consensus, boolean keepsData) {
        this.directory = directory.toAbsolutePath();
        this.address = "127.0.0.1:" + port;
        this.http = "127.0.0.1:" + httpPort;
        this.consensus = consensus;
        this.keepsData = keepsData;
    }

    /** Returns true for only one of the processes that have found a directory empty. The others must neither use nor delete it. */
    public static boolean claim(Path directory) throws IOException {
        try {
            Files.createFile(directory.resolve(CONFIGURATION));
            return true;
        } catch (FileAlreadyExistsException taken) {
            return false;
        }
    }

    /** Forms the cluster with the first build. */
    public Started start(BuildFiles files) throws IOException {
        files.requireOutside(directory);
        Build build = load(files);
        serving = Optional.of(build);
        form(build);
        return new Started(
                address,
                "http://" + http + TopologyPage.PATH,
                directory.toString(),
                build.services().stream().map(this::served).toList());
    }

    private Build load(BuildFiles files) throws IOException {
        Build build = Build.load(
                files,
                Files.createTempDirectory(directory, "build"),
                serving.map(Build::looseFiles).orElse(Set.of()));
        Set<String> known = serving.map(Build::absentClasses).orElse(Set.of());
        List<String> absent = build.absentClasses().stream()
                .filter(name -> !known.contains(name))
                .toList();
        if (!absent.isEmpty()) {
            log.warn(
                    "the build refers to {}{}, which it lacks; if a handler needs that, name the library's jar too",
                    absent.getFirst(),
                    absent.size() > 1 ? " and " + (absent.size() - 1) + " more" : "");
        }
        return build;
    }

    private void form(Build build) throws IOException {
        open();
        try (ClusterAdmin admin = admin()) {
            admin.init(1);
            build.services().forEach(service -> createRoute(admin, service));
        }
    }

    /**
     * Replaces the build, and upgrades the routes whose version has risen.
     *
     * @return what the developer must be told
     * @throws UnusableBuildException if the previous build goes on serving
     */
    public List<String> takeUp(BuildFiles files) throws IOException {
        Build previous = serving.orElseThrow();
        Build build = load(files);
        try {
            for (String name : previous.names()) {
                if (!build.names().contains(name)) {
                    throw UnusableBuildException.ofIncomplete(
                            "the build lacks the application '" + name + "'; to do without it, restart 'quorate dev'");
                }
            }
            Map<String, Integer> inForce = checkpoint();
            BuildFit fit = BuildFit.of(build, inForce, data());
            if (!fit.conflicts().isEmpty()) {
                return beginAgain(build, String.join("; ", fit.conflicts()));
            }
            replace(build, fit.edits().keySet());
            return build.services().stream()
                    .map(service -> adopt(service, inForce) + reminder(service, fit, inForce))
                    .toList();
        } finally {
            Optional<Build> unused = Optional.of(build);
            if (serving.orElseThrow() == build) {
                unused = retired;
                retired = Optional.of(previous);
            }
            close(unused);
        }
    }

    private List<String> beginAgain(Build build, String conflicts) throws IOException {
        if (keepsData) {
            throw new UnusableBuildException("the new one cannot read the data, which --keep protects: " + conflicts
                    + "\nCorrect the build, or restart 'quorate dev' to begin without data.");
        }
        stop();
        DurableFiles.deleteTree(data());
        serving = Optional.of(build);
        form(build);
        return List.of("all data was deleted, because the new build cannot read it: " + conflicts
                + "\nThat build now serves. A cluster that has run an earlier one would refuse it.");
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

    /** @param edited the applications whose schemas redeclare the stored version */
    private void replace(Build build, Set<String> edited) throws IOException {
        Build previous = serving.orElseThrow();
        Optional<String> problem;
        try {
            problem = switchTo(build, edited);
        } catch (IOException | RuntimeException e) {
            problem = Optional.of("the node does not start with it: " + e.getMessage());
        }
        if (problem.isPresent()) {
            returnTo(previous, edited);
            throw new UnusableBuildException(problem.get());
        }
    }

    /** A replica cannot be reopened while a query still reads it. The node then keeps trying by itself. */
    private void returnTo(Build previous, Set<String> edited) throws IOException {
        try {
            switchTo(previous, edited);
        } catch (StateStoreException e) {
            log.warn("a shard does not serve until it can be reopened: {}", e.getMessage());
        }
    }

    private Optional<String> switchTo(Build build, Set<String> edited) throws IOException {
        if (daemon.isPresent() && build.names().equals(serving.orElseThrow().names())) {
            serving = Optional.of(build);
            ShardHost host = host().orElseThrow();
            Cleanup.all(shards().<Closeable>map(
                            shard -> () -> host.restart(shard.descriptor().shard()))
                    .toArray(Closeable[]::new));
        } else {
            stop();
            serving = Optional.of(build);
            open();
        }
        return await(() -> daemon.orElseThrow().server().isReady()
                        && shards().allMatch(shard -> shard.status().leads()))
                .or(() -> storeSchemas(edited));
    }

    /** The next command would do the same, but until then the new indexes would refuse queries. */
    private Optional<String> storeSchemas(Set<String> edited) {
        LogRecord adoption = LogRecord.sessionless(EntryKind.USER, SchemaEdits.adoption());
        List<CompletableFuture<AppendOutcome>> outcomes = shards().filter(
                        shard -> edited.contains(shard.descriptor().application()))
                .map(shard -> shard.append(adoption, WriteConcern.MAJORITY, TIMEOUT))
                .toList();
        return await(() -> outcomes.stream().allMatch(CompletableFuture::isDone))
                .or(() -> outcomes.stream()
                        .filter(CompletableFuture::isDone)
                        .map(CompletableFuture::join)
                        .filter(outcome -> !(outcome instanceof AppendOutcome.Committed))
                        .map(outcome -> "a shard has not stored its schema: " + outcome)
                        .findFirst());
    }

    /** Waits for a condition, and returns why the shards do not serve. A blocked call is no reason, because no other build could take over. */
    private Optional<String> await(BooleanSupplier condition) {
        boolean settled = settle(() -> condition.getAsBoolean() || halt().isPresent());
        return halt().or(() -> Optional.of("the node is not ready after " + TIMEOUT.toSeconds() + " s")
                .filter(_ -> !settled));
    }

    private boolean settle(BooleanSupplier condition) {
        return Attempts.settled(
                System.nanoTime() + TIMEOUT.toNanos(),
                "the shards",
                () -> condition.getAsBoolean() || blockedCall().isPresent(),
                settled -> settled);
    }

    /** Waits for the calls of the shards that are running now. Returns false if one is {@linkplain #blockedCall blocked}. */
    boolean awaitHandlers() {
        host().ifPresent(host -> settle(host.executors()
                .threads()
                .watch()
                .endOfRunning(work -> work.shard().isPresent() && work.pace() == Work.Pace.PROMPT)));
        return blockedCall().isEmpty();
    }

    /** Describes a call for a shard, such as a handler's, that has lasted for about ten seconds. A replica cannot be closed during it. */
    Optional<String> blockedCall() {
        return host().stream()
                .flatMap(host -> host.executors().threads().watch().blocked().stream())
                .filter(call -> call.work().shard().isPresent())
                .max(Comparator.comparing(ThreadWatch.Blocked::duration))
                .map(call -> call.work() + " has not returned for "
                        + call.duration().toSeconds() + " s, at " + call.place());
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
                return serves + ", still as version " + service.version();
            }
            admin.typed().upgradeRoute(service.name(), OptionalInt.of(service.version()), false);
            return serves + ", and went from version " + inForce.get(service.name()) + " to " + service.version();
        } catch (AdminException e) {
            return service.name() + " has the new build, but did not reach version " + service.version() + ": "
                    + e.getMessage();
        }
    }

    private static String reminder(Service service, BuildFit fit, Map<String, Integer> inForce) {
        Integer version = inForce.get(service.name());
        if (fit.edits().containsKey(service.name())) {
            return "; it keeps the data, but a cluster that has run version " + version + " would refuse it: "
                    + String.join("; ", fit.edits().get(service.name()))
                    + "\nIf that version is deployed, declare the changes after version(" + (version + 1) + ").";
        }
        return Objects.equals(version, service.version())
                ? "; if a deployed version's rules or schema have changed, raise the version before you deploy"
                : "";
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

    private Optional<ShardHost> host() {
        return daemon.flatMap(running -> running.node().host()).map(RatisShardHost::shards);
    }

    /** Returns the replicas of the build's applications. */
    private Stream<ManagedShard> shards() {
        return host().stream()
                .flatMap(host -> host.all().stream())
                .filter(shard -> serving.orElseThrow()
                        .names()
                        .contains(shard.descriptor().application()));
    }

    private void open() throws IOException {
        Path file = directory.resolve(CONFIGURATION);
        Files.write(
                file,
                List.of(
                        "node: n1",
                        "listen: " + address,
                        "http: " + http,
                        StoreSettings.MODEST,
                        "dataDirectory: " + data().getFileName()));
        ApplicationCatalog applications = ApplicationCatalog.builtIn();
        for (String name : serving.orElseThrow().names()) {
            applications = applications.with(() -> serving.orElseThrow().create(name));
        }
        daemon = Optional.of(NodeDaemon.startForDevelopment(ConfigFile.read(file), applications));
    }

    private Path data() {
        return directory.resolve("n1-data");
    }

    private ClusterAdmin admin() {
        return new ClusterAdmin(List.of(address), Optional.empty(), TIMEOUT, step -> {});
    }

    private void stop() throws IOException {
        Optional<NodeDaemon> running = daemon;
        daemon = Optional.empty();
        if (running.isPresent()) {
            running.get().close();
        }
    }

    private static void close(Optional<Build> build) throws IOException {
        if (build.isPresent()) {
            build.get().close();
        }
    }

    /** Stops the node in order. If a call is blocked, that would never end, so the node is silenced, and ends with the process. */
    @Override
    public void close() throws IOException {
        Cleanup.all(awaitHandlers() ? this::stop : LogSetup::tellOfNothing, () -> close(retired), () -> close(serving));
    }
}
