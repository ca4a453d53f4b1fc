package io.quorate.cli.command.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What an operator does about a node that is dead, and hears when there is nothing to do. */
@Tag("integration")
class NodesCommandTest {
    @TempDir
    private static Path directory;

    private static LocalCluster nodes;

    @BeforeAll
    static void foundACluster() throws IOException {
        nodes = LocalCluster.daemons(directory);
        nodes.init(3).run("shards create orders");
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    private static CommandRun run(ExitCode expected, String command) {
        return nodes.expect(expected, command + " --server " + nodes.servers(3));
    }

    private static JsonNode node(String name) throws IOException {
        for (JsonNode node : LocalCluster.ONE_OBJECT
                .readTree(run(ExitCode.OK, "nodes list --json").out())
                .path("nodes")) {
            if (node.path("node").asString().equals(name)) {
                return node;
            }
        }
        throw new AssertionError("no node " + name);
    }

    @Test
    void aDeadNodeIsTakenOutOfItsShardsThenOfTheClusterAndAllIsWell() throws IOException {
        nodes.start(4);
        run(ExitCode.OK, "peers add orders " + nodes.address(4));
        assertThat(node("n4").path("answers").asBoolean()).isTrue();
        assertThat(node("n1").path("shards")).extracting(JsonNode::asString).contains("meta", "orders");
        nodes.stop(4);

        assertThat(run(ExitCode.OK, "nodes list").out())
                .contains("n1 ", "member of meta, orders", "does not answer; member of orders");
        assertThat(node("n4").path("problem").asString()).contains(nodes.address(4));
        assertThat(nodes.attempt("status").status()).isNotZero();
        assertThat(run(ExitCode.REFUSED, "nodes remove n4 --yes").err())
                .contains("'quorate peers remove orders n4'", "[STILL_MEMBER]");
        assertThat(run(ExitCode.OK, "peers remove orders n4").err()).contains("was not deleted");
        assertThat(run(ExitCode.OK, "peers remove orders n4").err()).contains("node n4 is no member of shard orders");
        assertThat(node("n4").path("shards")).isEmpty();
        assertThat(run(ExitCode.USAGE, "nodes remove n4").err())
                .contains("n4.", "removed permanently", "repeat with --yes");

        assertThat(run(ExitCode.OK, "nodes remove n4 --yes").out()).contains("node n4 is removed from the cluster");
        assertThat(run(ExitCode.OK, "nodes remove n4").err()).contains("was removed already");

        assertThat(run(ExitCode.OK, "nodes list").out()).contains("n3").doesNotContain("n4");
        nodes.awaitHealthy();
        assertThat(run(ExitCode.OK, "status").out()).doesNotContain("n4", nodes.address(4));
        assertThat(run(ExitCode.NOT_FOUND, "nodes remove n77 --yes").err()).contains("no node n77", "n1, n2, n3");
    }

    @Test
    void aShardThatExistsIsNotSaidToBeCreated() {
        assertThat(run(ExitCode.OK, "shards create twice --nodes n1,n2").out()).contains("shard twice is ready");
        CommandRun again = run(ExitCode.OK, "shards create twice --nodes n1,n2");
        assertThat(again.out()).contains("shard twice exists already, on n1 n2");
        assertThat(again.err()).doesNotContain("is being created");
    }

    @Test
    void fewVotersOfTheMetadataAreWarnedOf() {
        assertThat(run(ExitCode.OK, "peers remove meta n3").err())
                .contains("warning: the metadata shard has 2 voters", "quorate peers add meta");
        nodes.eventually("status");
        assertThat(nodes.attempt("status").out()).contains("notice metadata_voters_few", "has 2 voters");
        assertThat(run(ExitCode.OK, "peers add meta " + nodes.address(3)).err()).doesNotContain("warning");
    }
}
