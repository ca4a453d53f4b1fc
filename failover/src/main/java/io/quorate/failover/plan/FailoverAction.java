package io.quorate.failover.plan;

import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.LegacyMessages;
import java.util.List;
import java.util.Optional;

/**
 * One change that the planner has chosen.
 *
 * @param peer the leader, member or node that the change is about
 * @param shard empty if the change is about a whole node
 * @param target the new leader or member, for the kinds that have one
 * @param candidates the first eight nodes that were considered as the target, best first
 * @param purpose why the planner wants the change; {@code reason} says it in words
 */
public record FailoverAction(
        Kind kind,
        PeerId peer,
        Optional<ShardConfiguration> shard,
        Optional<Peer> target,
        String reason,
        List<RankedNode> candidates,
        Purpose purpose) {
    /** Later versions may add kinds. */
    public enum Kind {
        /** Leadership moves from the peer to the target. */
        MOVE_LEADER,
        /** The target catches up and takes the peer's place. If both are on one node, this is the refill of a replica or of the whole node. */
        REPLACE,
        /** The target takes the place of a peer that an unfinished replacement has already removed. */
        FILL_VACANCY,
        /** Ends an unfinished replacement, and takes its target out of the shard unless the shard needs its vote. */
        WITHDRAW,
        /** Deletes the replica that a returning node has of a shard of which it is no longer a member. */
        DELETE_REPLICA,
        /** Gives a failed node no chunks, so that the shards' leaders rebuild its chunks elsewhere. */
        REBUILD_STRIPES,
        /** Gives a node chunks again after it has returned. */
        RESTORE_CHUNK_USE,
        /** Removes a failed node from the cluster after it has been replaced everywhere. */
        REMOVE_NODE
    }

    /** Later versions may add purposes. */
    public enum Purpose {
        /** The change answers a failure, maintenance or the policy for leaders. */
        FAILOVER,
        /** A healthy voter moves because an operator has asked for a rebalance. */
        REQUESTED_REBALANCE,
        /** A healthy voter moves because the policy rebalances continually. */
        CONTINUAL_REBALANCE
    }

    public FailoverAction {
        candidates = candidates.stream().limit(RankedNode.MAX_KEPT).toList();
    }

    /** Creates an action whose purpose is read from its reason, as release 0.3 did. */
    public FailoverAction(
            Kind kind,
            PeerId peer,
            Optional<ShardConfiguration> shard,
            Optional<Peer> target,
            String reason,
            List<RankedNode> candidates) {
        this(kind, peer, shard, target, reason, candidates, purposeIn(kind, reason));
    }

    private static Purpose purposeIn(Kind kind, String reason) {
        if (kind != Kind.REPLACE || !LegacyMessages.isRebalance(reason)) {
            return Purpose.FAILOVER;
        }
        return LegacyMessages.isRequestedRebalance(reason) ? Purpose.REQUESTED_REBALANCE : Purpose.CONTINUAL_REBALANCE;
    }

    /** Returns {@code shard NAME} or {@code node NAME}. A subject has at most one change at a time. */
    public String subject() {
        return shard.map(seen -> subjectOf(seen.id())).orElseGet(() -> subjectOf(peer.node()));
    }

    static String subjectOf(ShardId shard) {
        return "shard " + shard;
    }

    static String subjectOf(NodeId node) {
        return "node " + node;
    }

    /** Returns true if the target becomes a member. */
    public boolean addsMember() {
        return kind == Kind.REPLACE || kind == Kind.FILL_VACANCY;
    }

    /** Returns how many voters the shard has once the target has become a member. */
    int intendedVoters() {
        return shard.orElseThrow().voters() + (kind == Kind.FILL_VACANCY ? 1 : 0);
    }

    /** Returns the subject and the change in words. */
    public String summary() {
        String to = target.map(member -> member.id().node().value()).orElse("");
        String change = switch (kind) {
            case MOVE_LEADER -> "move the leader from " + peer.node() + " to " + to;
            case REPLACE -> to.equals(peer.node().value()) ? "refill " + to : "replace " + peer.node() + " by " + to;
            case FILL_VACANCY ->
                "add " + to
                        + (to.equals(peer.node().value())
                                ? " as the missing voter"
                                : " in the place that " + peer.node() + " left");
            case WITHDRAW -> "end the replacement of " + peer.node() + " by " + to;
            case DELETE_REPLICA -> "delete the stale replica on " + peer.node();
            case REBUILD_STRIPES -> "start to rebuild any chunks that it holds";
            case RESTORE_CHUNK_USE -> "give it chunks again";
            case REMOVE_NODE -> "remove it from the cluster";
        };
        return subject() + ": " + change;
    }
}
