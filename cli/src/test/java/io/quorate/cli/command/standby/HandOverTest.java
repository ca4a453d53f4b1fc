package io.quorate.cli.command.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.TwoClusters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.operations.handover.ShardSplit;
import io.quorate.failover.operations.handover.StandbySwitchover;
import io.quorate.failover.procedure.calls.ArbiterCalls;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.route.Router;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Splits and switchovers that are interrupted at every step, while a client writes. */
@Tag("integration")
class HandOverTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final ShardId ORDERS = new ShardId("orders");
    private static final StandbySwitchover.Request SWITCH =
            new StandbySwitchover.Request("standby", List.of(), true, TIMEOUT);

    @TempDir
    private Path directory;

    /** Ends a workflow without any cleanup, as the death of its process would. */
    private static final class KilledException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** Returns whether the workflow was killed. */
    private static boolean kill(Consumer<Consumer<String>> workflow, Predicate<String> atStep) {
        try {
            workflow.accept(step -> {
                if (atStep.test(step)) {
                    throw new KilledException();
                }
            });
            return false;
        } catch (KilledException e) {
            return true;
        }
    }

    private static void killAtEveryStep(Consumer<Consumer<String>> workflow, Runnable check) {
        Set<String> seen = new HashSet<>();
        while (kill(workflow, step -> seen.add(step.replaceAll("\\d", "")))) {
            check.run();
        }
    }

    /** Puts one new key after another, and remembers those that were acknowledged. */
    private static final class Load implements AutoCloseable {
        private final List<Bytes> acknowledged = new CopyOnWriteArrayList<>();
        private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        private int sent;

        Load(Function<Bytes, ShardClient> shardOf) {
            thread.scheduleWithFixedDelay(
                    () -> {
                        Bytes key = Bytes.utf8((sent++ % 2 == 0 ? "a" : "z") + sent);
                        KvClient.of(shardOf.apply(key))
                                .putAsync(key, key)
                                .handle((written, failure) -> failure == null && acknowledged.add(key))
                                .join();
                    },
                    0,
                    20,
                    TimeUnit.MILLISECONDS);
        }

        void awaitMore() {
            int before = acknowledged.size();
            await("writes are acknowledged").atMost(TIMEOUT).until(() -> acknowledged.size() > before + 2);
        }

        void checkAllIn(Function<Bytes, ShardClient> shardOf) {
            close();
            assertThat(acknowledged)
                    .isNotEmpty()
                    .allMatch(key -> KvClient.of(shardOf.apply(key)).get(key).isPresent());
        }

        @Override
        public void close() {
            thread.shutdown();
            await().atMost(TIMEOUT.multipliedBy(2)).until(thread::isTerminated);
        }
    }

    private static QuorateClient client(String servers) {
        return QuorateClient.create(ClientConfig.of(servers.split(",")).withTimeout(TIMEOUT));
    }

    private static String run(String servers, String line) {
        return CommandRun.run(line + " --server " + servers).out().strip();
    }

    private static void expect(ExitCode code, String text, String servers, String line) {
        CommandRun run = CommandRun.of((line + " --server " + servers).split(" "));
        assertThat(run.out() + run.err()).contains(text);
        assertThat(run.status()).as("%s", run).isEqualTo(code.status());
    }

    private static void awaitHealthy(String servers) {
        await().atMost(TIMEOUT).untilAsserted(() -> run(servers, "status"));
    }

    private static boolean isPrimary(ClusterAdmin admin, String shard) {
        return admin.typed().status().stream()
                .flatMap(node -> node.replica(new ShardId(shard)).stream())
                .anyMatch(replica -> replica.leads() && !replica.isStandby());
    }

    private String apply(String topology) throws IOException {
        return "topology apply " + Files.writeString(directory.resolve("topology.yaml"), topology) + " --yes";
    }

    private static void checkArchived(ClusterAdmin admin, String servers, String shard, Path place) {
        run(servers, "kv put " + shard + " saved yes");
        long lsn = admin.typed().leader(new ShardId(shard)).appliedLsn();
        run(servers, "kv put " + shard + " subsequent yes");
        await().atMost(TIMEOUT)
                .until(() -> admin.typed().slots(new ShardId(shard)).stream()
                        .anyMatch(slot -> slot.name().equals("archive") && slot.confirmed() >= lsn));
        CommandRun.run("archive verify " + place);
        run(servers, "restore copy --replicas 1 --archive " + place + " --to-lsn " + lsn);
        assertThat(run(servers, "kv get copy saved")).isEqualTo("yes");
    }

    @Test
    void aSplitSurvivesInterruptionsAndASleepingNode() throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory)) {
            nodes.startAll(3);
            String servers = nodes.servers(3);
            run(servers, "init");
            run(
                    servers,
                    apply(
                            "{shards: {orders: {voters: 3, consensus: paxos}}, routes: {r: {ranges: [{shard: orders}]}}}"));
            run(servers, "slots create orders reader");
            run(servers, "archive start orders " + directory.resolve("orders") + " --flush 1s");
            expect(ExitCode.REFUSED, "--archive", servers, "shards split orders --at m --yes");
            try (ClusterAdmin admin = ClusterAdmin.of(servers.split(","));
                    QuorateClient client = client(servers)) {
                Router stale = Router.open(client, "r");
                try (Load load = new Load(Router.open(client, "r")::at)) {
                    load.awaitMore();
                    interruptSplit(nodes, admin, KvClient.of(client.shard(ORDERS)));
                    load.awaitMore();
                    load.checkAllIn(stale::at);
                }
                nodes.start(3);
                expect(ExitCode.REFUSED, "is a standby", nodes.address(3), "kv put orders late 1");
                checkExpiredOnlyIn(nodes, "orders-a", "a-brief", "z-brief");
                checkExpiredOnlyIn(nodes, "orders-b", "z-brief", "a-brief");
                assertThat(run(servers, "log tail orders-b --slot reader --json"))
                        .contains("\"lsn\"");
                checkArchived(admin, servers, "orders-b", directory.resolve("orders-b"));
                assertThat(admin.find(new ShardId("orders-a")).consensus().engine())
                        .isEqualTo("paxos");
            }
            awaitHealthy(servers);
            run(servers, "verify");
            run(servers, "shards remove orders --yes");
            assertThat(run(servers, "shards split orders --yes"))
                    .isEqualTo("shard orders is split into orders-a and orders-b");
        }
    }

    private void interruptSplit(LocalCluster nodes, ClusterAdmin admin, KvClient old) throws IOException {
        ShardSplit.Request request =
                new ShardSplit.Request(List.of(), Optional.of("m"), Optional.of(directory.toString()), TIMEOUT);
        Consumer<Consumer<String>> split = progress -> new ShardSplit(admin, ORDERS, progress).run(request);
        for (String stage : List.of("shard orders-a is", "copying", "shard orders-b is", "stopping")) {
            assertThat(kill(split, step -> step.startsWith(stage))).isTrue();
        }
        nodes.stop(3);
        kill(split, step -> {
            if (step.startsWith("stopping")) {
                List.of("a-brief", "z-brief")
                        .forEach(key -> old.put(Bytes.utf8(key), Bytes.utf8("1"), Duration.ofSeconds(4)));
            }
            return step.startsWith("sending");
        });
        killAtEveryStep(split, () -> assertThat(isPrimary(admin, "orders")).isFalse());
    }

    private static void checkExpiredOnlyIn(LocalCluster nodes, String half, String own, String other) {
        await().atMost(TIMEOUT)
                .until(() -> nodes.replicas(half).stream()
                        .allMatch(replica -> replica.shipping().timers().pending() == 0));
        assertThat(run(nodes.servers(3), "kv scan " + half + " --limit 100000")).doesNotContain(own, other);
        expect(ExitCode.REFUSED, "WRONG_SHARD", nodes.servers(3), "kv get " + half + " " + other);
    }

    @Test
    void aSplitCanBeAbortedUntilTheShardIsSealed() throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory);
                ClusterAdmin admin = ClusterAdmin.of(nodes.address(1))) {
            nodes.start(1);
            String node = nodes.address(1);
            run(node, "init");
            run(node, apply("shards: {orders: {voters: 1}, carts: {voters: 1, consensus: gossip}}"));
            expect(ExitCode.REFUSED, "uses gossip", node, "shards split carts --yes");
            expect(ExitCode.REFUSED, "uses gossip", node, "standby switchover carts " + node + " --yes");
            expect(ExitCode.REFUSED, "metadata", node, "shards split meta --yes");
            expect(ExitCode.REFUSED, "no route", node, "shards split orders --yes");
            run(node, apply("routes: {r: {hash: [orders]}, q: {hash: [orders, orders, orders]}}"));
            expect(ExitCode.REFUSED, "--into", node, "shards split orders --into carts,x --yes");
            expect(ExitCode.REFUSED, "a name of its own", node, "shards split orders --into r,x --yes");
            Consumer<Consumer<String>> split = progress -> new ShardSplit(admin, ORDERS, progress)
                    .run(new ShardSplit.Request(List.of(), Optional.empty(), Optional.empty(), TIMEOUT));

            kill(split, step -> step.startsWith("sending"));
            expect(ExitCode.PARTLY, "its split has not finished", node, "status");
            expect(ExitCode.REFUSED, "other options", node, "shards split orders --into x,y --yes");
            run(node, "shards split orders --abort");
            await().atMost(TIMEOUT).until(() -> !run(node, "shards list").contains("orders-"));
            run(node, "kv put r k v --ttl 1h");

            kill(split, step -> step.startsWith("promoting shard orders-b"));
            expect(ExitCode.REFUSED, "no more writes", node, "standby promote orders --yes");
            expect(ExitCode.REFUSED, "permanently", node, "shards split orders --abort");
            run(node, "standby promote orders-b --yes");
            expect(
                    ExitCode.REFUSED,
                    "pending timers",
                    node,
                    apply("routes: {r: {hash: [orders-a, orders-b]}, q: {hash: [orders-a]}}"));
            expect(ExitCode.REFUSED, "outside the split", node, "shards split orders --yes");
            run(node, "shards remove orders-b --yes");
            run(node, "shards split orders --yes");
            assertThat(run(node, "kv get r k")).isEqualTo("v");
            awaitHealthy(node);
        }
    }

    @Test
    void aSwitchoverSurvivesInterruptionsAndKeepsEveryProtection() throws IOException {
        try (TwoClusters two = new TwoClusters(directory, 1, "", "");
                LocalCluster third = LocalCluster.daemons(directory)) {
            String a = two.a.address(1);
            String b = two.b.address(1);
            protect(two, third);
            expect(ExitCode.REFUSED, "--end-slots", a, "standby switchover orders " + b + " --yes");
            expect(ExitCode.REFUSED, "--name", a, "standby switchover orders " + third.address(1) + " --yes");
            expect(ExitCode.REFUSED, "is a standby here", b, "standby switchover orders " + a + " --yes");
            try (ClusterAdmin atA = ClusterAdmin.of(a);
                    ClusterAdmin atB = ClusterAdmin.of(b);
                    QuorateClient old = client(a);
                    QuorateClient moved = client(b);
                    Load load = new Load(key -> old.shard(ORDERS))) {
                Consumer<Consumer<String>> switchover =
                        progress -> new StandbySwitchover(atA, atB, ORDERS, progress).run(SWITCH);
                kill(switchover, step -> step.startsWith("sending"));
                two.atA("standby switchover orders " + b + " --abort");
                load.awaitMore();
                killAtEveryStep(
                        switchover,
                        () -> assertThat(isPrimary(atA, "orders") && isPrimary(atB, "orders"))
                                .isFalse());
                load.checkAllIn(key -> moved.shard(ORDERS));
                assertThat(two.atA("standby switchover orders " + b + " --yes")).endsWith("is its standby");
                // A runner that was replaced during the switchover may deliver its release of the arbiter only now.
                int former = atB.typed().leader(ORDERS).life().orElseThrow() - 1;
                List.of(atA, atB)
                        .forEach(site -> NodeModules.calls(site)
                                .onLeader(ArbiterCalls.REMOVE, new ArbiterCalls.Remove(ORDERS, false, former)));
                assertThat(two.atB("standby list orders")).contains("LEASED", "writes wait for it", "third", "archive");
                List.of(a, b).forEach(HandOverTest::awaitHealthy);

                assertThat(two.atB("standby switchover orders " + a + " --yes")).contains("writes paused for");
                checkArchived(atA, a, "orders", directory.resolve("archive"));
                load.checkAllIn(key -> old.shard(new ShardId("copy")));
            }
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> run(third.address(1), "kv get orders saved --consistency eventual"));
            List.of(a, b).forEach(HandOverTest::awaitHealthy);
        }
    }

    private void protect(TwoClusters two, LocalCluster third) throws IOException {
        two.found();
        third.start(1);
        String c = third.address(1);
        List.of("init", "shards create arbiter --replicas 1", "standby create orders --replicas 1")
                .forEach(line -> run(c, line));
        two.atA("shards create orders --replicas 1");
        two.atB("standby create orders --replicas 1 --consensus paxos");
        two.atA("standby attach orders " + two.b.address(1) + " --wait");
        two.atA("standby attach orders " + c + " --name third");
        two.atA("standby arbiter set orders " + c + " --promote-after 1h");
        two.atA("archive start orders " + directory.resolve("archive") + " --flush 1s");
        two.atA("slots create orders reader");
        two.atA(apply("routes: {r: {hash: [orders]}}"));
        expect(ExitCode.REFUSED, "has an arbiter", two.a.address(1), "shards split orders --yes");
    }

    @Test
    void aStandbyThatLacksAWriteIsNotPromotedAndThePrimaryResumes() throws IOException {
        try (TwoClusters two = new TwoClusters(directory, 1, "", "");
                ClusterAdmin atA = ClusterAdmin.of(two.a.address(1));
                ClusterAdmin atB = ClusterAdmin.of(two.b.address(1))) {
            two.found();
            two.createOrders("kv");
            two.atA("standby attach orders " + two.b.address(1));
            two.atA("archive start orders " + directory.resolve("archive") + " --flush 1h");
            StandbySwitchover overtaken = new StandbySwitchover(atA, atB, ORDERS, step -> {
                if (step.startsWith("stopping")) {
                    two.atA("slots pause orders standby");
                    two.atA("kv put orders last 1");
                }
            });
            assertThatThrownBy(() -> overtaken.run(SWITCH)).hasMessageContaining("takes writes again");
            assertThat(isPrimary(atB, "orders")).isFalse();

            two.atA("slots resume orders standby");
            kill(
                    progress -> new StandbySwitchover(atA, atB, ORDERS, progress).run(SWITCH),
                    step -> step.startsWith("promoting"));
            String command = "standby switchover orders " + two.b.address(1);
            expect(ExitCode.REFUSED, "without --abort", two.a.address(1), command + " --abort");
            two.atA(command + " --yes");
            assertThat(two.atB("kv get orders last")).isEqualTo("1");
        }
    }

    /** Runs another command while the workflow stands at a step. */
    private static Consumer<String> at(String prefix, Runnable other) {
        return step -> {
            if (step.startsWith(prefix)) {
                other.run();
            }
        };
    }

    private static void split(ClusterAdmin admin, Consumer<String> progress) {
        new ShardSplit(admin, ORDERS, progress)
                .run(new ShardSplit.Request(List.of(), Optional.empty(), Optional.empty(), TIMEOUT));
    }

    private String startRouted(LocalCluster nodes) throws IOException {
        nodes.start(1);
        String node = nodes.address(1);
        run(node, "init");
        run(node, apply("{shards: {orders: {voters: 1}}, routes: {r: {hash: [orders]}}}"));
        run(node, "kv put r first 1");
        return node;
    }

    @Test
    void aSplitCanBeAbortedBelowTheDiskReserve() throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory);
                ClusterAdmin admin = ClusterAdmin.of(nodes.address(1))) {
            String node = startRouted(nodes);
            kill(progress -> split(admin, progress), step -> step.startsWith("sending"));
            nodes.stop(1);
            nodes.start(1, "diskReserve: 1000000GiB\n");
            await().atMost(TIMEOUT)
                    .until(() ->
                            CommandRun.of("status", "--server", node).toString().contains("reserve"));
            run(node, "shards split orders --abort");
            assertThat(isPrimary(admin, "orders")).isTrue();
        }
    }

    @Test
    void anAbortNeverRemovesHalvesThatTakeWrites() throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory);
                ClusterAdmin admin = ClusterAdmin.of(nodes.address(1))) {
            String node = startRouted(nodes);
            Runnable beginAbort = () -> kill(
                    progress -> new ShardSplit(admin, ORDERS, progress).abort(), step -> step.startsWith("undoing"));
            assertThatThrownBy(() -> split(admin, at("stopping", beginAbort)))
                    .hasMessageContaining("takes writes again");

            ShardSplit stalled = new ShardSplit(admin, ORDERS, at("removing", () -> {
                expect(ExitCode.REFUSED, "being undone", node, "shards split orders --yes");
                run(node, "shards split orders --abort");
                split(admin, at("sealing", beginAbort));
                run(node, "kv put r k v");
            }));
            assertThatThrownBy(stalled::abort).hasMessageContaining("created shard orders-a again");
            assertThat(run(node, "kv get r k")).isEqualTo("v");
            awaitHealthy(node);
        }
    }

    private String startWithStandby(LocalCluster nodes) throws IOException {
        String node = startRouted(nodes);
        run(node, "standby create spare --replicas 1");
        run(node, "standby attach orders " + node + " --as spare");
        return node;
    }

    @Test
    void anAbortJustBeforeTheDemotionLeavesThePrimaryWritable() throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory);
                ClusterAdmin admin = ClusterAdmin.of(nodes.address(1))) {
            String node = startWithStandby(nodes);
            StandbySwitchover aborted = new StandbySwitchover(
                    admin,
                    admin,
                    ORDERS,
                    at("stopping", () -> run(node, "standby switchover orders " + node + " --abort")));
            assertThatThrownBy(() -> aborted.run(SWITCH)).hasMessageContaining("takes writes again");
            run(node, "kv put orders k v");
            assertThat(isPrimary(admin, "spare")).isFalse();
            awaitHealthy(node);
        }
    }

    @Test
    void aStalledAbortDoesNotPromoteAPrimaryThatWasSwitchedOverSince() throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory);
                ClusterAdmin admin = ClusterAdmin.of(nodes.address(1))) {
            String node = startWithStandby(nodes);
            kill(
                    progress -> new StandbySwitchover(admin, admin, ORDERS, progress).run(SWITCH),
                    step -> step.startsWith("sending"));
            StandbySwitchover stalled = new StandbySwitchover(
                    admin,
                    admin,
                    ORDERS,
                    at(
                            "undoing",
                            () -> expect(
                                    ExitCode.OK,
                                    "route 'r' still names orders",
                                    node,
                                    "standby switchover orders " + node + " --yes")));
            assertThatThrownBy(stalled::abort).hasMessageContaining("another command");
            assertThat(isPrimary(admin, "orders")).isFalse();
            assertThat(isPrimary(admin, "spare")).isTrue();
            awaitHealthy(node);
        }
    }
}
