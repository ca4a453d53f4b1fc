package io.quorate.statemachine.shard;

import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.statemachine.store.health.ShardMetrics;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ConsensusGroup;

/**
 * What the parts of one shard's replica have in common.
 *
 * @param group the engine's side of the replica
 * @param state what has been applied
 * @param node what the shard shares with the others of its node
 */
public record ShardContext(
        ShardDescriptor descriptor,
        ConsensusGroup group,
        AppliedState state,
        ReplicaHealth health,
        ShardMetrics metrics,
        NodeContext node) {
    /** The group's present epoch; 0 if it is closed. */
    public long epoch() {
        return group.epoch();
    }

    public boolean leads() {
        return group.status().leads();
    }

    /** False while this replica leads but has not yet applied what earlier leaders committed. */
    public boolean mayAppend() {
        return group.status() != ConsensusGroup.Status.ELECTED;
    }

    public boolean isClosed() {
        return group.status() == ConsensusGroup.Status.CLOSED;
    }

    /** Why nothing can be asked of it once its group is closed. */
    public String closed() {
        return "shard " + descriptor.shard()
                + " is closed on this node: it has not finished opening, or is no longer served here";
    }
}
