package io.quorate.cli.command.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.store.hosted.ManagedShard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Tag("integration")
class RecoverCommandTest {
    @TempDir
    private Path directory;

    private LocalCluster cluster;

    @Test
    void anOperatorRecoversTwiceAndKeepsKeysAndStripedFiles() throws IOException {
        try (LocalCluster started = LocalCluster.withShards(directory, "")) {
            cluster = started;
            Path input = Files.writeString(directory.resolve("input"), "striped".repeat(1000));
            ok("raid put orders file " + input + " --redundancy raid1:3");
            ok("slots create orders reader");
            ok("kv put orders early kept --concern all");
            assertRefusalsWhileNodesAreLost();

            CommandRun run = ok("recover --lost n2,n3 --yes");
            assertThat(run.out())
                    .contains(
                            "n1 (voter) has applied lsn",
                            "the slots [reader] are invalidated",
                            "shard orders is recovered up to lsn");
            assertThat(ok("slots list orders").out()).containsIgnoringCase("invalidated");
            assertThat(cluster.command("log", "tail", "orders", "--slot", "reader")
                            .err())
                    .containsIgnoringCase("invalidated");
            assertThatThrownBy(() -> cluster.start(2)).hasMessageContaining("declared lost");
            ok("slots drop orders reader --yes");
            assertANewArchiveRestores();
            assertASecondRecoveryWorks();
            ok("raid get orders file --save " + directory.resolve("output"));
            assertThat(directory.resolve("output")).hasSameBinaryContentAs(input);
            ok("raid delete orders file --yes");
            Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> ok("status"));
        }
    }

    private void assertRefusalsWhileNodesAreLost() throws IOException {
        cluster.stop(3);
        cluster.assertFails(ExitCode.REFUSED, "node n2 is not lost", "recover", "--lost", "n2,n3", "--yes");
        cluster.stop(2);
        cluster.assertFails(ExitCode.REFUSED, "no answer from [n3.", "recover", "--lost", "n2", "--yes");
        cluster.assertFails(ExitCode.NOT_FOUND, "know no node n9", "recover", "--lost", "n2,n3,n9", "--yes");
        cluster.assertFails(ExitCode.USAGE, "repeat with --yes", "recover", "--lost", "n2,n3");
        assertThat(cluster.json(ExitCode.OK, "recover", "--lost", "n2,n3", "--dry-run")
                        .findValuesAsString("treatment"))
                .containsExactly("REBUILD", "REBUILD", "REBUILD");
        assertThat(directory.resolve("n1/shards/RECOVERY")).doesNotExist();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(CommandRun.of(
                                        "leader",
                                        "show",
                                        "orders",
                                        "--server",
                                        cluster.address(1),
                                        "--timeout",
                                        "500ms")
                                .err())
                        .contains("quorate recover", "NO_LEADER"));
    }

    private void assertANewArchiveRestores() {
        Path archive = directory.resolve("archive");
        ok("archive start orders " + archive);
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() ->
                        CommandRun.of("archive", "verify", archive.toString()).status() == 0);
        cluster.expect(ExitCode.PARTLY, "restore copy --archive " + archive); // The archive still runs.
        assertThat(ok("kv get copy early").out()).contains("kept");
    }

    /** This time the metadata keeps its majority. */
    private void assertASecondRecoveryWorks() throws IOException {
        cluster.start(4);
        ok("peers add orders " + cluster.address(4));
        ok("kv put orders late kept-too");
        cluster.stop(4);
        JsonNode result = cluster.json(ExitCode.OK, "recover", "--lost", "n4", "--yes");
        assertThat(result.findValuesAsString("treatment")).containsExactly("NONE", "NONE", "NONE", "REBUILD");
        assertThat(result.findValuesAsString("generation")).endsWith("2000001");
        assertThat(ok("kv scan orders").out()).contains("early", "kept-too");
        ManagedShard orders = cluster.replicas("orders").get(0);
        assertThat(orders.shipping().standing().history().life())
                .as("timelines")
                .isEqualTo(3);
        assertThat(new MetadataShard(cluster.replicas("meta").get(0)).groups())
                .as("what the sweep spares")
                .anyMatch(group -> Files.isDirectory(directory.resolve("n1/chunks/" + group)));
        ok("slots drop orders archive --yes");
        List<String> ofTheLostNode =
                Json.MAPPER.readTree(ok("salvage list --json").out()).findValuesAsString("id");
        assertThat(ofTheLostNode).isNotEmpty().allMatch(id -> id.contains("-n2-"));
        ofTheLostNode.forEach(id -> ok("salvage discard " + id + " --yes"));
        assertThat(cluster.attempt("status").out())
                .contains("orders has 1 of its 3 voters", "meta has 1 of its 3 voters");
        cluster.giveUpLostVoters();
        Awaitility.await()
                .atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.json(ExitCode.PARTLY, "status")
                                .path("findings")
                                .findValuesAsString("code"))
                        .as("the file has one of its three copies")
                        .containsExactly("stripes_degraded"));
    }

    private CommandRun ok(String line) {
        return CommandRun.run(line + " --server " + cluster.address(1));
    }
}
