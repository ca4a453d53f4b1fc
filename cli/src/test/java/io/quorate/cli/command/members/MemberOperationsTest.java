package io.quorate.cli.command.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.Main;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.failover.RebalanceReport;
import io.quorate.failover.operations.OperationsAdmin;
import io.quorate.failover.operations.RepairReport;
import io.quorate.failover.plan.ReplicaMove;
import io.quorate.failover.procedure.OperationStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.EvacuationReport;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Rebalances, drains, replacements and repairs that the cluster runs without their commands, on real processes. */
@Tag("integration")
class MemberOperationsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final List<String> ENGINES = List.of("raft", "paxos", "gossip");
    private static final List<String> SMALL_JVM = List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<String> written = new ArrayList<>();
    private ProcessCluster processes;
    private NodeProcesses nodes;
    private ClusterAdmin admin;
    private OperationsAdmin operations;

    private String full(String line) {
        return line + " --timeout 60s --server " + String.join(",", nodes.addresses(4));
    }

    private String run(String line) {
        CommandRun run = CommandRun.of(full(line).split(" "));
        assertThat(run.status()).as("%s: %s", line, run).isZero();
        return run.out().strip();
    }

    @Test
    void eachFinishesAfterItsCommandAndThenTheMetadataLeaderAreKilled() throws Exception {
        processes = ProcessCluster.open(directory.resolve("nodes"), true);
        try (NodeProcesses started = new NodeProcesses(processes, 4, SMALL_JVM, "memory: 32MiB\n");
                ClusterAdmin connected = started.admin(4, TIMEOUT, line -> {})) {
            nodes = started;
            admin = connected;
            operations = OperationsAdmin.of(admin);
            nodes.found(admin, 3, 4);
            ENGINES.forEach(engine -> run("shards create " + engine + " --nodes n1,n2,n3 --consensus " + engine));

            List<ReplicaMove> moves = interrupt("nodes rebalance", "moving shard")
                    .reportAs(RebalanceReport.class)
                    .moves();
            assertThat(moves)
                    .isNotEmpty()
                    .allSatisfy(move ->
                            assertThat(admin.members(move.shard()).roles()).containsKey(new NodeId("n4")));

            abortADrain();
            assertThat(interrupt("nodes drain n1", "moving shard")
                            .reportAs(EvacuationReport.class)
                            .problems())
                    .isEmpty();
            assertVoters("n2", "n3", "n4");

            EvacuationReport replaced = interrupt("nodes replace n2 " + nodes.address(1), "receives the shard")
                    .reportAs(EvacuationReport.class);
            assertThat(replaced.problems()).isEmpty();
            assertThat(replaced.moves()).hasSize(4);
            assertThat(replaced.removed()).isTrue();
            nodes.kill(2);
            assertVoters("n1", "n3", "n4");

            write("before the wipe");
            wipe(3);
            RepairReport repaired = interrupt("repair", "moving shard").reportAs(RepairReport.class);
            assertThat(repaired.complete()).as("%s", repaired).isTrue();
            assertThat(repaired.repairs()).extracting(RepairReport.Repair::kind).contains("WIPED");
            assertVoters("n1", "n3", "n4");
            assertThat(run("repair")).isEqualTo("nothing needs a repair");

            ENGINES.forEach(engine -> written.forEach(
                    key -> assertThat(run("kv get " + engine + " " + key)).isEqualTo(key)));
        }
    }

    private void write(String text) {
        String key = text.replace(' ', '-');
        ENGINES.forEach(engine -> run("kv put " + engine + " " + key + " " + key + " --concern all"));
        written.add(key);
    }

    /** Kills a command after a line of its progress, and then the metadata leader, which comes back as it would under a supervisor. */
    private OperationStatus.Result interrupt(String line, String progress) throws Exception {
        String name = "command" + written.size();
        if (!line.equals("repair")) { // A wiped replica confirms no write.
            write(name);
        }
        List<String> arguments = List.of(full(line).split(" "));
        ChildProcess command = processes.start(
                new JavaProcessSpec(name, Main.class.getName(), SMALL_JVM, arguments, Map.of(), processes.logOf(name)));
        command.awaitLine(progress, TIMEOUT);
        command.kill();
        List<OperationStatus> all = operations.list();
        OperationStatus running = all.get(all.size() - 1);
        int leader = NodeProcesses.number(running.node().orElseThrow());
        nodes.kill(leader);
        nodes.restart(leader);

        List<String> lines = new ArrayList<>();
        // The operation may need the restarted node, so its time counts from the end of that start.
        int port = Integer.parseInt(nodes.address(leader).split(":")[1]);
        await().atMost(TIMEOUT).until(() -> {
            OperationStatus now = operations.get(running.id());
            lines.addAll(now.progress());
            return now.hasEnded() || NodeProcesses.canConnect(port);
        });
        await().atMost(TIMEOUT).untilAsserted(() -> {
            OperationStatus now = operations.get(running.id());
            lines.addAll(now.progress());
            assertThat(now.hasEnded()).as("%s; logs in %s", now, directory).isTrue();
        });
        nodes.awaitListening(leader);
        OperationStatus ended = operations.get(running.id());
        assertThat(ended.state()).as("%s", ended).isEqualTo(OperationStatus.State.DONE);
        assertThat(lines).anyMatch(seen -> seen.endsWith("continues the operation"));
        return ended.result().orElseThrow();
    }

    private void abortADrain() {
        String id = run("nodes drain n1 --detach").split(" ")[1];
        CommandRun conflict =
                CommandRun.of(full("nodes replace n1 " + nodes.address(4)).split(" "));
        assertThat(conflict.status()).as("%s", conflict).isEqualTo(ExitCode.REFUSED.status());
        assertThat(conflict.err()).contains(id);
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .until(() ->
                        operations.get(id).progress().stream().anyMatch(line -> line.contains("receives the shard")));

        assertThat(run("operations abort " + id))
                .contains("stays in the cluster")
                .doesNotContain("not undone");
        assertThat(run("nodes list")).doesNotContain("chunks: none");
        shards().forEach(shard ->
                assertThat(admin.members(shard).roles().values()).containsExactly(Role.VOTER, Role.VOTER, Role.VOTER));
    }

    private static Stream<ShardId> shards() {
        return Stream.concat(Stream.of(ShardId.METADATA), ENGINES.stream().map(ShardId::new));
    }

    private void assertVoters(String... names) {
        Map<NodeId, Role> voters = Stream.of(names).collect(Collectors.toMap(NodeId::new, name -> Role.VOTER));
        await().atMost(TIMEOUT)
                .untilAsserted(() -> shards().forEach(shard ->
                        assertThat(admin.members(shard).roles()).isEqualTo(voters)));
    }

    private void wipe(int node) throws Exception {
        nodes.kill(node);
        Files.move(nodes.dataDirectory(node), directory.resolve("lost"));
        nodes.restart(node);
        nodes.awaitListening(node);
    }
}
