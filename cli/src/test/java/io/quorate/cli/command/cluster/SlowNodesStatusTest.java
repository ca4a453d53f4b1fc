package io.quorate.cli.command.cluster;

import static io.quorate.cli.command.cluster.StatusSummaryTest.down;
import static io.quorate.cli.command.cluster.StatusSummaryTest.of;
import static io.quorate.cli.command.cluster.StatusSummaryTest.record;
import static io.quorate.cli.command.cluster.StatusSummaryTest.registered;
import static io.quorate.cli.command.cluster.StatusSummaryTest.replica;
import static io.quorate.cli.command.cluster.StatusSummaryTest.shards;
import static io.quorate.cli.command.cluster.StatusSummaryTest.up;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

class SlowNodesStatusTest {
    private static ObjectNode reporting(ObjectNode node, Code code) {
        ClusterFinding finding = new ClusterFinding(code, node.get("node").asString(), "", code.toString());
        node.putArray("findings").add(AdminJson.<ObjectNode>write(finding.toReport()));
        return node;
    }

    private static ObjectNode overloaded(int node, int leaderOfOrders) {
        return reporting(
                up(node, replica("meta", node, 1), replica("orders", node, leaderOfOrders)), Code.NODE_OVERLOADED);
    }

    private static StatusSummary ofTwoShards(ObjectNode... nodes) {
        return of(
                registered(1, 2, 3),
                shards(record("meta", "ACTIVE", 1, 2, 3), record("orders", "ACTIVE", 1, 2, 3)),
                nodes);
    }

    private static List<String> advisedCommands(StatusSummary summary) {
        return summary.status().findings().stream()
                .flatMap(finding -> finding.actions().stream())
                .flatMap(action -> action.command().stream().limit(1))
                .toList();
    }

    @Test
    void overloadIsReportedOnlyIfItExplainsSomething() {
        assertThat(ofTwoShards(overloaded(1, 1), overloaded(2, 1), overloaded(3, 1))
                        .status()
                        .findings())
                .isEmpty();

        StatusSummary electing = ofTwoShards(overloaded(1, 0), overloaded(2, 0), overloaded(3, 0));

        assertThat(electing.problems().get(0))
                .isEqualTo("1 of 2 shards serve, and 1 waits for slow nodes (overloaded: n1, n2, n3)");
        assertThat(electing.messages(Code.NODE_OVERLOADED)).hasSize(3);
        assertThat(advisedCommands(electing)).isEmpty();
    }

    @Test
    void nodesThatAreStartingOrLateAreNotGivenUp() {
        StatusSummary summary = of(
                Optional.empty(),
                Optional.empty(),
                overloaded(1, 0),
                reporting(up(2), Code.NODE_STARTING),
                down(3).put("timedOut", true));

        assertThat(summary.messages(Code.METADATA_UNAVAILABLE, Code.NODE_STARTING, Code.NODE_DOWN))
                .hasSize(3);
        assertThat(advisedCommands(summary)).isEmpty();
    }

    @Test
    void nodesThatTakeNoCallsYetShowAsStartingAndNotAsDown() {
        StatusSummary majority = ofTwoShards(
                up(1, replica("meta", 1, 0), replica("orders", 1, 0)),
                down(2).put("starting", true),
                down(3).put("starting", true));
        StatusSummary all =
                of(Optional.empty(), Optional.empty(), down(1).put("starting", true), down(2).put("starting", true));

        for (StatusSummary summary : List.of(majority, all)) {
            assertThat(summary.messages(Code.NODE_STARTING)).hasSize(2);
            assertThat(summary.messages(Code.NODE_DOWN)).isEmpty();
            assertThat(advisedCommands(summary)).isEmpty();
            assertThat(summary.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
        }
    }

    /** Returns the status of an overloaded n1, whose monitor has had no answer from the other nodes for some time. */
    private static StatusSummary afterSilenceOf(Duration silence) {
        ObjectNode survivor = overloaded(1, 0);
        List<ObjectNode> silent = List.of(down(2).put("timedOut", true), down(3).put("timedOut", true));
        ArrayNode seen = survivor.putObject("health")
                .put("observer", "n1")
                .put("trustsTimers", true)
                .put("reachesMajority", false)
                .<ObjectNode>set("replicas", survivor.arrayNode())
                .putArray("nodes");
        for (int node = 2; node <= 3; node++) {
            seen.addObject()
                    .put("node", "n" + node)
                    .put("state", "UNKNOWN")
                    .put("cause", "CUT_OFF")
                    .put("reason", "it does not answer")
                    .put("forMillis", silence.toMillis())
                    .put("address", silent.get(node - 2).get("address").asString())
                    .put("answers", false)
                    .set("peer", up(node).get("peer"));
        }
        return ofTwoShards(survivor, silent.get(0), silent.get(1));
    }

    @Test
    void anOverloadedSurvivorDoesNotHideALostMajorityPermanently() {
        assertThat(advisedCommands(afterSilenceOf(Duration.ofMinutes(1)))).isEmpty();
        assertThat(advisedCommands(afterSilenceOf(Duration.ofMinutes(5)))).contains("recover", "nodes");
    }

    /** Returns a node that follows n3 in both shards, in the brief form of the HTTP API. */
    private static ObjectNode followingBriefly(int node) {
        ObjectNode status = up(node, replica("meta", node, 3), replica("orders", node, 3));
        status.get("shards").forEach(replica -> ((ObjectNode) replica).putArray("peers"));
        return status;
    }

    @Test
    void followersOfALateLeaderCountAlthoughTheyListNoMembers() {
        StatusSummary summary = ofTwoShards(
                reporting(followingBriefly(1), Code.NODE_OVERLOADED),
                followingBriefly(2),
                down(3).put("timedOut", true));

        assertThat(summary.messages(Code.SHARDS_RECOVERING)).hasSize(1);
        assertThat(advisedCommands(summary)).isEmpty();
    }

    @Test
    void aMajorityThatStillFollowsASilentLeaderNeedsNoRecovery() {
        StatusSummary summary = ofTwoShards(followingBriefly(1), followingBriefly(2), down(3).put("timedOut", true));

        assertThat(summary.messages(Code.SHARD_DOWN)).isNotEmpty();
        assertThat(advisedCommands(summary)).containsExactly("nodes");
    }

    @Test
    void aMajorityThatIsDownStillNeedsARecovery() {
        assertThat(advisedCommands(ofTwoShards(overloaded(1, 0), down(2), down(3))))
                .contains("recover", "nodes");
        assertThat(advisedCommands(ofTwoShards(
                        up(1, replica("orders", 1, 0)), down(2).put("timedOut", true), down(3).put("timedOut", true))))
                .contains("recover", "nodes");
    }
}
