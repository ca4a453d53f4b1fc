package io.quorate.cli.command.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** An operator whose cluster has lost a node must not be able to make it stand still by removing another. */
@Tag("integration")
class QuorumLossTest {
    private static final String WHY =
            "shard orders would have 2 voters, of which 1 is well, and needs 2: n3 does not answer; add or"
                    + " restart nodes first, and let those that are behind catch up [QUORUM_WOULD_BE_LOST]";

    @TempDir
    private Path directory;

    @Test
    void aLiveVoterIsNotRemovedWhileAnotherIsDownAndTheDeadOneIs() throws IOException {
        try (LocalCluster cluster = LocalCluster.withShards(directory, "")) {
            cluster.stop(3);
            Set<String> before = members(cluster);
            assertThat(before).hasSize(3);
            String leader = leader(cluster);
            for (String live : List.of(leader, leader.equals("n1") ? "n2" : "n1")) {
                assertThat(cluster.expect(ExitCode.REFUSED, "peers remove orders " + live)
                                .err())
                        .contains(WHY);
                assertThat(members(cluster)).as("nothing changed").isEqualTo(before);
                assertThat(leader(cluster)).as("nor was leadership moved").isEqualTo(leader);
            }
            cluster.run("kv put orders still served");

            cluster.run("peers remove orders n3");
            assertThat(members(cluster)).hasSize(2).noneMatch(peer -> peer.startsWith("n3."));
            cluster.assertFails(
                    ExitCode.NOT_FOUND, "n3 is no member of shard orders", "leader", "transfer", "orders", "n3");
            assertThat(cluster.command("kv", "get", "orders", "still").out()).contains("served");
        }
    }

    private static Set<String> members(LocalCluster cluster) throws IOException {
        Set<String> members = new TreeSet<>();
        for (JsonNode peer :
                cluster.json(ExitCode.OK, "peers", "list", "orders").path("peers")) {
            members.add(peer.path("id").asString() + " " + peer.path("role").asString());
        }
        return members;
    }

    private static String leader(LocalCluster cluster) throws IOException {
        return cluster.json(ExitCode.OK, "leader", "show", "orders")
                .path("leader")
                .asString()
                .split("\\.")[0];
    }
}
