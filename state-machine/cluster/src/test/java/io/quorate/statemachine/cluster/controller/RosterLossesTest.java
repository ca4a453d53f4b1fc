package io.quorate.statemachine.cluster.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ReplicaRoster;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RosterLossesTest {
    private static final Peer STAYING = peer("n1", 1);
    private static final Peer LEAVING = peer("n2", 1);
    private static final ShardDescriptor SHARD = new ShardDescriptor(
            new ClusterId(new UUID(1, 1)), new ShardId("g"), Generation.FIRST, "kv", List.of(STAYING, LEAVING));
    private static final ReplicaRoster BEFORE = ReplicaRoster.founding(SHARD.peers());
    private static final ReplicaRoster REMOVED = BEFORE.without(LEAVING);

    private static Peer peer(String node, long incarnation) {
        return new Peer(new PeerId(new NodeId(node), new Incarnation(incarnation)), "127.0.0.1:1", Role.VOTER);
    }

    private static List<PossibleLoss> losses(ReplicaRoster after, Optional<Boolean> mayLose) {
        return RosterOperations.losses(SHARD, BEFORE, after, mayLose, 5);
    }

    @Test
    void aReplicaThatIsRemovedRefilledOrWipedWithoutAHandoverIsAPossibleLoss() {
        for (ReplicaRoster after : List.of(REMOVED, REMOVED.with(LEAVING), REMOVED.with(peer("n2", 2)))) {
            assertThat(losses(after, Optional.of(true))).containsExactly(LossOps.ofReplica(SHARD, LEAVING.id(), 0, 5));
            assertThat(losses(after, Optional.of(false))).isEmpty();
        }
        assertThat(losses(BEFORE.with(peer("n3", 1)), Optional.of(true))).isEmpty();
    }

    @Test
    void aCallerOfAnEarlierReleaseCausesAFindingOnlyWhereTheDiskIsGone() {
        assertThat(losses(REMOVED, Optional.empty())).isEmpty();
        assertThat(losses(REMOVED.with(peer("n2", 2)), Optional.empty())).hasSize(1);
    }

    @Test
    void aLaterReplicaOnTheSameNodeIsAnotherLoss() {
        assertThat(LossOps.idOfReplica(SHARD, LEAVING.id(), 0))
                .isNotEqualTo(LossOps.idOfReplica(SHARD, LEAVING.id(), 2));
    }
}
