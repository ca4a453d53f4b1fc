package io.quorate.statemachine.cluster.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.topology.ClusterId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** {@code nodes replace} takes a name, so a finding must not advise it for a node that is known only by its address. */
class UnnamedNodeTest {
    private static final String ADDRESS = "127.0.0.1:7004";

    @Test
    void aNodeThatDoesNotAnswerIsToBeStarted() {
        assertThat(actionsOn(Optional.empty())).containsExactly(NextAction.start(ADDRESS));
    }

    @Test
    void aNodeOfAnotherClusterIsToBeInspected() {
        assertThat(actionsOn(Optional.of(new ClusterId(new UUID(2, 2)))))
                .extracting(NextAction::kind)
                .containsExactly(NextAction.Kind.INSPECT);
    }

    private static List<NextAction> actionsOn(Optional<ClusterId> cluster) {
        Census.Silent node = new Census.Silent(ADDRESS, "refused", false, cluster, false, false);
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("node", "n1")
                .put("peer", "n1.00000000deadbeef")
                .put("address", "127.0.0.1:7001")
                .put("cluster", new UUID(1, 1).toString());
        json.putArray("shards");
        NodeStatus serving = AdminJson.read(json, NodeStatus.class);
        Census census =
                new Census(Map.of(serving.address(), serving), List.of(node), Optional.empty(), Optional.empty());
        return ClusterStatus.of(census).findings().stream()
                .filter(finding -> finding.node().equals(ADDRESS))
                .flatMap(finding -> finding.actions().stream())
                .toList();
    }
}
