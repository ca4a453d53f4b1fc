package io.quorate.cli.local;

import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.net.StartingPort;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.topology.NodeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Node processes n1, n2, ... with a configuration file, a port and a directory each. Closing it kills them. */
public final class NodeProcesses implements AutoCloseable {
    private static final Duration START = Duration.ofSeconds(60);
    private static final int CONNECT_MILLIS = 200;
    /** By name: what starts nodes must not depend on all commands. */
    public static final String MAIN = "io.quorate.cli.command.Main";

    private final ProcessCluster processes;
    private final List<Integer> ports;
    private final List<String> jvmArgs;
    private final String settings;
    private final UnaryOperator<JavaProcessSpec> tuning;

    private IntFunction<String> hosts = node -> "127.0.0.1";
    private Optional<TlsFiles> clientTls = Optional.empty();

    /**
     * @param nodes how many there may be
     * @param jvmArgs options of each JVM
     * @param settings further lines of each configuration file
     */
    public NodeProcesses(ProcessCluster processes, int nodes, List<String> jvmArgs, String settings) {
        this(processes, nodes, jvmArgs, settings, UnaryOperator.identity());
    }

    /** @param tuning changes how a node, known by the name of its process, is started */
    public NodeProcesses(
            ProcessCluster processes,
            int nodes,
            List<String> jvmArgs,
            String settings,
            UnaryOperator<JavaProcessSpec> tuning) {
        this(processes, FreePorts.pick(nodes), jvmArgs, settings, tuning);
    }

    NodeProcesses(
            ProcessCluster processes,
            List<Integer> ports,
            List<String> jvmArgs,
            String settings,
            UnaryOperator<JavaProcessSpec> tuning) {
        this.processes = processes;
        this.ports = List.copyOf(ports);
        this.jvmArgs = List.copyOf(jvmArgs);
        this.settings = settings;
        this.tuning = tuning;
    }

    /** Before any node starts, sets the host of each by its number, and the files with which admins and clients connect. */
    public void reachAt(IntFunction<String> nodeHosts, Optional<TlsFiles> tls) {
        hosts = nodeHosts;
        clientTls = tls;
    }

    public int port(int node) {
        return ports.get(node - 1);
    }

    public String address(int node) {
        return hosts.apply(node) + ":" + port(node);
    }

    public static String name(int node) {
        return "n" + node;
    }

    /** Of the nodes from one number to another. */
    public static List<NodeId> ids(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(node -> new NodeId(name(node)))
                .toList();
    }

    /** The number of the node of this name. */
    public static int number(String name) {
        return Integer.parseInt(name.substring(1));
    }

    /** Addresses of nodes 1 to {@code count}. */
    public List<String> addresses(int count) {
        List<String> addresses = new ArrayList<>();
        for (int node = 1; node <= count; node++) {
            addresses.add(address(node));
        }
        return addresses;
    }

    /** Returns an admin whose seeds are the first {@code count} nodes. The caller closes it. */
    public ClusterAdmin admin(int count, Duration timeout, Consumer<String> progress) {
        return new ClusterAdmin(addresses(count), clientTls, timeout, progress);
    }

    /** Returns a client whose seeds are the first {@code count} nodes. The caller closes it. */
    public QuorateClient client(int count, Duration timeout) {
        ClientConfig config =
                ClientConfig.of(addresses(count).toArray(String[]::new)).withTimeout(timeout);
        return QuorateClient.create(clientTls.map(config::withTls).orElse(config));
    }

    /** Where a node keeps its data. */
    public Path dataDirectory(int node) {
        return processes.directory().resolve(name(node) + "-data");
    }

    /** Starts a node; {@link #awaitListening} waits for it. */
    public ChildProcess launch(int node) throws IOException {
        return launch(node, "");
    }

    /** The same, with further lines in this node's configuration file. */
    public ChildProcess launch(int node, String ownSettings) throws IOException {
        Path directory = processes.directory();
        Path file = directory.resolve(name(node) + ".yaml");
        Files.writeString(
                file,
                "node: " + name(node) + "\nlisten: " + address(node) + "\ndataDirectory: "
                        + dataDirectory(node).getFileName() + "\n" + settings + ownSettings);
        return processes.start(tuning.apply(new JavaProcessSpec(
                name(node),
                MAIN,
                jvmArgs,
                List.of("node", "--config", file.toString(), "--end-with-parent"),
                Map.of(),
                processes.logOf(name(node)))));
    }

    /** Starts the first {@code count} nodes and waits until all listen. */
    public void launchAll(int count) throws IOException, InterruptedException {
        for (int node = 1; node <= count; node++) {
            launch(node);
        }
        for (int node = 1; node <= count; node++) {
            awaitListening(node);
        }
    }

    /** Starts the first {@code count} nodes, and makes a cluster of them whose metadata the first {@code voters} keep. */
    public void found(ClusterAdmin admin, int voters, int count) throws IOException, InterruptedException {
        launchAll(count);
        admin.init(voters);
        for (int node = voters + 1; node <= count; node++) {
            admin.addNode(address(node));
        }
    }

    public void awaitListening(int node) throws InterruptedException {
        process(node).awaitStarted(() -> canConnect(hosts.apply(node), port(node)), START);
    }

    /** Whether a server listens on this loopback port, and is not a node that is still starting. */
    public static boolean canConnect(int port) {
        return canConnect("127.0.0.1", port);
    }

    public static boolean canConnect(String host, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), CONNECT_MILLIS);
        } catch (IOException notYet) {
            return false;
        }
        return !StartingPort.isAt(host + ":" + port);
    }

    public ChildProcess process(int node) {
        return processes.get(name(node));
    }

    /** As {@code kill -9} does. */
    public void kill(int node) {
        process(node).kill();
    }

    /** Starts a node again that ended. */
    public void restart(int node) throws IOException {
        processes.restart(name(node));
    }

    @Override
    public void close() {
        processes.close();
    }
}
