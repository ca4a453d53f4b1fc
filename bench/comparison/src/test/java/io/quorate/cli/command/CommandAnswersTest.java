package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.process.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What commands have in common against a cluster: one JSON object, applications kept apart, nodes found, outages followed. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("integration")
class CommandAnswersTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    /** Commands that start processes of their own; their errors are tried in {@link CommandTreeTest}. */
    private static final Set<String> OWN_PROCESSES = Set.of(
            "quorate dev",
            "quorate demo raid",
            "quorate demo failover",
            "quorate bench append",
            "quorate bench read",
            "quorate bench failover",
            "quorate bench compare",
            "quorate bench figures",
            "quorate bench ycsb",
            "quorate bench growth",
            "quorate bench idle",
            "quorate bench gossip",
            "quorate bench ship",
            "quorate bench raid",
            "quorate bench tier");

    @TempDir
    private static Path directory;

    private static LocalCluster cluster;
    private static LocalCluster nodes;

    @BeforeAll
    static void foundACluster() throws IOException {
        cluster = LocalCluster.withShards(directory, "");
        nodes = cluster;
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static CommandRun run(String command) {
        return cluster.command(command.split(" "));
    }

    private static CommandRun runAt(String servers, String command) {
        return cluster.command((command + " --server " + servers).split(" "));
    }

    private static JsonNode json(String command) throws IOException {
        return cluster.json(ExitCode.OK, command.split(" "));
    }

    @Test
    @Order(1)
    void everyCommandPrintsOneJsonObject() throws IOException {
        Path input = Files.writeString(directory.resolve("input"), "one\ntwo\n");
        Path config = Files.writeString(
                directory.resolve("spare.yaml"), "node: n9\nlisten: 127.0.0.1:7009\ndataDirectory: n9\n");
        Path topology = Files.writeString(directory.resolve("topology.yaml"), "routes: {all: {hash: [orders]}}\n");
        Map<String, String> calls = new TreeMap<>();
        for (String call : List.of(
                "init",
                "status",
                "verify orders",
                "repair",
                "salvage list",
                "losses list",
                "debug bundle --save " + directory.resolve("bundle.zip"),
                "debug log-level",
                "operations list",
                "operations show split-5f3a9c01b2d4",
                "operations abort split-5f3a9c01b2d4",
                "losses acknowledge orders-5f3a9c01b2d4 --yes",
                "salvage rebuild orders --dry-run",
                "salvage read orders-n2-5f3a9c01 --save " + directory.resolve("salvaged"),
                "salvage discard orders-n2-5f3a9c01 --yes",
                "nodes list",
                "members",
                "nodes add " + nodes.address(2),
                "nodes zone n2 rack-a",
                "nodes chunks n2 normal",
                "nodes drain n77",
                "nodes rebalance --dry-run",
                "nodes replace n77 " + nodes.address(2),
                "nodes remove n77 --yes",
                "shards list",
                "shards create brief",
                "shards upgrade orders --dry-run",
                "shards skip orders --lsn 1000000 --yes",
                "shards reconcile orders",
                "shards remove brief --yes",
                "peers list orders",
                "peers add orders " + nodes.address(1),
                "peers promote orders n1",
                "peers remove orders n77",
                "leader show orders",
                "leader transfer orders n1",
                "leader balance",
                "failover maintenance on",
                "failover enable",
                "failover status",
                "failover plan",
                "failover history",
                "failover disable",
                "failover maintenance off",
                "failover spare off n2",
                "recover --lost n2 --dry-run",
                "shards create carts --consensus gossip --conflicts siblings",
                "crdt counter carts visits --by 5",
                "crdt set carts tags --add new",
                "crdt map carts bob --put apples=3",
                "conflicts list carts",
                "conflicts resolve carts ann --set pears",
                "kv export carts --save " + directory.resolve("export"),
                "kv load carts --input " + directory.resolve("export"),
                "shards remove carts --yes",
                "topology show",
                "topology plan " + topology,
                "topology apply " + topology + " --yes",
                "kv put orders k v",
                "kv get orders k",
                "kv cas orders k --expect v --set w",
                "kv scan orders",
                "kv watch orders --after 0 --limit 1",
                "kv delete orders k",
                "log append events --input " + input,
                "log tail events",
                "app append events x",
                "app query events x",
                "tables list events",
                "tables call events Request",
                "tables outbox events o",
                "tables refused events",
                "tables lost events",
                "tables requests events",
                "tables get events t k",
                "tables scan events t",
                "tables put events t {}",
                "tables delete events t --was " + input,
                "tables export events t --save " + directory.resolve("rows"),
                "tables import events t --input " + input,
                "snapshot take orders",
                "slots create events reader",
                "slots list events",
                "slots confirm events reader 1",
                "slots pause events reader",
                "slots resume events reader",
                "slots drop events reader --yes",
                "raid put events one " + input + " --redundancy raid1:2",
                "raid get events one --save " + directory.resolve("got"),
                "raid convert events one --redundancy raid5:2+1",
                "raid snapshot events state --redundancy raid1:2",
                "raid status events",
                "raid locate events one",
                "raid rebuild events",
                "raid scrub events",
                "raid delete events one --yes",
                "raid collect events",
                "raid tier events --redundancy raid1:2",
                "raid tier events --off",
                "mirror events " + nodes.address(1) + " --once",
                "archive start events " + directory.resolve("archive") + " --flush 1s",
                "archive stop events --yes",
                "backup create " + directory.resolve("backups"),
                "backup list " + directory.resolve("backups"),
                "backup delete " + directory.resolve("backups") + " --number 1 --yes",
                "backup schedule",
                "backup verify " + directory,
                "backup restore " + directory,
                "archive list " + directory,
                "archive verify " + directory,
                "restore again --archive " + directory,
                "standby create copy --application log",
                "standby attach events 127.0.0.1:1 --as copy",
                "standby list events",
                "standby arbiter set orders " + nodes.address(1),
                "standby arbiter status orders",
                "standby arbiter remove orders",
                "standby switchover orders " + nodes.address(1) + " --yes",
                "shards split events --yes",
                "shards idempotency events",
                "shards idempotency events --lifetime 2d",
                "shards claim events",
                "shards trim events --yes",
                "standby detach events --yes",
                "standby promote copy --yes",
                "standby demote copy --yes",
                "standby rejoin copy --yes --save " + directory.resolve("saved"))) {
            CommandRun run = run(call + " --json");
            JsonNode object = LocalCluster.ONE_OBJECT.readTree(run.out());
            assertThat(object.isObject()).as(call + ": " + run).isTrue();
            // The nodes in this process cannot give their logs, so 'debug' prints a result with gaps.
            boolean partial = call.startsWith("debug ") && run.status() == ExitCode.PARTLY.status();
            assertThat(object.has("error")).as(call + ": " + run).isEqualTo(run.status() != 0 && !partial);
            if (object.has("error")) {
                assertThat(object.path("error").path("exit").asInt()).isEqualTo(run.status());
            }
            String[] words = call.split(" ");
            for (int length = 1; length <= words.length; length++) {
                calls.put("quorate " + String.join(" ", List.of(words).subList(0, length)), call);
            }
        }
        for (List<String> local : List.of(
                List.of("completion", "--json"),
                List.of("certs", "init", directory.resolve("tls").toString(), "--json"),
                List.of(
                        "certs",
                        "token",
                        "shop",
                        "--save",
                        directory.resolve("token").toString(),
                        "--json"),
                List.of("certs", "issue", directory.resolve("tls").toString(), "web", "--json"),
                List.of("certs", "renew", directory.resolve("tls").toString(), "web", "--json"),
                List.of("topology", "validate", topology.toString(), "--json"),
                List.of("node", "--config", config.toString(), "--check", "--json"))) {
            CommandRun run = CommandRun.of(local.toArray(String[]::new));
            assertThat(LocalCluster.ONE_OBJECT.readTree(run.out()).isObject()).isTrue();
            calls.put("quorate " + local.get(0), local.get(0));
            calls.put("quorate " + local.get(0) + " " + local.get(1), local.get(0));
        }
        for (String command : List.of("verify", "inspect", "dump", "repair")) {
            CommandRun run = CommandRun.of("wal", command, directory.toString(), "--json");
            assertThat(LocalCluster.ONE_OBJECT.readTree(run.out()).isObject()).isTrue();
            calls.put("quorate wal " + command, command);
        }
        CommandRun measured = CommandRun.of(
                ("bench wal --json --rounds 1 --duration 100ms --log-mib 1 --dir " + directory).split(" "));
        assertThat(LocalCluster.ONE_OBJECT.readTree(measured.out()).path("appends"))
                .hasSize(1);
        calls.put("quorate bench wal", "bench wal");
        assertThat(CommandTreeTest.everyCommand()
                        .filter(line -> line.getSubcommands().isEmpty())
                        .map(line -> line.getCommandSpec().qualifiedName()))
                .as("none is left out")
                .allMatch(name -> calls.containsKey(name) || OWN_PROCESSES.contains(name));
    }

    private static JsonNode slotsAfter(String command) throws IOException {
        json(command);
        return json("slots list events").path("slots");
    }

    @Test
    @Order(2)
    void commandsOnSlotsDoWhatTheySay() throws IOException {
        long lsn = json("slots create events reader --max-bytes 10000000000")
                        .path("lsn")
                        .asLong()
                + 1;
        assertThat(slotsAfter("slots pause events reader").toString())
                .contains("\"condition\":\"paused\"", "\"maxBytes\":10000000000");
        assertThat(slotsAfter("slots resume events reader").findValuesAsString("condition"))
                .containsExactly("active");
        assertThat(slotsAfter("slots confirm events reader " + lsn)
                        .at("/0/confirmed")
                        .asLong())
                .isEqualTo(lsn);
        json("archive start events " + directory.resolve("stopped"));
        json("standby attach events 127.0.0.1:1");
        assertThat(slotsAfter("archive stop events --yes").findValuesAsString("name"))
                .containsExactlyInAnyOrder("reader", "standby");
        assertThat(slotsAfter("standby detach events --yes").findValuesAsString("name"))
                .containsExactly("reader");
        assertThat(slotsAfter("slots drop events reader --yes")).isEmpty();
    }

    @Test
    @Order(2)
    void whatOneApplicationCannotReadIsNeverWrittenToIt() throws IOException {
        Path input = Files.writeString(directory.resolve("lines"), "one\n");
        long events = json("log tail events").path("next").asLong();
        long orders = json("log tail orders").path("next").asLong();
        Map<String, String> refused = Map.of(
                "kv put events k v",
                "shard events has application 'log', and this command is for 'kv': use 'quorate log append'",
                "kv delete events k",
                "use 'quorate log append' and 'quorate log tail'",
                "kv get events k",
                "use 'quorate log append' and 'quorate log tail'",
                "kv scan events",
                "use 'quorate log append' and 'quorate log tail'",
                "log append orders --input " + input,
                "shard orders has application 'kv', and this command is for 'log': use 'quorate kv'",
                "kv put meta k v",
                "shard meta is the cluster's own");
        refused.forEach((command, message) -> {
            CommandRun run = run(command);
            assertThat(run.status()).as(run.toString()).isEqualTo(ExitCode.USAGE.status());
            assertThat(run.err()).contains(message);
        });
        assertThat(json("log tail events").path("next").asLong()).isEqualTo(events);
        assertThat(json("log tail orders").path("next").asLong()).isEqualTo(orders);
    }

    @Test
    @Order(3)
    void aSeedThatIsDownIsMadeUpForByTheOthers() {
        String down = "127.0.0.1:" + FreePorts.pick(1).get(0);
        for (String command : List.of(
                "kv put orders k v", "kv get orders k", "log tail events", "shards list", "leader show orders")) {
            CommandRun run = runAt(down + "," + nodes.address(2), command);
            assertThat(run.status()).as(run.toString()).isZero();
        }
        awaitStatus(ExitCode.OK);
        CommandRun status = runAt(down + "," + nodes.address(2), "status");
        assertThat(status.status()).as("no node of the cluster: " + status).isZero();
        assertThat(status.out()).contains("3 of 3 nodes up", "n1", "n2", "n3", down);
    }

    @Test
    @Order(4)
    void nodesThatCameLaterAreFoundFromAnyOther() throws IOException {
        nodes.start(4);
        assertThat(run("peers add orders " + nodes.address(4)).status()).isZero();
        assertThat(run("shards create late --nodes n4").status()).isZero();
        for (int seed : new int[] {1, 4}) {
            String server = nodes.address(seed);
            assertThat(runAt(server, "status").out()).contains("n1", "n2", "n3", "n4");
            assertThat(runAt(server, "kv put late k " + seed).status()).isZero();
            assertThat(runAt(server, "kv get late k").out()).startsWith(Integer.toString(seed));
            assertThat(runAt(server, "log append events --input " + directory.resolve("lines"))
                            .status())
                    .isZero();
            assertThat(runAt(server, "snapshot take late").out()).contains("n4");
        }
    }

    @Test
    @Order(5)
    void aFollowerOfALogGoesOnWhenTheClusterComesBack() throws Exception {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        Thread follower = new Thread(
                () -> Main.commandLine(new PrintWriter(out, true), new PrintWriter(err, true))
                        .execute("log", "tail", "events", "--follow", "--json", "--server", nodes.servers(3)),
                "follower");
        follower.start();
        try {
            append("before");
            await().atMost(PATIENCE).until(() -> out.toString().contains("before"));
            nodes.stopAll();
            await().atMost(PATIENCE).until(() -> err.toString().contains("log tail: waiting for a leader, at lsn "));
            nodes.startAll(4);
            append("behind");
            await().atMost(PATIENCE).until(() -> out.toString().contains("behind"));
            await().atMost(PATIENCE).until(() -> err.toString().contains("log tail: goes on from lsn "));
            assertThat(err.toString())
                    .containsPattern("log tail: goes on from lsn \\d+, led by n[123]\\R")
                    .doesNotContain("TLS");
            assertThat(out.toString().lines()).as("each once").doesNotHaveDuplicates();
        } finally {
            follower.interrupt();
            follower.join(PATIENCE.toMillis());
        }
        assertThat(follower.isAlive()).isFalse();
    }

    @Test
    @Order(6)
    void statusTellsDownFromDegradedAndNamesTheNodeThatIsDown() throws IOException {
        awaitStatus(ExitCode.OK);
        nodes.stop(4);
        CommandRun down = awaitStatus(ExitCode.UNAVAILABLE);
        assertThat(down.out().lines().findFirst().orElseThrow())
                .contains(": down, 3 of 4 nodes up", "n4 does not answer", "late: no leader");
        assertThat(down.out()).containsPattern("(?m)^n4 +node at " + nodes.address(4) + " does not answer");

        nodes.start(4);
        awaitStatus(ExitCode.OK);
        assertThat(run("shards remove late --yes").status()).isZero();
        nodes.stop(4);
        CommandRun degraded = awaitStatus(ExitCode.PARTLY);
        assertThat(degraded.out().lines().findFirst().orElseThrow())
                .contains(": degraded, 3 of 4 nodes up", "n4 does not answer", "all shards serve")
                .as("3 of its 4 voters are left")
                .endsWith("not if one more voter is lost: orders");
        JsonNode status = cluster.json(ExitCode.PARTLY, "status");
        assertThat(status.path("state").asString()).isEqualTo("degraded");
        assertThat(status.path("nodesUp").asInt()).isEqualTo(3);
        assertThat(status.path("nodes").findValuesAsString("node")).contains("n1", "n2", "n3", "n4");
    }

    /** Who was elected, or lost, takes a moment to get around. */
    private static CommandRun awaitStatus(ExitCode code) {
        return await().atMost(PATIENCE).until(() -> run("status"), run -> run.status() == code.status());
    }

    private static void append(String entry) throws IOException {
        Path input = Files.writeString(directory.resolve("entry"), entry + "\n");
        CommandRun run = run("log append events --input " + input);
        assertThat(run.status()).as(run.toString()).isZero();
    }
}
