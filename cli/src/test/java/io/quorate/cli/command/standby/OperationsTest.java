package io.quorate.cli.command.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.Main;
import io.quorate.cli.command.TrialCredentials;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.failover.Failover;
import io.quorate.failover.operations.OperationsAdmin;
import io.quorate.failover.operations.SwitchoverOptions;
import io.quorate.failover.procedure.CallerRun;
import io.quorate.failover.procedure.OperationOps;
import io.quorate.failover.procedure.OperationStatus;
import io.quorate.failover.procedure.Submission;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.node.ops.ExpectedModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Splits, switchovers and rejoins that the cluster runs without their commands. */
@Tag("integration")
class OperationsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final ShardId ORDERS = new ShardId("orders");
    private static final List<String> SMALL_JVM = List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    @TempDir
    private Path directory;

    private String connection;

    private String run(String line) {
        return CommandRun.run(line + connection).out().strip();
    }

    private String expect(ExitCode code, String line) {
        CommandRun run = CommandRun.of((line + connection).split(" +"));
        assertThat(run.status()).as("%s: %s", line, run).isEqualTo(code.status());
        return run.out() + run.err();
    }

    private void addRoute() throws IOException {
        Path route = Files.writeString(directory.resolve("route.yaml"), "routes: {r: {ranges: [{shard: orders}]}}");
        run("topology apply " + route + " --yes");
        run("kv put r apple red");
        run("kv put r plum blue");
    }

    /** A switchover waits for every standby, and the shard of the second does not exist yet. */
    private void attachStandbys(String node) {
        run("standby create spare --replicas 1");
        run("standby attach orders " + node + " --as spare");
        run("standby attach orders " + node + " --as late --name late");
    }

    /** Leaves the former primary stock with a write that its successor depot lacks. */
    private void diverge(ClusterAdmin admin, String nodes, String observer) {
        run("shards create stock --nodes n1,n2,n3");
        run("peers add stock " + observer + " --role observer");
        run("standby create depot --nodes n1,n2,n3");
        run("standby attach stock " + nodes + " --as depot");
        run("kv put stock shipped 1");
        await().atMost(TIMEOUT).untilAsserted(() -> expect(ExitCode.OK, "kv get depot shipped --consistency eventual"));
        run("slots pause stock standby");
        run("kv put stock unshipped 2");
        run("standby promote depot --yes");
        await().atMost(TIMEOUT)
                .until(() -> admin.typed().leader(new ShardId("stock")).fork().isPresent());
    }

    private ChildProcess launch(ProcessCluster processes, String name, String line) throws IOException {
        List<String> arguments = List.of((line + " --yes --timeout 60s" + connection).split(" +"));
        return processes.start(
                new JavaProcessSpec(name, Main.class.getName(), SMALL_JVM, arguments, Map.of(), processes.logOf(name)));
    }

    private static int killMetadataLeader(NodeProcesses nodes, ClusterAdmin admin) {
        int leader = NodeProcesses.number(
                admin.typed().leader(ShardId.METADATA).node().value());
        nodes.kill(leader);
        return leader;
    }

    private static void assertAdoptedAndDone(OperationsAdmin operations) {
        await().atMost(TIMEOUT).until(() -> operations.list().stream().allMatch(OperationStatus::hasEnded));
        assertThat(operations.list()).allSatisfy(operation -> {
            assertThat(operation.state()).as("%s", operation).isEqualTo(OperationStatus.State.DONE);
            assertThat(operation.progress()).anyMatch(line -> line.endsWith("continues the operation"));
        });
    }

    @Test
    void allFinishAfterTheirCommandsAndThenTheMetadataLeaderAreKilled() throws Exception {
        ProcessCluster processes = ProcessCluster.open(directory.resolve("nodes"), true);
        try (NodeProcesses nodes = new NodeProcesses(processes, 4, SMALL_JVM, "memory: 32MiB\npreset: many-shards\n");
                ClusterAdmin admin = nodes.admin(3, TIMEOUT, line -> {})) {
            nodes.found(admin, 3, 4);
            connection = " --server " + String.join(",", nodes.addresses(3));
            run("shards create orders --nodes n1,n2,n3");
            run("peers add orders " + nodes.address(4) + " --role observer");
            addRoute();
            run("shards create carts --nodes n1,n2,n3");
            run("kv put carts ann 1");
            run("standby create spare --nodes n1,n2,n3");
            String all = String.join(",", nodes.addresses(3));
            run("standby attach carts " + all + " --as spare");
            run("standby attach carts " + all + " --as late --name late");

            diverge(admin, all, nodes.address(4));

            // The split waits until the observer has joined the halves, and the rejoin until it has deleted its
            // replica.
            nodes.kill(4);
            Path saved = directory.resolve("stock.jsonl");
            ChildProcess rejoin = launch(processes, "rejoin", "standby rejoin stock --save " + saved);
            ChildProcess split = launch(processes, "split", "shards split orders --at m");
            ChildProcess switchover = launch(processes, "switchover", "standby switchover carts " + all);
            split.awaitLine("copying shard orders to orders-b", TIMEOUT);
            switchover.awaitLine("waiting until the standby", TIMEOUT);
            rejoin.awaitLine("removing shard stock", TIMEOUT);
            rejoin.kill();
            split.kill();
            switchover.terminate(TIMEOUT);
            assertThat(switchover.output())
                    .contains("continues in the cluster", "quorate operations abort switchover-");
            assertThat(expect(ExitCode.PARTLY, "status"))
                    .contains("the split of orders is running")
                    .doesNotContain("repeat");

            int killed = killMetadataLeader(nodes, admin);
            nodes.restart(4);
            nodes.awaitListening(4);
            run("standby create late --nodes n" + (killed % 3 + 1));
            nodes.restart(killed);

            assertAdoptedAndDone(OperationsAdmin.of(admin));
            assertThat(run("kv get orders-a apple")).isEqualTo("red");
            assertThat(run("kv get orders-b plum")).isEqualTo("blue");
            run("kv put r quince yellow");
            run("kv put spare bob 2");
            assertThat(run("kv get spare ann")).isEqualTo("1");
            assertThat(saved).content().contains("unshipped");
            assertThat(admin.typed().leader(new ShardId("stock")).peers())
                    .extracting(peer -> peer.id().node() + " " + peer.role().name())
                    .containsExactlyInAnyOrder("n1 VOTER", "n2 VOTER", "n3 VOTER", "n4 OBSERVER");
            run("standby attach depot " + all + " --as stock");
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> expect(ExitCode.OK, "kv get stock shipped --consistency eventual"));
        }
    }

    @Test
    void operatorsStartAndAbortThemUnderAccessRulesAndReadersSeeThem() throws IOException {
        TrialCredentials credentials = TrialCredentials.make(directory.resolve("tls"), "n1");
        try (LocalCluster nodes = LocalCluster.daemons(directory, credentials.settings("n1"))) {
            nodes.start(1);
            String node = nodes.address(1);
            String operator = " --server " + node + credentials.tokenOptions("operator");
            connection = operator;
            run("init");
            run("shards create orders --replicas 1");
            assertThat(expect(ExitCode.REFUSED, "shards split orders --yes --detach"))
                    .contains("no route");
            addRoute();
            attachStandbys(node);

            String switchover = "standby switchover orders " + node + " --yes";
            String id = run(switchover + " --detach").split(" ")[1];
            assertThat(run(switchover + " --detach --json")).contains(id);
            assertThat(expect(ExitCode.REFUSED, "shards split orders --at m --yes"))
                    .contains(id);

            connection = " --server " + node + credentials.tokenOptions("reader");
            assertThat(run("operations list")).contains(id + "  switchover of orders, running", "no route");
            assertThat(expect(ExitCode.REFUSED, "operations abort " + id)).contains("needs the role operator");
            expect(ExitCode.REFUSED, "shards split spare --yes");
            expect(ExitCode.NOT_FOUND, "operations show split-0");

            connection = operator;
            run("operations abort " + id);
            assertThat(run("operations show " + id)).contains("aborted", "run by n1");
            expect(ExitCode.UNAVAILABLE, switchover + " --timeout 2s");
            run("kv put orders still writable");
            assertTheNodeNeedsTheRightCluster(node, credentials);
            assertCallersHoldLocksWhileTheyLive(node, credentials);

            run("standby create late --replicas 1");
            assertThat(run(switchover)).contains("shard spare at " + node + " is the primary", "writes paused for");
            assertThat(run("operations list --json")).contains("\"state\":\"done\"", "\"shards\":[\"spare\"]");
        }
    }

    private void assertCallersHoldLocksWhileTheyLive(String node, TrialCredentials credentials) {
        String nowhere = LocalCluster.freeAddresses(1).get(0);
        SwitchoverOptions options = SwitchoverOptions.of(ORDERS, List.of(nowhere));
        Supplier<Submission> request = () -> Submission.of(SwitchoverOptions.KIND, options, false, TIMEOUT, false);
        try (ClusterAdmin admin = ClusterAdmin.of(credentials.certificate("operator"), node)) {
            OperationsAdmin operations = OperationsAdmin.of(admin);
            Submission live = request.get();
            CallerRun.run(
                    admin,
                    live,
                    line -> {},
                    progress -> {
                        progress.accept("working");
                        assertThat(expect(ExitCode.REFUSED, "shards split orders --at m --yes"))
                                .contains(live.id());
                        assertThat(expect(ExitCode.REFUSED, "operations abort " + live.id()))
                                .contains("quorate standby switchover orders " + nowhere + " --abort");
                        return "over";
                    },
                    OperationStatus.Result::of);
            assertThat(run("operations show " + live.id())).contains("done", "run by its caller", "working", "over");

            // These callers claim the operation, and are never heard of again.
            String adopted = NodeModules.calls(admin)
                    .onMetadata(OperationOps.CLAIM, request.get())
                    .id();
            expect(ExitCode.UNAVAILABLE, "standby switchover orders " + nowhere + " --yes --timeout 1s");
            assertThat(run("operations show " + adopted)).contains("failed", "a new command continues the operation");
            String left = NodeModules.calls(admin)
                    .onMetadata(OperationOps.CLAIM, request.get())
                    .id();
            await().atMost(TIMEOUT).until(() -> run("operations list").contains("waiting for its caller"));
            assertThat(CommandRun.of(("status" + connection).split(" +")).out())
                    .contains(left, "its command has stopped", "standby switchover orders " + nowhere + " --abort");
            assertThat(expect(ExitCode.REFUSED, "shards split orders --into orders,spare --at m --yes"))
                    .doesNotContain(left);
            assertThat(operations.get(left).problem().orElseThrow().message()).contains("its caller stopped");
        }
    }

    private static void assertTheNodeNeedsTheRightCluster(String node, TrialCredentials credentials) {
        Optional<ClusterId> other = Optional.of(new ClusterId(UUID.randomUUID()));
        try (ClusterAdmin admin = ClusterAdmin.of(credentials.certificate("operator"), node)) {
            assertThatThrownBy(() -> OperationsAdmin.of(admin)
                            .startSwitchover(new SwitchoverOptions(
                                    ORDERS, List.of(node), other, "standby", List.of(), false, 1)))
                    .isInstanceOfSatisfying(
                            AdminException.class, e -> assertThat(e.error()).isEqualTo("NEEDS_CALLER"));
        }
    }

    @Test
    void aStartingNodeAnswersForItsModulesOnceTheyAreAttached() throws IOException {
        String address = LocalCluster.freeAddresses(1).get(0);
        NodeBuilder builder = QuorateNode.builder("n1", address, directory.resolve("n1"));
        Runnable attached = NodeModules.expectModules(builder);
        try (QuorateNode node = builder.start();
                ClusterAdmin admin = ClusterAdmin.of(address)) {
            connection = " --server " + address;
            run("init");
            CompletableFuture<Boolean> listed = CompletableFuture.supplyAsync(() -> NodeModules.calls(admin)
                    .onMetadata(OperationOps.LIST, AdminOperation.EMPTY)
                    .operations()
                    .isEmpty());
            await().atMost(TIMEOUT).until(() -> listed.isDone() || aCallIsHeld());

            Failover failover = Failover.start(node);
            try (failover) {
                attached.run();
                assertThat(listed.join()).isTrue();
            }
        }
    }

    private static boolean aCallIsHeld() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getClassName().equals(ExpectedModules.class.getName()));
    }

    @Test
    void theCommandSplitsByItselfWhereNoNodeRunsOperations() throws IOException {
        String address = LocalCluster.freeAddresses(1).get(0);
        QuorateNode node =
                QuorateNode.builder("n1", address, directory.resolve("n1")).start();
        try (node) {
            connection = " --server " + address;
            run("init");
            run("shards create orders --replicas 1");
            addRoute();

            assertThat(expect(ExitCode.REFUSED, "shards split orders --at m --yes --detach"))
                    .contains("runs no operations");
            assertThat(run("shards split orders --at m --yes")).contains("is split into orders-a and orders-b");
            assertThat(run("kv get r plum")).isEqualTo("blue");
        }
    }
}
