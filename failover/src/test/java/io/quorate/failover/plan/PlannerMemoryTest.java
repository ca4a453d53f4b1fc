package io.quorate.failover.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PlannerMemoryTest {
    @Test
    void aFailedMoveOffAnUnhealthyNodeStartsNoCooldown() {
        PeerId slow = new PeerId(new NodeId("n1"), new Incarnation(1));
        ShardId shard = new ShardId("orders");
        FailoverAction move = new FailoverAction(
                FailoverAction.Kind.MOVE_LEADER,
                slow,
                Optional.of(new ShardConfiguration(shard, Generation.FIRST, List.of())),
                Optional.empty(),
                "its disk is slow",
                List.of());
        PlannerMemory memory = new PlannerMemory();
        memory.evicted(slow);

        memory.ended(move, false);
        assertThat(memory.movedRecently(shard, Duration.ofSeconds(2))).isFalse();
        memory.ended(move, true);
        assertThat(memory.movedRecently(shard, Duration.ofSeconds(2))).isTrue();
    }
}
