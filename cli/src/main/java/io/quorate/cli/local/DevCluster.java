package io.quorate.cli.local;

import io.quorate.cli.node.StoreSettings;
import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.cli.process.TrialJvm;
import io.quorate.server.http.ListedOrigins;
import io.quorate.server.ui.TopologyPage;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.resource.TaskThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Three node processes with HTTP ports and one {@code kv} shard, for trials. Closing the {@link ProcessCluster} ends them. */
public final class DevCluster {
    private static final int NODES = DevPorts.NODES;
    private static final ShardId SHARD = new ShardId("orders");
    private static final List<String> JVM_ARGS = TrialJvm.options(System.getenv());
    private static final String ORIGINS = "httpOrigins: ['" + String.join("', '", ListedOrigins.LOCALHOST) + "']\n";
    private static final Duration START = Duration.ofSeconds(60);

    /** Long enough to watch the failover on the page. */
    private static final Duration DOWNTIME = Duration.ofSeconds(10);

    /** One node, with its gRPC address and the URL of its HTTP port. */
    public record Node(String node, long pid, String address, String http) {}

    /**
     * How to reach the cluster.
     *
     * @param server the value for {@code QUORATE_SERVER}
     * @param page the URL of the topology page
     * @param directory holds the nodes' configuration, logs and data
     */
    public record Started(String server, String page, String shard, String directory, List<Node> nodes) {}

    private final ProcessCluster processes;
    private final NodeProcesses nodes;
    private final DevPorts ports;
    private final BlockingQueue<ChildProcess> dueForRestart = new ArrayBlockingQueue<>(NODES);

    /** Starts nothing yet. */
    public DevCluster(ProcessCluster processes, DevPorts ports) {
        this.ports = ports;
        this.processes = processes;
        this.nodes = new NodeProcesses(
                processes, ports.listen(), JVM_ARGS, StoreSettings.MODEST + "\n", UnaryOperator.identity());
    }

    /** Starts the nodes, forms the cluster and creates the shard. */
    public Started start(Consensus consensus) throws IOException, InterruptedException {
        List<Node> started = new ArrayList<>();
        for (int node = 1; node <= NODES; node++) {
            String http = "127.0.0.1:" + ports.http().get(node - 1);
            ChildProcess process = nodes.launch(node, "http: " + http + "\n" + ORIGINS);
            started.add(new Node(process.name(), process.pid(), nodes.address(node), "http://" + http));
        }
        for (ChildProcess process : processes.processes()) {
            awaitRunning(process);
        }
        List<String> addresses = nodes.addresses(NODES);
        try (ClusterAdmin admin = new ClusterAdmin(addresses, Optional.empty(), START, step -> {})) {
            NodeModules.calls(admin).followProgress();
            admin.init(NODES);
            admin.typed().createShard(SHARD, "kv", List.of(), NODES, consensus);
        }
        return new Started(
                String.join(",", addresses),
                started.get(0).http() + TopologyPage.PATH,
                SHARD.toString(),
                processes.directory().toString(),
                List.copyOf(started));
    }

    /** Restarts the nodes that end, until the thread is interrupted or a node fails to start. */
    public void supervise(Consumer<String> notes) throws IOException, InterruptedException {
        processes.processes().forEach(this::watch);
        while (true) {
            ChildProcess old = dueForRestart.take();
            ChildProcess restarted = processes.restart(old.name());
            awaitRunning(restarted);
            watch(restarted);
            notes.accept(old.name() + " ended with status " + old.exitStatus().orElseThrow()
                    + ", and runs again as process " + restarted.pid());
        }
    }

    private void watch(ChildProcess process) {
        Executor later = TaskThreads.after(DOWNTIME);
        process.onExit().thenRunAsync(() -> dueForRestart.add(process), later);
    }

    private static void awaitRunning(ChildProcess process) throws InterruptedException {
        process.awaitStarted(() -> process.output().contains("node " + process.name() + " runs at"), START);
    }
}
