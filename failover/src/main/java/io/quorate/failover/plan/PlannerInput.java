package io.quorate.failover.plan;

import io.quorate.failover.detector.HealthReport;

/**
 * Everything that one plan depends on, apart from the planner's own cooldowns.
 *
 * @param shortOfCpu whether the planner's own node is
 */
public record PlannerInput(
        FailoverPolicy policy,
        FailoverLedger ledger,
        ClusterInventory cluster,
        HealthReport health,
        boolean shortOfCpu) {}
