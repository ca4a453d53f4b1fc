package io.quorate.statemachine.node;

import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Moves all replicas and chunks off a node, which may be dead or alive. Shards move one at a time, each by {@link
 * ClusterAdmin#replacePeer(ShardId, NodeId, String)}. A shard that cannot move is named in the report, and the others move all the same. A
 * call that is repeated continues where the last one stopped. Blocking; immutable.
 */
public final class NodeEvacuation {
    private final ClusterAdmin admin;
    private final NodeId node;
    private final boolean dryRun;

    private NodeEvacuation(ClusterAdmin admin, NodeId node, boolean dryRun) {
        this.admin = Objects.requireNonNull(admin, "admin");
        this.node = Objects.requireNonNull(node, "node");
        this.dryRun = dryRun;
    }

    /** Prepares to empty a node. Timeouts and progress are those of the admin. */
    public static NodeEvacuation of(ClusterAdmin admin, NodeId node) {
        return new NodeEvacuation(admin, node, false);
    }

    /** Returns an instance that changes nothing, and reports the moves that it would make. */
    public NodeEvacuation dryRun() {
        return new NodeEvacuation(admin, node, true);
    }

    /**
     * Moves everything to the node at an address, and then removes the old node from the cluster permanently. The new node may be the old
     * one with an empty data directory, under the same name and address.
     *
     * @throws AdminException before anything moves: {@code UNKNOWN_NODE}; {@code REFUSED} if the two nodes share a shard; whatever {@link
     *     ClusterAdmin#addNode} throws
     */
    public EvacuationReport replaceWith(String address) {
        return run(new EvacuationSteps.Order(node, Optional.of(address), Set.of(), Set.of(), dryRun));
    }

    /**
     * Moves each replica to the least loaded node that keeps the shard's zones apart. It prefers the spares, and never chooses the
     * excluded nodes. The node stays in the cluster with {@link ChunkUse#NONE}, so that no chunks or replacements come back to it.
     *
     * @throws AdminException {@code UNKNOWN_NODE}
     */
    public EvacuationReport drain(Set<NodeId> spares, Set<NodeId> excluded) {
        return run(new EvacuationSteps.Order(node, Optional.empty(), spares, excluded, dryRun));
    }

    private EvacuationReport run(EvacuationSteps.Order order) {
        EvacuationSteps steps =
                new EvacuationSteps(admin, order, EvacuationState.NEW, state -> {}, shard -> Optional.empty());
        for (Optional<Runnable> step = steps.next(); step.isPresent(); step = steps.next()) {
            step.get().run();
        }
        return steps.report();
    }
}
