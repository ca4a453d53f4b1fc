package io.quorate.failover.plan;

import io.quorate.topology.NodeId;

/**
 * The state of automatic failover. API: stable.
 *
 * @param planner the metadata shard's leader, which has answered
 * @param plan what it does now, and what holds it back
 */
public record FailoverStatus(FailoverPolicy policy, NodeId planner, FailoverPlan plan) {}
