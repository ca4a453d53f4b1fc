package io.quorate.cli.command.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterObjects;
import io.quorate.statemachine.node.NodeEvacuation;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.MultiMasterGroup;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Each kind of lost protection is a finding, and the finding's own actions lead back to health. */
@Tag("integration")
class ComputedHealthTest {
    @TempDir
    private Path directory;

    private LocalCluster nodes;

    @BeforeEach
    void prepareNodes() {
        nodes = LocalCluster.daemons(directory, "drain: 1ms");
    }

    @AfterEach
    void stopNodes() throws IOException {
        nodes.close();
    }

    /** Afterwards commands ask only n1. */
    private void init(int count) throws IOException {
        nodes.init(count).askingFirstNode();
    }

    private void wipe(int node) throws IOException {
        nodes.stop("n" + node);
        DurableFiles.deleteTree(directory.resolve("n" + node));
        nodes.start(node);
    }

    private List<JsonNode> findings(String code) throws IOException {
        return Json.MAPPER.readTree(nodes.attempt("status --json").out()).path("findings").findParents("code").stream()
                .filter(finding -> finding.path("code").asString().equals(code))
                .toList();
    }

    private JsonNode awaitFinding(String code) {
        return await(code)
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> findings(code), found -> !found.isEmpty())
                .get(0);
    }

    /** Runs the first command among a finding's actions. */
    private void follow(JsonNode finding) {
        JsonNode action = finding.path("actions").findParents("command").get(0);
        List<String> words = new ArrayList<>();
        action.path("command").forEach(word -> words.add(word.asString()));
        nodes.run(String.join(" ", words) + (action.path("givesUpData").asBoolean() ? " --yes" : ""));
    }

    /** Ends the refill of a node after its earlier incarnation has left a shard, and before the new one has joined. */
    private void interruptRefill(String shard, int old, int newcomer) {
        Consumer<String> killer = line -> {
            if (line.contains("takes the place of n" + old + " in shard " + shard)) {
                throw new IllegalStateException("killed");
            }
        };
        try (ClusterAdmin admin =
                new ClusterAdmin(List.of(nodes.address(1)), Optional.empty(), LocalCluster.TIMEOUT, killer)) {
            assertThatThrownBy(() ->
                            NodeEvacuation.of(admin, new NodeId("n" + old)).replaceWith(nodes.address(newcomer)))
                    .hasMessage("killed");
        }
    }

    private long voters(String shard) {
        return nodes.run("peers list " + shard)
                .lines()
                .filter(line -> line.contains("VOTER"))
                .count();
    }

    @Test
    void anInterruptedRefillIsRememberedThroughOtherChangesUntilARepairOrARemoval() throws IOException {
        init(3);
        nodes.run("shards create r");
        nodes.run("kv put r k v");
        wipe(3);
        interruptRefill("r", 3, 3);
        assertThat(findings("voters_missing")).hasSize(1);

        // This records the members, so the metadata no longer lists the voter that left.
        nodes.start(4);
        nodes.run("peers add r " + nodes.address(4) + " --observer");
        nodes.run("peers remove r n4");
        follow(awaitFinding("voters_missing"));
        assertThat(voters("r")).isEqualTo(3);
        nodes.eventually("status");

        wipe(3);
        interruptRefill("r", 3, 3);
        nodes.run("peers remove r n3");
        nodes.eventually("status");
        assertThat(nodes.run("repair")).isEqualTo("nothing needs a repair");
    }

    @Test
    void failoverFinishesAnInterruptedReplacement() throws IOException {
        init(3);
        nodes.run("shards create p --consensus paxos");
        nodes.run("kv put p k v");
        nodes.start(4);
        nodes.stop("n3");
        interruptRefill("p", 3, 4);
        awaitFinding("voters_missing");

        nodes.run("failover enable");

        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> nodes.run("failover history").contains("shard p: add n4"));
        await().atMost(LocalCluster.TIMEOUT).untilAsserted(() -> {
            assertThat(voters("p")).isEqualTo(3);
            assertThat(findings("voters_missing")).isEmpty();
        });
    }

    @Test
    void aGossipReplicaThatLeavesWithoutAHandoverIsAPossibleLoss() throws IOException {
        init(3);
        nodes.run("shards create g --consensus gossip");
        nodes.run("kv put g k v --concern all");
        nodes.run("peers remove g n3");
        nodes.run("peers add g " + nodes.address(3));
        assertThat(nodes.run("losses list")).as("after a handover").isEqualTo("no possible loss is recorded");

        nodes.run("failover enable");
        wipe(3);
        JsonNode finding = awaitFinding("possible_loss");
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> nodes.run("failover history").contains("node n3: refill n3"));
        nodes.stopAll();
        nodes.startAll(3);
        assertThat(awaitFinding("possible_loss")).isEqualTo(finding);
        assertThat(nodes.attempt("losses acknowledge g-0 --yes").status()).isEqualTo(ExitCode.NOT_FOUND.status());
        follow(finding);
        nodes.eventually("status");
    }

    @Test
    void aRepairFinishesARemovalThatEndedAfterTheHandover() throws IOException {
        init(3);
        nodes.run("shards create g --consensus gossip");
        nodes.run("kv put g k v --concern all");
        MultiMasterGroup leaving =
                ((MultiMasterReplica) nodes.replica("n3", "g").orElseThrow()).group();
        leaving.handOver(leaving.roster().orElseThrow(), LocalCluster.TIMEOUT).join();

        follow(awaitFinding("replica_problem"));

        assertThat(voters("g")).isEqualTo(2);
        nodes.eventually("status");
    }

    @Test
    void checkpointsThatKeepFailingAreAFinding() throws IOException {
        init(1);
        nodes.run("shards create s --nodes n1");
        nodes.run("kv put s k v");
        nodes.run("snapshot take s");
        nodes.run("kv put s k w");
        UUID group = nodes.replica("n1", "s").orElseThrow().descriptor().groupId();
        Path checkpoints;
        try (Stream<Path> files = Files.walk(directory.resolve("n1"))) {
            checkpoints = files.filter(file -> file.toString().contains(group.toString()) && file.endsWith("sm"))
                    .findFirst()
                    .orElseThrow();
        }
        Path away = Files.move(checkpoints, directory.resolve("away"));
        Files.createFile(checkpoints);
        nodes.attempt("snapshot take s");
        nodes.attempt("snapshot take s");
        JsonNode finding = awaitFinding("checkpoint_failing");

        Files.delete(checkpoints);
        Files.move(away, checkpoints);
        follow(finding);
        assertThat(findings("checkpoint_failing")).isEmpty();
    }

    @Test
    void aRemovedGossipReplicaThatReturnsWithItsWritesEndsItsLoss() throws IOException {
        init(3);
        nodes.run("shards create g --consensus gossip");
        nodes.run("kv put g k v --concern all");
        nodes.stop("n3");
        nodes.run("peers remove g n3");
        assertThat(findings("possible_loss")).hasSize(1);

        nodes.start(3);

        nodes.eventually("status");
    }

    @Test
    void chunksAreRepairedWhileTheyCanBeAndReportedWhenTheyCannot() throws IOException {
        init(3);
        nodes.run("shards create s");
        Path file = Files.write(directory.resolve("file"), new byte[100_000]);
        String put = "raid put s f " + file + " --redundancy raid5:2+1";
        nodes.run(put);
        nodes.awaitHealthy();

        rot(1);
        assertThat(nodes.run("repair --scrub --dry-run")).contains("chunks of s: would be repaired");
        assertThat(nodes.run("repair --scrub")).contains("damaged chunks rewritten: 1");
        Files.delete(chunk(2));
        nodes.run("raid get s f --save " + directory.resolve("copy"));
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> nodes.attempt("status").status() == 0
                        && nodes.attempt("raid status s").status() == 0);

        rot(1);
        rot(2);
        assertThat(nodes.attempt("repair --scrub").status()).isEqualTo(ExitCode.PARTLY.status());
        follow(awaitFinding("possible_loss"));
        nodes.run("status");

        nodes.run("raid collect s");
        nodes.run(put);
        nodes.stop("n3");
        Files.delete(chunk(3));
        awaitFinding("stripes_degraded");
        Files.delete(chunk(2));
        nodes.start(3);
        follow(awaitFinding("stripes_lost"));
        nodes.eventually("status");
    }

    @Test
    void aChunkThatAScrubCannotRewriteIsAFindingUntilAScrubPasses() throws IOException {
        nodes.startAll(3);
        nodes.run("init --voters 1");
        nodes.run("shards create s --nodes n3");
        nodes.run(
                "raid put s f " + Files.write(directory.resolve("file"), new byte[100_000]) + " --redundancy raid1:3");
        // A disk that counts as full refuses to write the rest of a chunk that was cut short.
        nodes.start(2, "diskReserve: 1048576GiB\n");
        Files.write(chunk(2), Arrays.copyOf(Files.readAllBytes(chunk(2)), 1000));

        // The metadata is down when the scrub ends.
        try (ClusterAdmin admin = nodes.admin();
                ClusterObjects objects = admin.objects(new ShardId("s"))) {
            nodes.stop("n1");
            assertThat(objects.store().scrub(0, progress -> {}).findings())
                    .anyMatch(line -> line.contains("could not be repaired"));
        }

        nodes.start(2, "");
        nodes.start(1);
        JsonNode finding = await().atMost(LocalCluster.TIMEOUT)
                .until(
                        () -> findings("stripes_degraded"),
                        found -> found.size() == 1 && found.get(0).has("node"))
                .get(0);
        assertThat(finding.path("node").asString()).isEqualTo("n2");
        await().atMost(LocalCluster.TIMEOUT).untilAsserted(() -> follow(finding));
        nodes.eventually("status");
    }

    private Path chunk(int node) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("n" + node).resolve("chunks"))) {
            return files.filter(Files::isRegularFile).findFirst().orElseThrow();
        }
    }

    private void rot(int node) throws IOException {
        byte[] bytes = Files.readAllBytes(chunk(node));
        bytes[1000] ^= 1;
        // The file is not truncated, or the leader could find it short and rebuild it.
        Files.write(chunk(node), bytes, StandardOpenOption.WRITE);
    }
}
