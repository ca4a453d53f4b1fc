package io.quorate.statemachine.node.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.shard.lifecycle.HeldSpace;
import io.quorate.statemachine.store.health.DiskSpace;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.List;
import org.junit.jupiter.api.Test;

class FullDiskFindingTest {
    private static final long MIB = 1 << 20;

    @Test
    void theLargestHoldersComeFirstEachWithItsStep() {
        List<HeldSpace.Replica> replicas = List.of(
                new HeldSpace.Replica(ShardId.METADATA, MIB / 2, 0, false),
                new HeldSpace.Replica(new ShardId("shop"), 200 * MIB, 0, true),
                new HeldSpace.Replica(new ShardId("users"), 5 * MIB, 300 * MIB, false));

        ClusterFinding finding = FullDiskFinding.of(
                new NodeId("n1"), new HeldSpace(new DiskSpace(60 * MIB, 64 * MIB), replicas, 30 * MIB, 90 * MIB, 0));

        assertThat(finding.message())
                .isEqualTo("the disk of n1 is full: it has 60 MiB free, and takes writes again at 128 MiB. It holds"
                        + " 300 MiB of log for the slots of shard users;"
                        + " 200 MiB of shard shop, with its pending events and messages and its journals;"
                        + " 90 MiB of replicas that were set aside; 30 MiB of consensus logs; 5 MiB of shard users");
        assertThat(finding.actions()).noneMatch(NextAction::givesUpData);
        assertThat(finding.actions().stream().map(NextAction::command).filter(command -> !command.isEmpty()))
                .containsExactly(List.of("slots", "list", "users"), List.of("salvage", "list"));
    }
}
