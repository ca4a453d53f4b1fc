package io.quorate.cli.command.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Commands that change and show the cluster, its shards and members: what they do, print, and end with. */
@Tag("integration")
class ClusterCommandsTest {
    @TempDir
    private static Path directory;

    private static LocalCluster cluster;

    @BeforeAll
    static void foundACluster() throws IOException {
        cluster = LocalCluster.withShards(directory, "");
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static CommandRun run(String... args) {
        return cluster.command(args);
    }

    private static JsonNode json(ExitCode expected, String... args) throws IOException {
        return cluster.json(expected, args);
    }

    private static void assertFails(ExitCode expected, String message, String line) throws IOException {
        cluster.assertFails(expected, message, line.split(" "));
    }

    @Test
    void initMayBeRepeatedAndKeepsTheCluster() throws IOException {
        String first = json(ExitCode.OK, "init").path("cluster").asString();
        assertThat(json(ExitCode.OK, "init").path("cluster").asString()).isEqualTo(first);
    }

    @Test
    void statusShowsEveryNodeAndItsReplicas() throws IOException {
        cluster.awaitHealthy();
        JsonNode status = json(ExitCode.OK, "status");
        assertThat(status.path("healthy").asBoolean()).isTrue();
        assertThat(status.path("nodes")).hasSameSizeAs(cluster.running().keySet());
        assertThat(run("status").out()).contains("n1", "n2", "n3", "orders", "leader", "follower");
    }

    @Test
    void whatCannotBeHadIsRefusedBeforeAnythingChanges() throws IOException {
        assertFails(ExitCode.REFUSED, "has 3 voters, 7 cannot be asked for", "kv put orders wide v --concern quorum=7");
        assertFails(ExitCode.NOT_FOUND, "no key 'wide'", "kv get orders wide");
        assertFails(ExitCode.REFUSED, "9 replicas are wanted, and the cluster has", "shards create wide --replicas 9");
        assertFails(ExitCode.NOT_FOUND, "the cluster has no node n77", "peers remove orders n77");
    }

    @Test
    void theEngineIsShownAndOneThatCannotBeHadIsRefused() throws IOException {
        assertFails(ExitCode.REFUSED, "consensus engine 'zab'", "shards create odd --consensus zab");
        assertFails(ExitCode.REFUSED, "consensus engine 'zab'", "standby create odd --consensus zab");
        assertFails(ExitCode.USAGE, "'raft' takes no options", "shards create odd --coding 2");
        assertFails(ExitCode.USAGE, "consensus engine 'a/b'", "shards create odd --consensus a/b");
        assertFails(ExitCode.REFUSED, "exists with consensus engine raft", "shards create orders --consensus zab");
        assertThat(run("shards", "list").out())
                .containsPattern("orders .* raft +on ")
                .doesNotContain("odd");
        assertThat(json(ExitCode.OK, "shards", "list").at("/shards/0/consensus").asString())
                .isEqualTo("raft");
        assertThat(run("status").out()).containsPattern("orders .* raft");
        assertThat(json(ExitCode.OK, "status").at("/nodes/0/shards/0/consensus").asString())
                .isEqualTo("raft");
    }

    @Test
    void versionsAreShownAndRaisedOnlyToWhatAllMembersHave() throws IOException {
        for (JsonNode shard : json(ExitCode.OK, "shards", "list").path("shards")) {
            assertThat(shard.path("versions").path("applyVersion").asInt()).isEqualTo(1);
        }
        assertThat(run("shards", "upgrade", "orders").out()).contains("at apply version 1 already");
        JsonNode dry = json(ExitCode.OK, "shards", "upgrade", "orders", "--apply-version", "2", "--dry-run");
        assertThat(dry.path("raised").asBoolean()).isFalse();
        assertThat(dry.path("objections")).hasSize(3);
        assertThat(run("shards", "upgrade", "orders", "--apply-version", "2", "--dry-run")
                        .out())
                .contains("cannot go from apply version 1 to 2", "n1.", "n2.", "n3.");
        assertFails(ExitCode.REFUSED, "supports apply versions 1, not 2", "shards upgrade orders --apply-version 2");
        assertFails(
                ExitCode.USAGE, "'--apply-version': '0' is not a number", "shards upgrade orders --apply-version 0");
    }

    @Test
    void nothingIsSkippedWithoutConfirmationNorWhereNobodyIsParked() throws IOException {
        assertFails(ExitCode.USAGE, "repeat with --yes", "shards skip orders --lsn 1000000");
        assertFails(
                ExitCode.REFUSED, "no replica is halted at entry 1000000", "shards skip orders --lsn 1000000 --yes");
        assertFails(ExitCode.REFUSED, "none of its own entries", "shards skip meta --lsn 5 --yes");
        assertFails(ExitCode.NOT_FOUND, "no shard 'never'", "shards skip never --lsn 5 --yes");
        run("kv", "put", "orders", "after", "all");
        String lsn = Long.toString(json(ExitCode.OK, "kv", "put", "orders", "skipped", "v9")
                .path("lsn")
                .asLong());
        assertFails(
                ExitCode.REFUSED, "no replica is halted at entry " + lsn, "shards skip orders --lsn " + lsn + " --yes");
    }

    @Test
    void aWitnessVotesAndIsNeitherLeaderNorTheLastMember(@TempDir Path files) throws IOException {
        String node = cluster.address(3);
        assertFails(ExitCode.USAGE, "not voter, observer or witness", "peers add orders " + node + " --role king");
        assertFails(ExitCode.FAILED, "is no witness of", "peers add orders " + node + " --role witness");
        json(ExitCode.OK, "standby", "create", "early", "--nodes", "n1");
        assertFails(ExitCode.FAILED, "a witness needs 6", "peers add early " + node + " --role witness");
        assertThat(run("status").out()).doesNotContainPattern("early +joining");
        json(ExitCode.OK, "shards", "remove", "early", "--yes");
        json(ExitCode.OK, "shards", "create", "pair", "--nodes", "n1,n2");
        json(ExitCode.OK, "kv", "put", "pair", "key", "before");
        Path topology =
                Files.writeString(files.resolve("pair.yaml"), "shards: {pair: {voters: [n1, n2], witnesses: [n3]}}");
        json(ExitCode.OK, "topology", "apply", topology.toString(), "--yes");
        assertThat(run("peers", "list", "pair").out()).contains("WITNESS");
        assertThat(json(ExitCode.OK, "peers", "add", "pair", node, "--role", "witness")
                        .findValuesAsString("role"))
                .containsExactlyInAnyOrder("VOTER", "VOTER", "WITNESS");
        assertThat(run("status").out()).containsPattern("pair +witness");
        assertThat(run("topology", "show").out()).contains("witnesses: [n3]");
        assertFails(ExitCode.REFUSED, "is a witness of", "peers promote pair n3");
        assertFails(ExitCode.REFUSED, "that holds data", "leader transfer pair n3");

        json(ExitCode.OK, "peers", "remove", "pair", "n1");
        json(ExitCode.OK, "kv", "put", "pair", "key", "with the witness");
        assertFails(ExitCode.REFUSED, "its witness only", "peers remove pair n2");
        json(ExitCode.OK, "peers", "remove", "pair", "n3");
        json(ExitCode.OK, "peers", "add", "pair", node);
        json(ExitCode.OK, "peers", "remove", "pair", "n2");
        assertThat(run("kv", "get", "pair", "key").out()).contains("with the witness");
        json(ExitCode.OK, "shards", "remove", "pair", "--yes");
    }

    @Test
    void shardsComeAndGo() throws IOException {
        assertThat(json(ExitCode.OK, "shards", "create", "brief", "--nodes", "n1,n2")
                        .has("error"))
                .isFalse();
        assertThat(run("shards", "create", "brief", "--nodes", "n1,n2").status())
                .as("again")
                .isZero();
        assertThat(run("shards", "list").out()).contains("brief", "n1", "n2");
        assertFails(ExitCode.USAGE, "repeat with --yes", "shards remove brief");
        assertThat(run("shards", "remove", "meta", "--yes").err())
                .contains("cannot be removed")
                .doesNotContain("lost");
        CommandRun removed = run("shards", "remove", "brief", "--yes");
        assertThat(removed.status()).as(removed.toString()).isZero();
        assertThat(removed.err())
                .contains("shard brief (application kv, on n1, n2) is deleted permanently, with its log and state");
        assertThat(run("shards", "list").out()).doesNotContain("brief");
        assertThat(run("shards", "remove", "brief", "--yes").status())
                .as("again")
                .isZero();
        assertFails(ExitCode.NOT_FOUND, "no shard 'never'", "shards remove never");
    }

    @Test
    void peersAreAddedPromotedAndRemoved() throws IOException {
        assertThat(run("shards", "create", "moving", "--nodes", "n1,n2,n3").status())
                .isZero();
        cluster.start(4);
        JsonNode added = json(ExitCode.OK, "peers", "add", "moving", cluster.address(4), "--observer");
        assertThat(added.path("peers").findValuesAsString("role")).contains("OBSERVER");
        added = json(ExitCode.OK, "peers", "promote", "moving", "n4");
        assertThat(added.path("peers").findValuesAsString("role")).hasSize(4).containsOnly("VOTER");
        assertThat(run("leader", "transfer", "moving", "n2").status()).isZero();
        JsonNode left = json(ExitCode.OK, "peers", "remove", "moving", "n1");
        assertThat(left.path("peers")).hasSize(3);
        assertThat(run("peers", "list", "moving").out()).contains("n4", "leads").doesNotContain("n1.");
    }

    @Test
    void theLastVoterIsNotRemoved() {
        assertThat(run("shards", "create", "single", "--nodes", "n2").status()).isZero();
        assertThat(cluster.expect(ExitCode.REFUSED, "peers remove single n2").err())
                .contains("QUORUM_WOULD_BE_LOST");
    }

    @Test
    void leadershipIsShownAndTransferred() throws IOException {
        assertThat(run("shards", "create", "led", "--nodes", "n1,n2,n3").status())
                .isZero();
        for (String node : List.of("n2", "n3")) {
            assertThat(json(ExitCode.OK, "leader", "transfer", "led", node)
                            .path("leader")
                            .asString())
                    .isEqualTo(node);
            assertThat(run("leader", "show", "led").out()).startsWith(node + ".");
        }
        assertFails(ExitCode.NOT_FOUND, "n9 is no member", "leader transfer led n9");
    }

    @Test
    void leadersAreSpreadOverTheNodes() throws IOException {
        for (String shard : List.of("spread-1", "spread-2", "spread-3", "spread-4")) {
            run("shards", "create", shard, "--nodes", "n1,n2,n3");
            assertThat(run("leader", "transfer", shard, "n1").status()).isZero();
        }
        JsonNode wouldMove = json(ExitCode.OK, "leader", "balance", "--dry-run").path("moves");
        assertThat(wouldMove).isNotEmpty().allMatch(move -> !move.path("moved").asBoolean());
        JsonNode moves = json(ExitCode.OK, "leader", "balance").path("moves");
        assertThat(moves)
                .hasSameSizeAs(wouldMove)
                .allMatch(move -> move.path("moved").asBoolean());
        String first = moves.get(0).path("shard").asString();
        assertThat(run("leader", "show", first).out())
                .startsWith(moves.get(0).path("to").asString() + ".");
        assertThat(run("leader", "balance").out()).contains("spread evenly");
    }

    @Test
    void aSnapshotIsTakenOnEveryMember() throws IOException {
        run("kv", "put", "orders", "snapshot", "me");
        JsonNode taken = json(ExitCode.OK, "snapshot", "take", "orders").path("nodes");
        assertThat(taken.findValues("lsn")).hasSize(3).allMatch(lsn -> lsn.asLong() > 0);
    }

    @Test
    void namesThatCannotBeAreUsageErrors() throws IOException {
        cluster.assertFails(ExitCode.USAGE, "shard 'No Shard' must be", "kv", "get", "No Shard", "k");
        assertFails(ExitCode.USAGE, "node 'N1' must be", "peers remove orders N1");
        assertFails(ExitCode.USAGE, "address 'here'", "peers add orders here");
        assertFails(ExitCode.USAGE, "'--limit': '0' is not a number", "kv scan orders --limit 0");
    }

    @Test
    void whatDoesNotExistIsNotFound() throws IOException {
        for (String command : List.of(
                "kv get nothing k",
                "kv put nothing k v",
                "log tail nothing",
                "snapshot take nothing",
                "shards upgrade nothing --dry-run",
                "peers list nothing",
                "leader show nothing")) {
            assertFails(ExitCode.NOT_FOUND, "no shard 'nothing' in the cluster; there are: ", command);
        }
    }
}
