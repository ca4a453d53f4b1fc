package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.util.Optional;

/**
 * Follows one peer through the steps that add it to a shard. Once it has been a member it must stay one: if another caller removes it,
 * the remaining steps fail instead of admitting it again. Owned by one thread.
 */
final class JoiningPeer {
    private final ClusterCalls calls;
    private final MemberCondition condition;
    private final NodeId node;
    private boolean admitted;

    JoiningPeer(ClusterCalls calls, MemberCondition condition, NodeId node) {
        this.calls = calls;
        this.condition = condition;
        this.node = node;
        this.admitted = condition.expected().on(node).isPresent();
    }

    /** The leader has confirmed that the peer is a member. */
    void admitted() {
        admitted = true;
    }

    /**
     * Checks the leader's status before a step.
     *
     * @return the members on which the step is to be conditional
     * @throws AdminException {@code MEMBERS_CHANGED} if the peer was removed, or the condition no longer holds
     */
    ShardMembers check(ReplicaStatus leader, Peer peer) {
        ShardMembers seen = condition.checkOthers(leader, node);
        if (admitted && seen.on(node).isEmpty()) { // a promotion takes it out for a moment
            seen = condition.checkOthers(awaitInOrOut(calls, condition.shard(), peer, calls.deadline()), node);
        }
        if (admitted && seen.on(node).isEmpty()) {
            throw new AdminException(
                    AdminError.MEMBERS_CHANGED,
                    "node " + node + " is no longer a member of shard " + condition.shard()
                            + ": another caller removed it, or the leader failed while promoting it. If it is still wanted,"
                            + " run 'quorate peers add " + condition.shard() + " " + peer.address() + "'");
        }
        admitted |= seen.on(node).isPresent();
        return seen;
    }

    /**
     * Waits until no admission or promotion is under way, during which the peer is in no list of members. The leader confirms no removal
     * before that, so it is asked to remove an incarnation of the node that never existed.
     *
     * @return the leader's status afterwards, with or without the peer
     */
    static ReplicaStatus awaitInOrOut(ClusterCalls calls, ShardId shard, Peer peer, long deadline) {
        long other = peer.id().incarnation().value() == 1 ? 2 : 1;
        PeerId absent = new PeerId(peer.id().node(), new Incarnation(other));

        calls.onLeader(shard, MemberOps.REMOVE, new MemberOps.Remove(shard, absent, Optional.empty()), deadline);
        return calls.awaitLeader(shard, calls.deadline());
    }
}
