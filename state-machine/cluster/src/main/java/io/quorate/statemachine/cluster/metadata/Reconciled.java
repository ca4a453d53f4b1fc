package io.quorate.statemachine.cluster.metadata;

import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;

/**
 * What was done for the replicas of a shard whose outcomes differed.
 *
 * @param replaced the nodes that took another member's checkpoint
 * @param accepted the nodes that went on with the outcomes of their own build
 * @param loss the id of the {@link PossibleLoss} that was recorded, if any
 */
public record Reconciled(ShardId shard, List<NodeId> replaced, List<NodeId> accepted, Optional<String> loss) {
    public Reconciled {
        replaced = List.copyOf(replaced);
        accepted = List.copyOf(accepted);
    }
}
