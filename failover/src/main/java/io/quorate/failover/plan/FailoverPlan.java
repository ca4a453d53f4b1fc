package io.quorate.failover.plan;

import java.util.List;

/**
 * The result of one observation.
 *
 * @param actions what should be running, whether it has begun or not; at most one for each subject
 */
public record FailoverPlan(List<FailoverAction> actions, List<FailoverHold> holds) {
    public FailoverPlan {
        actions = List.copyOf(actions);
        holds = List.copyOf(holds);
    }
}
