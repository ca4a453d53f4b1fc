package io.quorate.failover.plan;

import io.quorate.topology.NodeId;

/**
 * A node that the planner considered for a change.
 *
 * @param note what determined its rank, or why it is not eligible
 */
public record RankedNode(NodeId node, boolean eligible, String note) {
    /** A decision keeps this many, so that its size does not grow with the cluster. */
    static final int MAX_KEPT = 8;
}
