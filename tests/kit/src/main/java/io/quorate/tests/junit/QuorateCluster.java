package io.quorate.tests.junit;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.net.LoopbackPorts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.function.Executable;

/**
 * Runs three real nodes, {@code n1} to {@code n3}, in the test's JVM, on loopback ports and in a temporary directory.
 *
 * <p>Register it with {@code RegisterExtension}. In an instance field, each test gets a new cluster. In a static field, the class's
 * tests share one with its data, and each begins with all nodes running and connected. One thread at a time may change the cluster.
 */
@Stable
public final class QuorateCluster
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {

    private static final List<String> NAMES = List.of("n1", "n2", "n3");
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Consumer<NodeBuilder> settings;
    private final Map<String, NodeBuilder> builders = new ConcurrentHashMap<>();
    private final Map<String, QuorateNode> running = new ConcurrentHashMap<>();
    private final Set<String> isolated = ConcurrentHashMap.newKeySet();
    private Consumer<QuorateNode> onStart = node -> {};
    private volatile Optional<Resources> resources = Optional.empty();

    /** @param owner the id of the test or class at whose end the cluster is deleted */
    private record Resources(String owner, Path directory, QuorateClient client, ClusterAdmin admin) {}

    private QuorateCluster(Consumer<NodeBuilder> settings) {
        this.settings = Objects.requireNonNull(settings, "settings");
    }

    /** @param settings adds the applications and {@linkplain NodeBuilder#initialShard initial shards} to each node */
    public static QuorateCluster of(Consumer<NodeBuilder> settings) {
        return new QuorateCluster(settings);
    }

    /** Adds an action for each start and restart of a node, for example to attach a listener. */
    public QuorateCluster onStart(Consumer<QuorateNode> action) {
        onStart = onStart.andThen(action);
        return this;
    }

    /** Returns the names of all nodes, including stopped ones. */
    public List<String> names() {
        return NAMES;
    }

    /** @throws IllegalStateException if the node is stopped */
    public QuorateNode node(String name) {
        return Optional.ofNullable(running.get(checked(name)))
                .orElseThrow(() -> new IllegalStateException("node " + name + " is stopped"));
    }

    /** Returns a client that reaches the nodes which are not cut off. Its timeout is 90 s, so that it outlasts slow elections. */
    public QuorateClient client() {
        return resources().client();
    }

    /** Returns an admin that reaches the nodes which are not cut off. */
    public ClusterAdmin admin() {
        return resources().admin();
    }

    /** Waits until a node that is not cut off leads the shard, and returns its name. */
    public String leader(String shard) {
        ClusterCalls calls = NodeModules.calls(admin());
        ReplicaStatus found = calls.awaitLeader(new ShardId(shard), System.nanoTime() + TIMEOUT.toNanos());
        // A leader that has just been reconnected may not have heard of its successor yet.
        return calls.everybody().answers().values().stream()
                .flatMap(node -> node.replica(new ShardId(shard)).stream())
                .filter(ReplicaStatus::leads)
                .max(Comparator.comparingLong(ReplicaStatus::epoch))
                .orElse(found)
                .self()
                .node()
                .value();
    }

    /** Stops a node without a leadership transfer, and keeps its data. It does nothing if the node is stopped. */
    public void stop(String name) {
        QuorateNode node = running.remove(checked(name));
        try {
            if (node != null) {
                node.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot stop node " + name, e);
        }
    }

    /** Starts a node on its data, after stopping it if it runs. It does not wait for the node to catch up. */
    public void restart(String name) {
        stop(name);
        try {
            running.put(name, builders.get(name).start());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start node " + name, e);
        }
        onStart.accept(node(name));
    }

    /**
     * Restarts a node with another build of one of its applications, as a step of a rolling upgrade. The node keeps that build afterwards, also
     * in later tests that share the cluster.
     *
     * @throws IllegalArgumentException if the node has no application of that name; it then keeps running
     */
    public void restart(String name, Supplier<? extends Application> build) {
        NodeModules.replaceApplication(builders.get(checked(name)), build);
        restart(name);
    }

    /**
     * Cuts a node and its {@linkplain QuorateNode#client own client} off from all others until {@link #heal}. Only the node's outgoing
     * calls for administration, standbys and striped files still pass.
     */
    public void partition(String name) {
        isolated.add(checked(name));
    }

    /** Ends all partitions. */
    public void heal() {
        isolated.clear();
    }

    private String checked(String name) {
        resources();
        if (!NAMES.contains(name)) {
            throw new IllegalArgumentException("there is no node '" + name + "', only " + NAMES);
        }
        return name;
    }

    private Resources resources() {
        return resources.orElseThrow(() ->
                new IllegalStateException("the cluster is not running; annotate its field with @RegisterExtension"));
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        beforeEach(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        if (resources.isEmpty()) {
            resources = Optional.of(prepare(context.getUniqueId()));
        }
        heal();
        NAMES.stream().filter(name -> !running.containsKey(name)).forEach(this::restart);
        running.values().forEach(node -> node.awaitFormed(TIMEOUT));
    }

    private Resources prepare(String owner) throws IOException {
        Path directory = Files.createTempDirectory("quorate-cluster-");
        String[] addresses = LoopbackPorts.pick(NAMES.size()).stream()
                .map(port -> "127.0.0.1:" + port)
                .toArray(String[]::new);
        for (String name : NAMES) {
            NodeBuilder node = QuorateNode.builder(name, addresses[NAMES.indexOf(name)], directory.resolve(name));
            settings.accept(node);
            NodeModules.intercept(node.bootstrap(List.of(addresses)), new PartitionFilter(name, isolated));
            builders.put(name, node);
        }
        Optional<TlsFiles> tls = builders.get(NAMES.get(0)).tls();
        ClientConfig plain = ClientConfig.of(addresses).withTimeout(TIMEOUT);
        return new Resources(
                owner,
                directory,
                QuorateClient.create(tls.map(plain::withTls).orElse(plain)),
                tls.map(files -> ClusterAdmin.of(files, addresses)).orElseGet(() -> ClusterAdmin.of(addresses)));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (resources.filter(open -> open.owner().equals(context.getUniqueId())).isEmpty()) {
            return;
        }
        Resources open = resources();
        List<Executable> steps = new ArrayList<>(List.of(open.client()::close, open.admin()::close));
        running.values().forEach(node -> steps.add(node::close));
        steps.add(() -> FileUtils.deleteFully(open.directory()));
        running.clear();
        resources = Optional.empty();
        Assertions.assertAll("stopping the cluster", steps);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        afterEach(context);
    }
}
