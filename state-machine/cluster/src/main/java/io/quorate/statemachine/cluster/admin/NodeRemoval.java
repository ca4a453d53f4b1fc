package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.controller.NodeRegistry;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Removes a node from the cluster's metadata, which decides ({@link NodeRegistry#remove}). Before that, what the metadata may not know is
 * looked at: who the leaders have as members, and whether the node is alive. May be repeated after any failure. Blocking.
 */
public final class NodeRemoval {
    private final ClusterCalls calls;
    private final Consumer<String> progress;

    public NodeRemoval(ClusterCalls calls, Consumer<String> progress) {
        this.calls = calls;
        this.progress = progress;
    }

    /** What the metadata has of the node; refused where it knows of a shard that has it as a member. */
    public NodeRecord look(NodeId node, long deadline) {
        return calls.onMetadata(NodeOps.REMOVE, new NodeOps.Remove(node, Optional.empty(), true), deadline);
    }

    public NodeRecord remove(NodeId node, long deadline) {
        NodeRecord known = look(node, deadline);
        if (!known.isRegistered()) {
            progress.accept("node " + node + " was removed already");
            return known;
        }
        checkNoMember(node, deadline);
        boolean alive = isAliveAndEmpty(known);
        if (alive) {
            checkHoldsNoChunks(node, deadline);
        }
        NodeOps.Remove arguments = new NodeOps.Remove(node, Optional.of(known.peer()), false);
        NodeRecord removed = calls.onMetadata(NodeOps.REMOVE, arguments, calls.afterProgress(deadline));
        if (alive) {
            tell(known);
        }
        return removed;
    }

    /** Removes one incarnation of a node, but only while it is down and no striped file still needs its chunks. */
    public void removeFailed(PeerId peer, long deadline) {
        NodeId node = peer.node();
        NodeRecord known = look(node, deadline);
        checkNoMember(node, deadline);
        try {
            checkHoldsNoChunks(node, deadline);
        } catch (AdminException e) {
            throw e.error().equals("HOLDS_CHUNKS")
                    ? new AdminException(
                            e.error(),
                            "the chunks on " + node + " have not all been rebuilt yet; see 'quorate raid status'",
                            e)
                    : e;
        }
        if (isAliveAndEmpty(known)) {
            throw new AdminException("ALIVE", "node " + node + " answers again");
        }
        NodeOps.Remove arguments = new NodeOps.Remove(node, Optional.of(peer), false);
        calls.onMetadata(NodeOps.REMOVE, arguments, deadline);
    }

    /** A change of members that was broken off may have let it in unknown to the metadata; the leaders know. */
    private void checkNoMember(NodeId node, long deadline) {
        calls.eventually(deadline, "leaders of all shards", () -> {
            List<ShardRecord> shards = calls.shards(deadline);
            List<NodeStatus> statuses = calls.everybody().nodes();
            List<String> having = new ArrayList<>();
            for (ShardRecord record : shards) {
                ShardId shard = record.descriptor().shard();
                if (record.state() == ShardInfo.State.ACTIVE && hasMember(leader(statuses, shard), node)) {
                    having.add(shard.value());
                }
            }
            if (!having.isEmpty()) {
                List<String> remedies = having.stream()
                        .map(shard -> "'quorate peers remove " + shard + " " + node + "'")
                        .toList();
                throw NodeRegistry.stillMember(node, having, remedies);
            }
            return shards;
        });
    }

    /** Those of a dead node are made anew on others; a living one can give them away before. */
    private void checkHoldsNoChunks(NodeId node, long deadline) {
        List<String> having = new ArrayList<>();
        for (ShardRecord shard : calls.shards(deadline)) {
            if (shard.state() == ShardRecord.State.ACTIVE
                    && holdsChunks(calls, shard.descriptor(), node, calls.afterProgress(deadline))) {
                having.add(shard.descriptor().shard().value());
            }
        }
        if (!having.isEmpty()) {
            throw new AdminException(
                    "HOLDS_CHUNKS",
                    "node " + node + " is alive and holds chunks of striped files of " + String.join(", ", having)
                            + "; have them moved first, with 'quorate nodes chunks " + node
                            + " none', or stop the node, and they are rebuilt on other nodes about ten minutes later");
        }
    }

    /** Asks a shard's leader whether a striped file has chunks on a node. */
    public static boolean holdsChunks(ClusterCalls calls, ShardDescriptor shard, NodeId node, long deadline) {
        if (shard.consensus().isMultiMaster()) {
            return false;
        }
        LogOps.ObjectQuery all =
                new LogOps.ObjectQuery(shard.shard(), shard.groupId().toString(), Optional.empty(), true);
        return calls.onLeader(shard.shard(), LogOps.OBJECTS, all, deadline).listing().published().stream()
                .anyMatch(object -> object.nodes().contains(node));
    }

    private static ReplicaStatus leader(List<NodeStatus> statuses, ShardId shard) {
        for (NodeStatus status : statuses) {
            for (ReplicaStatus replica : status.shards()) {
                if (replica.shard().equals(shard) && replica.knowsMembers()) {
                    return replica;
                }
            }
        }
        throw new AdminException(
                "NO_LEADER",
                "shard " + shard
                        + " has no leader that answers, so nobody can say who its members are; bring it back,"
                        + " run 'quorate recover' if its majority is permanently lost, or remove"
                        + " it with 'quorate shards remove " + shard + "'");
    }

    private static boolean hasMember(ReplicaStatus leader, NodeId node) {
        return leader.peers().stream().anyMatch(peer -> peer.id().node().equals(node));
    }

    /** False if it does not answer, or somebody else does at its address. */
    private boolean isAliveAndEmpty(NodeRecord node) {
        Optional<NodeStatus> status = status(node);
        if (status.isEmpty() || !status.get().peer().equals(node.peer())) {
            return false;
        }
        List<String> served = new ArrayList<>();
        status.get().shards().forEach(replica -> served.add(replica.shard().value()));
        if (!served.isEmpty()) {
            throw new AdminException(
                    "ALIVE",
                    "node " + node.node() + " is alive at " + node.address() + " and still serves "
                            + String.join(", ", served)
                            + ", of which it is no member any more; have that deleted first, with"
                            + " 'quorate peers remove SHARD " + node.node() + "' for each, or stop the node");
        }
        return true;
    }

    private Optional<NodeStatus> status(NodeRecord node) {
        try {
            return Optional.of(Attempts.unlessAbsent(
                    "node " + node.node(), () -> calls.call(node.address(), StatusRequest.STATUS, StatusRequest.ALL)));
        } catch (AdminException e) {
            Attempts.rethrowIfDenied(e);
            progress.accept("taken for dead: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** It finds out by itself where it has shards; one that has none asks nobody. */
    private void tell(NodeRecord node) {
        try {

            calls.call(node.address(), NodeOps.DISMISS, new NodeOps.Dismiss(Optional.of(node.peer())));
            progress.accept("node " + node.node() + " knows that it was removed; it can be stopped");
        } catch (AdminException e) {
            progress.accept("node " + node.node() + " could not be told: " + e.getMessage());
        }
    }
}
