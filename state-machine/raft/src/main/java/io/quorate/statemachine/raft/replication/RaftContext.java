package io.quorate.statemachine.raft.replication;

import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.raft.group.RatisNode;
import io.quorate.statemachine.raft.group.Witnesses;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.topology.ShardDescriptor;
import org.apache.ratis.protocol.RaftGroupId;

/**
 * What the parts of one Raft group have in common.
 *
 * @param view what Ratis knows of the group
 * @param senders the senders to the followers, while it leads
 * @param checkpoints the node's transfers
 */
public record RaftContext(
        RaftView view,
        AppliedState state,
        ReplicaHealth health,
        Senders senders,
        RatisNode node,
        CheckpointService checkpoints) {
    /** A state machine through which a sender finds its group. */
    public interface Source {
        RaftContext context();
    }

    public ShardDescriptor descriptor() {
        return state.descriptor();
    }

    public RaftGroupId group() {
        return RaftGroupId.valueOf(descriptor().groupId());
    }

    public Witnesses witnesses() {
        return new Witnesses(view, descriptor().groupId(), node.peers());
    }
}
