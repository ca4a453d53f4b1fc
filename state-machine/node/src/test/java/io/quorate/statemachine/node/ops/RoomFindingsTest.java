package io.quorate.statemachine.node.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.ops.RoomFindings.Replica;
import io.quorate.statemachine.store.health.DiskSpace;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoomFindingsTest {
    private static final long MIB = 1 << 20;
    private static final NodeId NODE = new NodeId("n2");
    private static final DiskSpace HALF_FULL = new DiskSpace(17 * MIB, MIB);

    private static Replica replica(String shard, int members, long mebibytes) {
        return new Replica(new ShardId(shard), Role.OBSERVER, members, mebibytes * MIB);
    }

    @Test
    void theLargestReplicaWhoseCopyWouldNotFitIsANoticeWithTheStepsThatMoveIt() {
        ClusterFinding finding = RoomFindings.of(
                        NODE, HALF_FULL, List.of(replica("carts", 2, 18), replica("orders", 2, 20)))
                .orElseThrow();

        assertThat(finding.code().severity).isEqualTo(ClusterFinding.Severity.NOTICE);
        assertThat(finding.message()).contains("n2", "shard orders", "needs 21 MiB", "17 MiB free");
        assertThat(finding.actions())
                .map(action -> action.explained(""))
                .containsExactly(
                        NextAction.INSPECT,
                        NextAction.run("peers", "add", "orders", "{address}", "--role", "observer"),
                        NextAction.run("peers", "remove", "orders", "n2"));
    }

    @Test
    void aCopyThatFitsATinyShardAndAnOnlyMemberAreNoFinding() {
        assertThat(RoomFindings.of(NODE, HALF_FULL, List.of(replica("fits", 3, 16))))
                .isEmpty();
        assertThat(RoomFindings.of(NODE, new DiskSpace(2 * MIB, MIB), List.of(replica("tiny", 3, 7))))
                .isEmpty();
        assertThat(RoomFindings.of(NODE, HALF_FULL, List.of(replica("alone", 1, 20))))
                .isEmpty();
    }
}
