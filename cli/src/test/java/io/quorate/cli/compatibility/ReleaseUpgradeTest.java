package io.quorate.cli.compatibility;

import static io.quorate.cli.compatibility.Recorder.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Replaces three node processes of the last release by this build, one at a time, goes back, and upgrades again. A client of each build
 * writes meanwhile, and a bank moves money between its shards. After a failure the temporary directory stays, with the output of
 * every process.
 */
@Tag("release")
class ReleaseUpgradeTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final String LARGE_ENOUGH_TO_CODE = "0123456789".repeat(10_000);
    private static final int ROUNDS_PER_STAGE = 20;
    private static final int MANY_SHARDS = 40;

    private final List<Integer> ports = FreePorts.pick(NODES.size());
    private final String servers =
            ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    private final Map<String, Process> processes = new HashMap<>();
    private final Build current = Build.current();
    private final List<String> ledShards = new ArrayList<>(List.of("meta", "orders", "events", "paxos"));
    private Build release;
    private LevelNineExchange levelNine;
    private TableExchange tables;
    private BankExchange bank;
    private int engineExchanges;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @AfterEach
    void killProcesses() {
        processes.values().forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void anUpgradeAndTheWayBackLoseNoAcknowledgedWriteAndNoMessage() throws Exception {
        release = Build.release(directory);
        levelNine = new LevelNineExchange(servers, directory);
        tables = new TableExchange(servers, directory);
        bank = new BankExchange(servers, directory, release);

        upgradeUnderLoad();

        assertRaftShards();
        assertPaxosAndGossipShards();
        assertManyShards();
        tables.exchange(current, release);
        bank.assertEachMessageArrivedOnce();
    }

    private void assertManyShards() {
        try (QuorateClient client = QuorateClient.of(servers.split(","))) {
            for (int i = 0; i < MANY_SHARDS; i++) {
                KvClient shard = KvClient.of(client.shard(new ShardId("many-" + i)));
                assertThat(shard.get(Bytes.utf8("before"))).isPresent();
                assertThat(shard.get(Bytes.utf8("mixed"))).isPresent();
            }
        }
    }

    private void assertPaxosAndGossipShards() throws Exception {
        for (String node : NODES) {
            run(current, "leader transfer paxos " + node);
            JsonNode keys = run(current, "kv scan paxos --limit 1000000");
            assertEveryAcknowledgedWrite(keys, "value");
            assertThat(Collections.frequency(keys.findValuesAsString("value"), LARGE_ENOUGH_TO_CODE))
                    .as("coded values on %s", node)
                    .isEqualTo(engineExchanges);
        }
        List<String> written = new ArrayList<>(acknowledged(release));
        written.addAll(acknowledged(current));
        Collections.sort(written);
        for (String address : servers.split(",")) {
            eventually()
                    .untilAsserted(() -> assertThat(
                                    current.run("kv scan gossip --limit 1000000 --server " + address, directory)
                                            .findValuesAsString("value"))
                            .as("gossip writes at %s", address)
                            .isEqualTo(written));
        }
    }

    private void upgradeUnderLoad() throws Exception {
        startCluster();
        startClient(release);
        startClient(current);
        processes.put("teller", bank.startTeller());
        awaitProgress();
        run(release, "snapshot take orders");

        upgrade("n1");
        lead("n1");
        exchangeData(release, current, "new-leader");
        bank.exchange(release, current, "n1", "n3");
        assertHealthOfAllNodes();
        upgrade("n2");
        writeToManyShards("mixed");
        CheckpointExchange checkpoints = new CheckpointExchange(List.of(servers.split(",")), directory);
        checkpoints.transfer(1, 3);
        checkpoints.transfer(3, 1);
        lead("n3");
        exchangeData(current, release, "old-leader");
        bank.exchange(current, release, "n3", "n1");
        upgrade("n3");
        goBackAndForth();
        for (String shard : ledShards) {
            run(current, "shards upgrade " + shard);
        }
        bank.upgrade(current);
        awaitProgress();

        stopClient(release);
        stopClient(current);
        bank.stopTeller();
        awaitHealthy(current);
        awaitHealthy(release);
    }

    private void assertRaftShards() throws Exception {
        assertEveryAcknowledgedWrite(run(release, "log tail events --slot reader"), "entry");
        for (String node : NODES) { // the leader answers, so each replica is read in turn
            run(current, "leader transfer events " + node);
            run(current, "leader transfer orders " + node);
            assertEveryAcknowledgedWrite(run(current, "log tail events"), "entry");
            assertEveryAcknowledgedWrite(run(current, "kv scan orders --limit 1000000"), "value");
        }
    }

    private void startCluster() throws Exception {
        for (String node : NODES) {
            Files.writeString(directory.resolve(node + ".yaml"), """
                    node: %1$s
                    listen: 127.0.0.1:%2$d
                    dataDirectory: %1$s
                    memory: 32MiB
                    preset: many-shards
                    applications: [tally.jar, bank.jar]
                    """.formatted(node, ports.get(NODES.indexOf(node))));
            startNode(release, node);
        }
        for (String node : NODES) {
            awaitStarted(release, node);
        }
        run(release, "init");
        run(release, "shards create orders");
        run(release, "shards create events --application log");
        run(release, "slots create events reader");
        run(release, "shards create paxos --consensus paxos --coding 2");
        run(release, "shards create gossip --consensus gossip");
        ledShards.add(levelNine.createShard(release));
        ledShards.addAll(tables.createShards(release));
        bank.createShards();
        createManyShards();
    }

    /** With this many, elections take turns and stores start asleep. */
    private void createManyShards() throws Exception {
        try (ClusterCalls calls = new ClusterCalls(
                List.of(servers.split(",")),
                Optional.empty(),
                Duration.ofMinutes(1),
                Duration.ofMinutes(1),
                line -> {})) {
            for (int i = 0; i < MANY_SHARDS; i++) {
                Consensus engine = i % 2 == 0 ? Consensus.RAFT : Consensus.of("paxos");
                calls.onMetadata(
                        ShardOps.CREATE,
                        ShardOps.Create.of(new ShardId("many-" + i), "kv", false, List.of(), 3, engine));
            }
            for (int i = 0; i < MANY_SHARDS; i++) {
                calls.awaitLeader(new ShardId("many-" + i), calls.deadline());
            }
        }
        writeToManyShards("before");
        run(release, "snapshot take many-0");
        run(release, "snapshot take many-1");
    }

    private void writeToManyShards(String key) {
        try (QuorateClient client = QuorateClient.of(servers.split(","))) {
            for (int i = 0; i < MANY_SHARDS; i++) {
                KvClient.of(client.shard(new ShardId("many-" + i))).put(Bytes.utf8(key), Bytes.utf8(key));
            }
        }
    }

    private void startNode(Build build, String node) throws IOException {
        String config = directory.resolve(node + ".yaml").toString();
        start(build, node, Build.MAIN, "node", "--config", config, "--end-with-parent");
    }

    private void startClient(Build build) throws IOException {
        start(build, client(build), SteadyClient.class.getName(), build.name(), servers);
    }

    private void start(Build build, String name, String mainClass, String... args) throws IOException {
        processes.put(name, build.start(output(build, name), directory.resolve(name + ".log"), mainClass, args));
    }

    private void awaitStarted(Build build, String node) {
        eventually().until(() -> {
            assertRuns(node);
            return Files.readString(output(build, node)).contains(node);
        });
    }

    /** Fails if a shard takes the new feature level before the cluster does. */
    private void goBackAndForth() throws Exception {
        List<String> engines = List.of("raft", "paxos", "gossip");
        for (String engine : engines) {
            run(current, "shards create meanwhile-" + engine + " --consensus " + engine);
            run(current, "kv put meanwhile-" + engine + " key " + engine + " --concern all");
        }
        run(current, "snapshot take meanwhile-raft");
        run(current, "shards upgrade orders");
        bank.upgrade(current);
        bank.exchange(current, current, "n1", "n2");
        tables.exchange(current, current);
        JsonNode possible = run(current, "shards upgrade meta --dry-run");
        assertThat(possible.at("/wanted/featureLevel").asInt())
                .isGreaterThan(possible.at("/before/featureLevel").asInt());

        restartAll(release);

        awaitHealthy(release);
        for (String engine : engines) {
            assertThat(run(release, "kv get meanwhile-" + engine + " key")
                            .path("value")
                            .asString())
                    .isEqualTo(engine);
            run(release, "kv put meanwhile-" + engine + " back 1 --concern all");
        }
        tables.exchange(release, release);
        bank.exchange(release, release, "n2", "n3");
        restartAll(current);
    }

    private void restartAll(Build build) throws Exception {
        for (String node : NODES) {
            Files.deleteIfExists(output(build, node)); // It shows an earlier start.
            restart(build, node);
        }
    }

    private void upgrade(String node) throws Exception {
        restart(current, node);
    }

    private void restart(Build build, String node) throws Exception {
        Process old = processes.get(node);
        old.toHandle().destroy(); // SIGTERM; Process.destroy would also close its input, which ends it at once
        assertThat(old.waitFor(2, TimeUnit.MINUTES)).as("%s stops", node).isTrue();
        awaitProgress();
        startNode(build, node);
        awaitStarted(build, node);
        awaitHealthy(current);
        awaitProgress();
    }

    private void lead(String node) throws Exception {
        for (String shard : ledShards) {
            eventually().untilAsserted(() -> run(current, "leader transfer " + shard + " " + node));
        }
        awaitProgress();
    }

    /** One build creates a shard and writes a key and a striped file to it, and the other reads them. */
    private void exchangeData(Build writer, Build reader, String shard) throws Exception {
        byte[] content = new byte[20_000];
        new Random(1).nextBytes(content);
        Files.write(directory.resolve("file"), content);
        run(writer, "shards create " + shard);
        run(writer, "kv put " + shard + " key value --concern all");
        run(writer, "raid put " + shard + " file @/file --redundancy raid5:2+1 --chunk 4KiB");
        assertThat(run(reader, "kv get " + shard + " key").path("value").asString())
                .isEqualTo("value");
        run(reader, "raid get " + shard + " file --save @/" + shard);
        assertThat(directory.resolve(shard)).hasBinaryContent(content);
        eventually()
                .untilAsserted(
                        () -> assertThat(run(reader, "nodes list").path("nodes").findValuesAsString("answers"))
                                .containsExactly("true", "true", "true"));
        exchangeOnPaxosAndGossip(writer, reader, shard);
        levelNine.exchange(writer, reader, shard);
        assertThat(reader.run("backup verify @/backup-" + shard, directory).path("provenRoutes"))
                .extracting(JsonNode::asString)
                .contains("bank");
        tables.exchange(writer, reader);
    }

    /** Concern {@code all} fails unless the replicas of both builds take a coded entry, and a gossip write of each node. */
    private void exchangeOnPaxosAndGossip(Build writer, Build reader, String key) throws Exception {
        run(writer, "kv put paxos " + key + " " + LARGE_ENOUGH_TO_CODE + " --concern all");
        for (String address : servers.split(",")) {
            current.run("crdt counter gossip counter --concern all --server " + address, directory);
        }
        engineExchanges++;
        assertThat(run(reader, "kv get gossip counter").path("counter").asInt())
                .isEqualTo(engineExchanges * NODES.size());
    }

    private void assertHealthOfAllNodes() {
        eventually()
                .untilAsserted(() -> assertThat(
                                run(current, "status").at("/health/nodes").findValuesAsString("cause"))
                        .containsExactly("NONE", "NONE", "NONE"));
        eventually()
                .untilAsserted(() -> assertThat(run(current, "status").path("nodes"))
                        .filteredOn(node -> node.has("release"))
                        .extracting(node -> node.path("node").asString())
                        .containsExactlyInAnyOrderElementsOf(NODES));
    }

    private void awaitHealthy(Build build) {
        eventually().untilAsserted(() -> run(build, "status"));
    }

    private void awaitProgress() throws IOException {
        bank.awaitProgress();
        for (Build build : List.of(release, current)) {
            int goal = acknowledged(build).size() + ROUNDS_PER_STAGE;
            eventually().alias("progress of " + client(build)).until(() -> {
                assertRuns(client(build));
                return acknowledged(build).size() >= goal;
            });
        }
    }

    private void stopClient(Build build) throws Exception {
        Process client = processes.get(client(build));
        client.getOutputStream().close();
        assertThat(client.waitFor(3, TimeUnit.MINUTES))
                .as("%s stops", client(build))
                .isTrue();
        assertThat(client.exitValue()).as(log(client(build))).isZero();
    }

    /** Each client's writes are there once, and in the order in which it made them. */
    private void assertEveryAcknowledgedWrite(JsonNode answer, String field) throws IOException {
        List<JsonNode> entries = new ArrayList<>();
        answer.path("entries").forEach(entries::add);
        entries.sort(Comparator.comparingLong(ReleaseUpgradeTest::position));
        for (Build build : List.of(release, current)) {
            List<String> found = entries.stream()
                    .map(entry -> entry.path(field).asString())
                    .filter(text -> text.startsWith(build.name()))
                    .toList();
            assertThat(found).as("writes of %s", client(build)).isEqualTo(acknowledged(build));
        }
    }

    /** The version of a key is the LSN of its last write. */
    private static long position(JsonNode entry) {
        return entry.path(entry.has("lsn") ? "lsn" : "version").asLong();
    }

    private void assertRuns(String name) throws IOException {
        if (!processes.get(name).isAlive()) {
            throw new AssertionError(name + " has ended: " + log(name));
        }
    }

    private List<String> acknowledged(Build build) throws IOException {
        return Files.readAllLines(output(build, client(build)));
    }

    private JsonNode run(Build build, String line) throws IOException, InterruptedException {
        return build.run(line + " --server " + servers, directory);
    }

    private Path output(Build build, String name) {
        return directory.resolve(name + "." + build.name() + ".out");
    }

    private String log(String name) throws IOException {
        return Files.readString(directory.resolve(name + ".log"));
    }

    private static String client(Build build) {
        return build.name() + "-client";
    }
}
