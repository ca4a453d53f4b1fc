package io.quorate.cli.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.cluster.verdict.ShardCondition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class StatusSummaryTest {
    private static final String ID = new UUID(1, 1).toString();
    private static final String OTHER = new UUID(2, 2).toString();
    private static final String LIFE = ".00000000deadbeef";

    private static final String NO_METADATA =
            "the cluster's metadata cannot be read: no node that answers holds it; add one that does to --server";

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private static String address(int node) {
        return "127.0.0.1:700" + node;
    }

    static ObjectNode up(int node, ObjectNode... replicas) {
        ObjectNode status = object().put("node", "n" + node)
                .put("peer", "n" + node + LIFE)
                .put("address", address(node))
                .put("cluster", ID);
        status.putArray("shards").addAll(List.of(replicas));
        return status;
    }

    static ObjectNode down(int node) {
        return object().put("address", address(node)).put("error", "node at " + address(node) + ": refused");
    }

    private static JsonNode peers(int... nodes) {
        List<ObjectNode> peers = new ArrayList<>();
        for (int node : nodes) {
            peers.add(object().put("id", "n" + node + LIFE)
                    .put("address", address(node))
                    .put("role", "VOTER"));
        }
        return JsonNodeFactory.instance.arrayNode().addAll(peers);
    }

    /** Of a shard on nodes 1 to 3. */
    static ObjectNode replica(String shard, int node, int leader) {
        ObjectNode replica = object().put("shard", shard)
                .put("generation", 2)
                .put("self", "n" + node + LIFE)
                .put("leads", node == leader)
                .put("epoch", 1);
        replica.put("leader", leader == 0 ? null : "n" + leader + LIFE);
        replica.put("problem", (String) null);
        replica.set("peers", peers(1, 2, 3));
        return replica;
    }

    static Optional<JsonNode> registered(int... nodes) {
        List<ObjectNode> list = new ArrayList<>();
        for (int node : nodes) {
            list.add(object().put("peer", "n" + node + LIFE).put("address", address(node)));
        }
        return Optional.of(JsonNodeFactory.instance.arrayNode().addAll(list));
    }

    static ObjectNode record(String shard, String state, int... nodes) {
        ObjectNode record = object().put("state", state);
        record.putObject("descriptor")
                .put("cluster", ID)
                .put("generation", 2)
                .put("application", "kv")
                .put("shard", shard)
                .set("peers", peers(nodes));
        return record;
    }

    static Optional<JsonNode> shards(ObjectNode... records) {
        return Optional.of(JsonNodeFactory.instance.arrayNode().addAll(List.of(records)));
    }

    static StatusSummary of(Optional<JsonNode> registered, Optional<JsonNode> shards, ObjectNode... nodes) {
        Map<String, NodeStatus> answers = new HashMap<>();
        List<Census.Silent> silent = new ArrayList<>();
        for (ObjectNode node : nodes) {
            if (node.has("error")) {
                silent.add(AdminJson.read(node, Census.Silent.class));
            } else {
                answers.put("seed" + answers.size(), AdminJson.read(node, NodeStatus.class));
            }
        }
        Census census = new Census(
                answers,
                silent,
                registered.map(list -> List.of(AdminJson.read(list, NodeRecord[].class))),
                shards.map(list -> List.of(AdminJson.read(list, ShardRecord[].class))));
        return new StatusSummary(census, ClusterStatus.of(census));
    }

    @Test
    void aSecondSideUnderOneNameIsNotHealthy() {
        for (int generation : List.of(2, 3)) {
            StatusSummary summary = of(
                    registered(1, 2),
                    shards(record("orders", "ACTIVE", 2)),
                    up(1, replica("orders", 1, 1).<ObjectNode>set("peers", peers(1))),
                    up(2, replica("orders", 2, 2).put("generation", generation).<ObjectNode>set("peers", peers(2))));

            assertThat(summary.text()).contains("degraded", "orders is served by two sides, n1 (generation 2) and n2");
        }
    }

    /** Judges a shard whose replicas on n1 and n2 know only each other. */
    private static List<Code> withoutTheThird(ObjectNode record, String thirdIncarnation) {
        Optional<JsonNode> registered = registered(1, 2, 3);
        ((ObjectNode) registered.orElseThrow().get(2)).put("peer", "n3" + thirdIncarnation);
        String engine = record.at("/descriptor/consensus").asString("raft");
        return of(
                        registered,
                        shards(record),
                        up(1, replica("orders", 1, 1).put("consensus", engine).<ObjectNode>set("peers", peers(1, 2))),
                        up(2, replica("orders", 2, 1).put("consensus", engine).<ObjectNode>set("peers", peers(1, 2))),
                        up(3).put("peer", "n3" + thirdIncarnation))
                .status()
                .findings()
                .stream()
                .map(ClusterFinding::code)
                .toList();
    }

    @Test
    void aShardWithFewerVotersThanItDeclaresIsDegraded() {
        ObjectNode declaring = record("orders", "ACTIVE", 1, 2);
        declaring.putObject("declaredVoters").put("count", 3);

        assertThat(withoutTheThird(declaring, LIFE)).containsExactly(Code.VOTERS_MISSING, Code.SHARD_AT_RISK);
    }

    @Test
    void aShardThatDeclaresNothingLacksAVoterOnlyWhileItListsAWipedOne() {
        assertThat(withoutTheThird(record("orders", "ACTIVE", 1, 2), LIFE)).isEmpty();
        assertThat(withoutTheThird(record("orders", "ACTIVE", 1, 2, 3), LIFE))
                .as("an interrupted removal")
                .isEmpty();
        assertThat(withoutTheThird(record("orders", "ACTIVE", 1, 2, 3), ".0000000000000002"))
                .contains(Code.VOTERS_MISSING);
    }

    @Test
    void aGossipShardLacksAReplicaThatOnlyTheMetadataKnows() {
        ObjectNode gossip = record("orders", "ACTIVE", 1, 2, 3);
        gossip.withObject("/descriptor").put("consensus", "gossip");

        assertThat(withoutTheThird(gossip, LIFE)).containsExactly(Code.REPLICA_MISSING);
    }

    @Test
    void whereAllAnswerAndAreWellItIsHealthy() {
        StatusSummary summary = of(
                registered(1, 2, 3),
                shards(record("orders", "ACTIVE", 1, 2, 3)),
                up(1, replica("orders", 1, 2)),
                up(2, replica("orders", 2, 2)),
                up(3, replica("orders", 3, 2)));
        assertThat(summary.text()).isEqualTo("cluster " + ID + ": healthy, 3 of 3 nodes up, 1 of 1 shard healthy");
        assertThat(summary.exitCode()).isEqualTo(ExitCode.OK);
    }

    @Test
    void aNodeThatIsDownDegradesAndIsNamedAndSoAreTheShardsThatCouldNotBearAnother() {
        StatusSummary summary = of(
                registered(1, 2, 3),
                shards(record("orders", "ACTIVE", 1, 2, 3)),
                up(1, replica("orders", 1, 2)),
                up(2, replica("orders", 2, 2)),
                down(3));
        assertThat(summary.text())
                .isEqualTo("cluster " + ID + ": degraded, 2 of 3 nodes up, 0 of 1 shard healthy: n3 does not answer; "
                        + "all shards serve, but not if one more voter is lost: orders");
        assertThat(summary.exitCode()).isEqualTo(ExitCode.PARTLY);
        assertThat(summary.status().nodes().get(2).address()).isEqualTo(address(3));
    }

    @Test
    void withoutTheMetadataNodesAreNamedByTheShardsThatTheyAreMembersOf() {
        StatusSummary summary = of(
                Optional.empty(),
                Optional.empty(),
                up(1, replica("orders", 1, 2)),
                up(2, replica("orders", 2, 2)),
                down(3),
                down(9));
        assertThat(summary.problems()).first().isEqualTo("127.0.0.1:7009, n3 do not answer");
        assertThat(summary.status().nodes().size()).isEqualTo(4);
    }

    @Test
    void withoutAMajorityItIsDown() {
        StatusSummary summary =
                of(Optional.empty(), Optional.empty(), up(1, replica("orders", 1, 0)), down(2), down(3));
        assertThat(summary.state()).isEqualTo("down");
        assertThat(summary.problems())
                .containsExactly("n2, n3 do not answer", "orders: " + ShardCondition.NO_LEADER, NO_METADATA);
        summary = of(Optional.empty(), Optional.empty(), up(1, replica("orders", 1, 1)), down(2), down(3));
        assertThat(summary.exitCode()).as("a leader that has not noticed").isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(summary.problems()).contains("orders: " + ShardCondition.NO_MAJORITY);
    }

    @Test
    void aShardOnADeadNodeAloneIsSeenByTheMetadata() {
        StatusSummary summary = of(
                registered(1, 4),
                shards(record("late", "ACTIVE", 4), record("going", "REMOVING", 4), record("young", "CREATING", 4)),
                up(1),
                down(4));
        assertThat(summary.state()).isEqualTo("down");
        assertThat(summary.problems())
                .containsExactly("n4 does not answer", "young: being created", "late: " + ShardCondition.NO_LEADER);
        assertThat(summary.status().shardsKnown()).isEqualTo(2);
    }

    @Test
    void problemsOfReplicasAreToldAndALeaderWithOneStopsItsShard() {
        ObjectNode ill = replica("orders", 3, 2).put("problem", "disk full");
        StatusSummary summary = of(
                registered(1, 2, 3),
                shards(record("orders", "ACTIVE", 1, 2, 3)),
                up(1, replica("orders", 1, 2)),
                up(2, replica("orders", 2, 2)),
                up(3, ill));
        assertThat(summary.state()).isEqualTo("degraded");
        assertThat(summary.problems()).first().isEqualTo("orders on n3: disk full");
        summary = of(
                registered(1, 2, 3),
                shards(record("orders", "ACTIVE", 1, 2, 3)),
                up(1, replica("orders", 1, 3)),
                up(2, replica("orders", 2, 3)),
                up(3, replica("orders", 3, 3).put("problem", "disk full")));
        assertThat(summary.state()).isEqualTo("down");
        assertThat(summary.problems())
                .containsExactly("orders: " + ShardCondition.ILL_LEADER, "orders on n3: disk full");
    }

    @Test
    void aLeaderThatCannotSendACheckpointDegradesItsShardButDoesNotStopIt() {
        String problem = "the checkpoint transfer to n3 failed 3 times in a row and is retried: its disk is full";
        StatusSummary summary = of(
                registered(1, 2, 3),
                shards(record("orders", "ACTIVE", 1, 2, 3)),
                up(1, replica("orders", 1, 2)),
                up(2, replica("orders", 2, 2).put("problem", problem).put("problemKind", "WARNING")),
                up(3, replica("orders", 3, 2).put("problem", "disk full")));
        assertThat(summary.state()).isEqualTo("degraded");
        assertThat(summary.text()).contains(problem, "all shards serve, but not if one more voter is lost: orders");
    }

    private static StatusSummary withThirdReplica(ObjectNode first, ObjectNode third) {
        return of(
                registered(1, 2, 3),
                shards(record("orders", "ACTIVE", 1, 2, 3)),
                first,
                up(2, replica("orders", 2, 2)),
                up(3, third));
    }

    @Test
    void aReplicaThatHasYetToCatchUpDoesNotCountHoweverSmallItsLag() {
        ObjectNode third = replica("orders", 3, 2)
                .put("appliedIndex", 20)
                .put("committedIndex", 30)
                .put("neededIndex", 26);
        assertThat(withThirdReplica(up(1, replica("orders", 1, 2)), third).problems())
                .containsExactly(
                        "orders on n3: 10 entries behind",
                        "all shards serve, but not if one more voter is lost: orders");
    }

    @Test
    void aReplicaThatWaitsForACheckpointIsBehindHoweverFewEntriesItLacks() {
        ObjectNode first = up(1, replica("orders", 1, 2));
        ObjectNode third = replica("orders", 3, 2).put("appliedIndex", 20).put("committedIndex", 30);
        assertThat(withThirdReplica(first, third).state()).isEqualTo("healthy");

        third.put("neededIndex", 30).putObject("transfer").put("phase", "WAITING");
        assertThat(withThirdReplica(first, third).problems())
                .contains("orders on n3: 10 entries behind, and waits for a checkpoint transfer");
        StatusSummary alone = withThirdReplica(down(1), third);
        assertThat(alone.state()).isEqualTo("down");
        assertThat(alone.status().findings().get(0).actions()).noneMatch(NextAction::givesUpData);

        assertThat(withThirdReplica(first, third.put("appliedIndex", 30)).state())
                .isEqualTo("healthy");
    }

    /** A restart of the next node would now stop the shard until this one has caught up. */
    @Test
    void aReplicaThatIsFarBehindIsToldAndCountsForNothingWhereAnotherIsLost() {
        ObjectNode behind = replica("orders", 3, 2).put("appliedIndex", 20).put("committedIndex", 1021);
        StatusSummary summary = of(
                registered(1, 2, 3),
                shards(record("orders", "ACTIVE", 1, 2, 3)),
                up(1, replica("orders", 1, 2).put("appliedIndex", 1021).put("committedIndex", 1021)),
                up(2, replica("orders", 2, 2).put("appliedIndex", 1021).put("committedIndex", 1021)),
                up(3, behind));
        assertThat(summary.state()).isEqualTo("degraded");
        assertThat(summary.problems())
                .containsExactly(
                        "orders on n3: 1001 entries behind",
                        "all shards serve, but not if one more voter is lost: orders");
        behind.put("appliedIndex", 21);
        assertThat(of(
                                registered(3),
                                shards(record("orders", "ACTIVE", 3)),
                                up(1, replica("orders", 1, 2)),
                                up(2, replica("orders", 2, 2)),
                                up(3, behind))
                        .state())
                .isEqualTo("healthy");
    }

    @Test
    void aMemberWithoutItsReplicaIsAProblemAndAnEarlierLifeIsNoReplica() {
        ObjectNode former = replica("orders", 3, 3).put("generation", 1);
        StatusSummary summary = of(
                registered(1, 2, 3),
                shards(record("orders", "ACTIVE", 1, 2, 3)),
                up(1, replica("orders", 1, 2)),
                up(2, replica("orders", 2, 2)),
                up(3, former));
        assertThat(summary.problems()).first().isEqualTo("orders on n3: the node does not have it");
    }

    @Test
    void whoIsInAnotherClusterOrLostItsDiskIsTold() {
        ObjectNode wiped = up(3).put("cluster", (String) null);
        StatusSummary summary = of(
                registered(1, 3),
                shards(record("orders", "ACTIVE", 1)),
                up(1),
                up(2).put("cluster", OTHER),
                wiped,
                up(1));
        assertThat(summary.problems())
                .contains(
                        "n2 at 127.0.0.1:7002 is part of another cluster, " + OTHER,
                        "n3 at 127.0.0.1:7003 has lost its disk, and is no part of the cluster any more")
                .noneMatch(problem -> problem.contains("does not answer"));
        assertThat(summary.status().nodesUp()).isEqualTo(1);
    }

    @Test
    void withoutTheMetadataItIsNotHealthyHoweverWellTheRestIs() {
        StatusSummary alone = of(Optional.empty(), Optional.empty(), up(4));
        assertThat(alone.state()).isEqualTo("down");
        assertThat(alone.problems()).containsExactly(NO_METADATA);

        StatusSummary halfRead = of(
                registered(1, 2, 3),
                Optional.empty(),
                up(1, replica("meta", 1, 2)),
                up(2, replica("meta", 2, 2)),
                up(3, replica("meta", 3, 2)));
        assertThat(halfRead.state()).isEqualTo("down");
        assertThat(halfRead.problems()).containsExactly("the cluster's metadata cannot be read");
    }

    @Test
    void aNodeThatIsOutOfServiceIsNotUpAndIsAProblemWhileItIsRegistered() {
        StatusSummary failed = of(registered(1, 2), shards(), up(1), up(2).put("problem", "read-only disk"));
        assertThat(failed.state()).isEqualTo("degraded");
        assertThat(failed.problems()).first().isEqualTo("n2 at 127.0.0.1:7002 serves nothing: read-only disk");

        StatusSummary removed = of(registered(1), shards(), up(1), up(2).put("dismissed", "it was removed"));
        assertThat(removed.text()).startsWith("cluster " + ID + ": healthy, 1 of 1 node up");
    }

    @Test
    void anAddressThatIsNoNodesIsNotCounted() {
        StatusSummary summary = of(registered(1), shards(), up(1), down(9));
        assertThat(summary.state()).isEqualTo("healthy");
        assertThat(summary.status().nodes().size()).isEqualTo(1);
    }

    @Test
    void beforeInitAndWhereNobodyAnswersThatIsAllThatIsSaid() {
        assertThat(of(Optional.empty(), Optional.empty(), up(1).put("cluster", (String) null))
                        .text())
                .isEqualTo("not initialised");
        assertThat(of(Optional.empty(), Optional.empty(), down(1)).text()).isEqualTo("down: no node answers");
    }

    /** Judges a healthy cluster after a change to the status of n3, which leads. */
    static StatusSummary with(String pointer, String fields) throws IOException {
        ObjectNode third = up(3, replica("orders", 3, 3));
        third.withObject(pointer).setAll((ObjectNode) Json.MAPPER.readTree(("{" + fields + "}").replace('`', '"')));
        return of(
                registered(1, 2, 3),
                shards(record("orders", "ACTIVE", 1, 2, 3)),
                up(1, replica("orders", 1, 3)),
                up(2, replica("orders", 2, 3)),
                third);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''        | `accessProblem`:`x`                                      | 7 | access_file_rejected
            ''        | `stale`:[`x`]                                            | 7 | stale_state
            ''        | `lapses`:[{`shard`:`orders`,`kind`:`archive`,`text`:`x`}] | 7 | archive_stopped
            ''        | `lapses`:[{`shard`:`orders`,`kind`:`standby`,`text`:`x`}] | 7 | standby_stopped
            ''        | `lapses`:[{`shard`:`orders`,`kind`:`arbiter`,`text`:`x`}] | 7 | arbiter_problem
            ''        | `lapses`:[{`shard`:`orders`,`kind`:`hand-over`,`text`:`x`}] | 7 | handover_unfinished
            ''        | `lapses`:[{`shard`:`orders`,`kind`:`hand-over`,`text`:`x`}],`findings`:[{`code`:`operation_running`,`shard`:`orders`,`message`:`x`}] | 7 | operation_running
            ''        | `lapses`:[{`shard`:`orders`,`kind`:`demoted`,`text`:`x`}] | 7 | standby_stopped
            ''        | `lapses`:[{`shard`:`orders`,`kind`:`demoted`,`text`:`x`},{`shard`:`orders`,`kind`:`hand-over`,`text`:`x`}] | 7 | handover_unfinished
            ''        | `address`:`moved:1`                                      | 7 | node_moved
            ''        | `dismissed`:`x`                                          | 5 | shard_down node_not_serving
            ''        | `shards`:[],`unopened`:{`orders`:`x`}                    | 5 | shard_down replica_missing replica_unopened
            /shards/0 | `superseded`:true                                        | 5 | shard_down replica_missing
            /shards/0 | `fenced`:true                                            | 5 | primary_fenced
            /shards/0 | `committedIndex`:1001                                    | 7 | replica_behind shard_at_risk
            /shards/0 | `problem`:`x`,`problemKind`:`WARNING`                    | 7 | replica_problem
            /shards/0 | `problem`:`x`,`problemKind`:`DISPUTED`                   | 7 | replica_diverged
            /shards/0 | `problem`:`x`,`problemKind`:`DIVERGED`                   | 5 | shard_down replica_diverged
            /shards/0 | `problem`:`warning: x`,`problemKind`:`FAILED`            | 5 | shard_down replica_problem
            /shards/0 | `problem`:`warning: x`,`problemKind`:`OF_A_LATER_RELEASE` | 5 | shard_down replica_problem
            ''        | `findings`:[{`code`:`two_sides`,`message`:`x`}]          | 7 | two_sides
            ''        | `findings`:[{`code`:`of_a_later_release`,`message`:`x`}] | 7 | of_a_later_release
            """)
    void eachFaultHasItsCodeAndIsInTheFirstLine(String pointer, String fields, int exit, String codes)
            throws IOException {
        StatusSummary summary = with(pointer, fields);
        assertThat(summary.status().findings()).extracting(ClusterFinding::name).containsExactly(codes.split(" "));
        assertThat(summary.exitCode().status()).isEqualTo(exit);
        assertThat(summary.text()).contains(summary.status().findings().get(0).message());
    }

    @ParameterizedTest
    @CsvSource({"messages_refused, 0", "time_ahead, 1"})
    void aShardWithAWarningIsNotCountedAsHealthy(String code, int healthy) throws IOException {
        assertThat(with("", "`findings`:[{`code`:`" + code + "`,`shard`:`orders`,`message`:`x`}]")
                        .text())
                .contains(healthy + " of 1 shard healthy");
    }

    @Test
    void aReplicaThatWasSetAsideForADifferenceHasDiverged() throws IOException {
        String kept = "{`id`:`a-0000000a`,`node`:`n3`,`reason`:`it differs from the other replicas: x`,`unread`:``,"
                + "`shard`:{`name`:`orders`,`engine`:`raft`,`application`:`kv`}}";
        assertThat(with("", "`shards`:[],`setAside`:[" + kept + "]").status().findings())
                .extracting(ClusterFinding::code)
                .containsExactly(Code.SHARD_DOWN, Code.REPLICA_DIVERGED, Code.REPLICA_SET_ASIDE);
    }

    @Test
    void theMonitorsSuspicionsAreListedButLeaveTheExitCode() throws IOException {
        String seen = "{`node`:`n1`,`peer`:`n1" + LIFE + "`,`state`:`DEGRADED`,`cause`:`PROBLEM`,`reason`:`slow`";
        String view = "`observer`:`n3`,`nodes`:[" + seen + "}],`replicas`:[" + seen + ",`shard`:`orders`}]";
        StatusSummary summary = with("/health", view);
        assertThat(summary.status().findings())
                .containsExactly(
                        new ClusterFinding(Code.NODE_SUSPECT, "n1", "", "n1: slow"),
                        new ClusterFinding(Code.REPLICA_SUSPECT, "n1", "orders", "orders on n1: slow"));
        assertThat(summary.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(with("/health", view.replace("dead", "0000")).status().findings())
                .as("of an earlier incarnation")
                .isEmpty();
    }
}
