package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.failover.FailoverAdmin;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.topology.NodeId;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Three nodes and a spare with the chart's heap and memory, TLS and automatic failover, and the faults that an operator meets routinely. */
final class EnduranceCluster implements AutoCloseable {
    static final int NODES = 4;
    static final int VOTERS = 3;
    static final long MEMORY_LIMIT_MIB = 4096;
    static final Duration TIMEOUT = Duration.ofMinutes(20);

    private static final Duration REPLACE_LATE = Duration.ofMinutes(30);
    private static final Duration REPLACE_SOON = Duration.ofSeconds(30);
    /** The chart gives a pod this long to stop. */
    private static final Duration GRACE = Duration.ofSeconds(30);

    private final Path logs;
    private final NodeProcesses nodes;
    private final ClusterAdmin admin;
    private final FailoverAdmin failover;
    private int spare = NODES;

    EnduranceCluster(Path directory, Path backups) throws IOException {
        TlsFiles tls = ChaosTls.issue();
        this.logs = Files.createDirectories(directory.resolve("gc"));
        this.nodes = new NodeProcesses(
                ProcessCluster.open(directory.resolve("nodes"), true),
                NODES,
                jvmOptions(logs),
                ChaosTls.settings(tls) + "memory: 512MiB\ndiskReserve: 1GiB\nbackupPlaces: ['" + backups + "']\n",
                node -> node.withEnv(Map.of("MALLOC_ARENA_MAX", "4")));
        nodes.reachAt(node -> "127.0.0.1", Optional.of(tls));
        this.admin = nodes.admin(NODES, TIMEOUT, line -> {});
        this.failover = FailoverAdmin.of(admin);
    }

    /** Returns the options of the chart and of the launcher. */
    private static List<String> jvmOptions(Path logs) {
        List<String> options = new ArrayList<>(List.of(
                "-Xmx1g",
                "-XX:MaxDirectMemorySize=1g",
                "-XX:+ExitOnOutOfMemoryError",
                NodeFootprint.gcLogOption(logs)));
        if (Runtime.getRuntime().availableProcessors() <= 2) {
            options.addAll(List.of("-XX:MaxInlineLevel=3", "-XX:FreqInlineSize=70", "-XX:InlineSmallCode=700"));
        }
        return options;
    }

    void start() throws IOException, InterruptedException {
        nodes.found(admin, VOTERS, NODES);
        failover.setSpare(id(spare), true);
        failover.enable(REPLACE_LATE);
    }

    ClusterAdmin admin() {
        return admin;
    }

    QuorateClient client(Duration timeout) {
        return nodes.client(NODES, timeout);
    }

    /** Returns the numbers of the nodes that have replicas. */
    List<Integer> members() {
        return IntStream.rangeClosed(1, NODES)
                .filter(node -> node != spare)
                .boxed()
                .toList();
    }

    void kill(int node) {
        nodes.kill(node);
    }

    void restart(int node) throws IOException, InterruptedException {
        nodes.restart(node);
        nodes.awaitListening(node);
        awaitHealthy();
    }

    void restartInTurn() throws IOException, InterruptedException {
        for (int node : members()) {
            nodes.process(node).terminate(GRACE);
            restart(node);
        }
    }

    /** Lets failover move a dead node's replicas to the spare. The node then returns empty, as the new spare. */
    void replace(int node) throws IOException, InterruptedException {
        nodes.kill(node);
        failover.enable(REPLACE_SOON);
        await("the replacement of " + id(node))
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(3))
                .untilAsserted(() -> assertThat(admin.typed().nodes())
                        .as(() -> failover.status().toString())
                        .noneMatch(known ->
                                known.isRegistered() && known.peer().node().equals(id(node))));
        failover.enable(REPLACE_LATE);
        failover.setSpare(id(spare), false);
        spare = node;
        deleteData(node);
        nodes.restart(node);
        nodes.awaitListening(node);
        admin.addNode(nodes.address(node));
        failover.setSpare(id(node), true);
        awaitHealthy();
    }

    /** Waits until {@code status} would exit with 0, and fails at once if a node has ended. */
    void awaitHealthy() {
        await("a healthy cluster")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(3))
                .failFast(
                        "a node has ended",
                        () -> IntStream.rangeClosed(1, NODES)
                                .anyMatch(node -> !nodes.process(node).isAlive()))
                .untilAsserted(() -> {
                    ClusterStatus status =
                            ClusterStatus.of(NodeModules.calls(admin).everybody());
                    assertThat(status.state()).as("%s", status.findings()).isEqualTo(ClusterStatus.State.HEALTHY);
                });
    }

    /** Returns what has arrived on a node's open connections. */
    long receivedBytes(int node) throws IOException {
        return Pattern.compile("pid=" + nodes.process(node).pid() + ",.*?bytes_received:(\\d+)")
                .matcher(Shell.run("ss", "--tcp", "--info", "--numeric", "--processes", "--oneline"))
                .results()
                .mapToLong(connection -> Long.parseLong(connection.group(1)))
                .sum();
    }

    List<NodeFootprint> footprints() throws IOException {
        List<NodeFootprint> all = new ArrayList<>();
        for (int node = 1; node <= NODES; node++) {
            all.add(NodeFootprint.of(nodes.process(node), logs, nodes.dataDirectory(node)));
        }
        return all;
    }

    /** Kills the nodes and deletes their data. Their logs stay. */
    void discard() throws IOException {
        for (int node = 1; node <= NODES; node++) {
            nodes.kill(node);
            deleteData(node);
        }
    }

    private void deleteData(int node) throws IOException {
        DurableFiles.deleteTree(nodes.dataDirectory(node));
    }

    private static NodeId id(int node) {
        return new NodeId(NodeProcesses.name(node));
    }

    @Override
    public void close() {
        try (nodes) {
            admin.close();
        }
    }
}
