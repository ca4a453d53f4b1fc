package io.quorate.statemachine.raft;

import io.quorate.topology.ShardDescriptor;
import org.apache.ratis.protocol.RaftGroupId;

/**
 * What the parts of one shard's replica have in common.
 *
 * @param view what Ratis knows of the group
 * @param state what has been applied
 * @param senders to the followers, while it leads
 * @param node what the shard shares with the others of its node
 */
record ShardContext(
        ShardDescriptor descriptor,
        RaftView view,
        AppliedState state,
        ReplicaHealth health,
        ShardMetrics metrics,
        Senders senders,
        NodeContext node) {

    RaftGroupId group() {
        return RaftGroupId.valueOf(descriptor.groupId());
    }

    Witnesses witnesses() {
        return new Witnesses(view, descriptor.groupId(), node.peers());
    }

    /** The group's present term; 0 if it is closed. */
    long epoch() {
        return view.open().map(division -> division.getInfo().getCurrentTerm()).orElse(0L);
    }

    /** Up to where the group has committed, as far as this node has heard; -1 if it is closed. */
    long committedIndex() {
        return view.open()
                .map(division -> Math.max(
                        division.getRaftLog().getLastCommittedIndex(),
                        node.sync().committedElsewhere(group())))
                .orElse(-1L);
    }

    /** Why nothing can be asked of it once its group is closed. */
    String closed() {
        return "shard " + descriptor.shard()
                + " is closed on this node: it was removed from it, or is being opened again";
    }
}
