package io.quorate.failover.plan;

import java.util.List;

/**
 * What a rebalance has yet to do.
 *
 * @param moves those that follow the running one
 * @param obstacles why further replicas may be unable to move
 */
public record RebalanceForecast(List<ReplicaMove> moves, List<String> obstacles) {

    /** Returns true for a replacement that a rebalance has begun. */
    public static boolean isMove(FailoverAction action) {
        return action.purpose() != FailoverAction.Purpose.FAILOVER;
    }
}
