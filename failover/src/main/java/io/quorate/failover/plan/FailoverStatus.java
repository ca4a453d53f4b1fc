package io.quorate.failover.plan;

import io.quorate.topology.NodeId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;

/**
 * The state of automatic failover.
 *
 * @param planner the metadata shard's leader, which has answered
 * @param plan what it does now, and what holds it back
 */
@Stable
public record FailoverStatus(
        FailoverPolicy policy, NodeId planner, @Internal FailoverPlan plan) {}
