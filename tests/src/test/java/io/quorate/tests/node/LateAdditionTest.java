package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The call of a deposed or aborted runner that adds its newcomer arrives, and none of its later calls do. */
@Tag("integration")
class LateAdditionTest {
    private static final ShardId ORDERS = new ShardId("orders");

    @Test
    void statusReportsTheObserverUntilItIsRemovedOrKept(@TempDir Path directory) throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, name -> new LogApplication())
                        .init(1);
                ClusterAdmin admin = nodes.admin()) {
            nodes.run("shards create orders --replicas 1");
            nodes.start(2);
            Peer newcomer = admin.addNode(nodes.address(2)).withRole(Role.OBSERVER);
            ClusterCalls calls = NodeModules.calls(admin);

            addLate(calls, newcomer);
            List<NextAction> actions = awaitReport(calls).actions();
            assertThat(nodes.run("status")).contains("orders has the observer n2");
            nodes.run(String.join(" ", actions.get(actions.size() - 1).command()));
            assertThat(admin.members(ORDERS).roles()).hasToString("{n1=VOTER}");
            assertThat(reports(calls)).isEmpty();

            addLate(calls, newcomer);
            awaitReport(calls);
            admin.addPeer(ORDERS, nodes.address(2), Role.OBSERVER);
            assertThat(reports(calls)).isEmpty();
        }
    }

    private static void addLate(ClusterCalls calls, Peer newcomer) {
        ShardDescriptor shard = calls.find(ORDERS);
        calls.eventually(
                calls.deadline(), "n2", () -> calls.call(newcomer, ShardOps.OPEN, ShardOps.Open.of(shard, false)));
        calls.onLeader(
                MemberOps.PUT, new MemberOps.Put(ORDERS, List.of(), newcomer, shard.consensus(), 0, Optional.empty()));
    }

    private static List<ClusterFinding> reports(ClusterCalls calls) {
        return ClusterStatus.of(calls.everybody()).findings().stream()
                .filter(finding -> finding.code().toString().equals("observer_unlisted"))
                .toList();
    }

    private static ClusterFinding awaitReport(ClusterCalls calls) {
        return await().atMost(LocalCluster.TIMEOUT)
                .until(() -> reports(calls), found -> found.size() == 1)
                .get(0);
    }
}
