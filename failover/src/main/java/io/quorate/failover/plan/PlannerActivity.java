package io.quorate.failover.plan;

import java.util.Map;

/**
 * What the planner on one node is doing, and what it has done since the node started. The maps omit zeros.
 *
 * @param active whether the node leads the metadata shard, and failover is enabled and not paused
 * @param running the number of changes in progress
 * @param holds the number of subjects that wait, by cause; empty unless the planner is active
 * @param done the number of changes that succeeded
 * @param failed the number of attempts that failed. An attempt that the planner interrupted does not count
 */
public record PlannerActivity(
        boolean active,
        int running,
        Map<FailoverHold.Cause, Long> holds,
        Map<FailoverAction.Kind, Long> done,
        Map<FailoverAction.Kind, Long> failed) {
    public PlannerActivity {
        holds = Map.copyOf(holds);
        done = Map.copyOf(done);
        failed = Map.copyOf(failed);
    }
}
