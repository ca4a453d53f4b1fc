package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.verdict.Advice;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member that is lost for good keeps a shard from going on only as long as nobody gives it up. */
@Tag("integration")
class SkipWithoutTest extends PoisonedShard {
    private static final NodeId SECOND = new NodeId("n2");
    private static final NodeId THIRD = new NodeId("n3");

    private static void assertRefused(ClusterAdmin admin, ShardId shard, Lsn lsn, Set<NodeId> without, String... why) {
        assertThatThrownBy(() -> admin.typed().skipEntry(shard, lsn, without))
                .isInstanceOfSatisfying(AdminException.class, refusal -> {
                    assertThat(refusal.error()).as(refusal.getMessage()).isEqualTo("REFUSED");
                    assertThat(refusal.getMessage()).contains(why);
                });
    }

    private static List<String> members(ClusterAdmin admin) {
        return admin.typed().leader(SHARD).peers().stream()
                .map(peer -> peer.id().node().value())
                .sorted()
                .toList();
    }

    @Test
    void theOthersGoOnWithoutAMemberThatIsGivenUpAndTakeItOut() throws IOException {
        poisoned.addAll(List.of("n1", "n2", "n3"));
        try (ClusterAdmin admin = nodes.admin();
                QuorateClient client = nodes.client()) {
            Lsn poison = commit(client.shard(SHARD), "good").next();
            client.shard(SHARD).append(Bytes.utf8("poison 1"));
            for (String node : List.of("n1", "n2", "n3")) {
                awaitParkedAt(node, poison);
            }
            assertRefused(admin, SHARD, poison, Set.of(new NodeId("n9"), THIRD), "n9 is no member");
            List.of("n1", "n2", "n3").forEach(node -> awaitParkedAt(node, poison));
            nodes.stop("n3");
            assertRefused(admin, SHARD, poison, Set.of(), "n3.", "does not answer", "'--without n3'");
            ClusterFinding down = ClusterStatus.of(NodeModules.calls(admin).everybody())
                    .findings()
                    .get(0);
            assertThat(Advice.summary(down))
                    .endsWith("`quorate shards skip " + SHARD + " --lsn " + poison
                            + " --without n3` (may give up data).");

            admin.typed().skipEntry(SHARD, poison, Set.of(THIRD));
            admin.typed().skipEntry(SHARD, poison);

            Lsn last = commit(client.shard(SHARD), "good again");
            assertThat(members(admin)).containsExactly("n1", "n2");
            assertEqualDigests(admin, last, "n1", "n2");

            // it comes back after all
            admin.addPeer(SHARD, nodes.start("n3").address(), true);
            assertEqualDigests(admin, commit(client.shard(SHARD), "with three"), "n1", "n2", "n3");
        }
    }

    @Test
    void whoAnswersIsAskedAlsoWhereItWasGivenUpAndStaysAMember() throws IOException {
        poisoned.addAll(List.of("n1", "n2", "n3"));
        try (ClusterAdmin admin = nodes.admin();
                QuorateClient client = nodes.client()) {
            Lsn poison = commit(client.shard(SHARD), "good").next();
            client.shard(SHARD).append(Bytes.utf8("poison 1"));
            for (String node : List.of("n1", "n2", "n3")) {
                awaitParkedAt(node, poison);
            }
            admin.typed().skipEntry(SHARD, poison, Set.of(SECOND));
            assertThat(members(admin)).containsExactly("n1", "n2", "n3");
        }
    }

    @Test
    void withoutAMajorityNothingIsSkipped() throws IOException {
        ShardId pair = new ShardId("pair");
        poisoned.addAll(List.of("n1", "n4"));
        try (ClusterAdmin admin = nodes.admin();
                QuorateClient client = nodes.client()) {
            admin.typed().createShard(pair, Ledger.NAME, List.of(new NodeId("n1")), 1, SuiteEngine.consensus());
            admin.addPeer(pair, nodes.start("n4").address(), true);
            Lsn poison = commit(client.shard(pair), "good").next();
            client.shard(pair).append(Bytes.utf8("poison 1"));
            Awaitility.await("parked")
                    .atMost(LocalCluster.TIMEOUT)
                    .until(() -> nodes.shard("n1", pair)
                            .status()
                            .health()
                            .orElse("")
                            .contains("failed at entry " + poison + ":"));
            assertThat(nodes.shard("n1", pair).status().health().orElseThrow()).contains("quorate shards skip");
            nodes.stop("n4");
            assertRefused(
                    admin, pair, poison, Set.of(new NodeId("n4")), "only 1 of 2 voters are left, which is no majority");
        }
    }
}
