package io.quorate.failover;

import io.quorate.failover.execute.FailoverJson.BegunMove;
import io.quorate.failover.execute.FailoverJson.Rebalancing;
import io.quorate.failover.plan.FailoverDecision.Outcome;
import io.quorate.failover.plan.RebalanceForecast;
import io.quorate.failover.plan.RebalanceOrder;
import io.quorate.failover.plan.ReplicaMove;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The moves that a rebalance has seen to their end, and when it is over. Pure.
 *
 * @param seenId the planner's decisions up to this one are accounted for
 * @param barred no replica goes where it has left or failed to go, so a run ends even while sizes change
 */
record RebalanceState(
        Optional<Long> seenId, List<ReplicaMove> moved, List<String> problems, List<RebalanceOrder.Place> barred) {
    static final RebalanceState NEW = new RebalanceState(Optional.empty(), List.of(), List.of(), List.of());
    static final String LEFT_TO_PLANNER = "the cluster finishes or withdraws a move that has begun";

    /** Leaves out the decisions that were made before the rebalance first asked. */
    RebalanceState from(long lastId) {
        return new RebalanceState(seenId.or(() -> Optional.of(lastId)), moved, problems, barred);
    }

    RebalanceState after(BegunMove begun) {
        if (begun.outcome() == Outcome.RUNNING) {
            return new RebalanceState(Optional.of(begun.id() - 1), moved, problems, barred);
        }
        ReplicaMove move = begun.move();
        boolean done = begun.outcome() == Outcome.DONE;
        return new RebalanceState(
                Optional.of(begun.id()),
                done ? plus(moved, move) : moved,
                done
                        ? problems
                        : plus(
                                problems,
                                "shard " + move.shard() + " did not move to " + move.to() + ": " + begun.detail()),
                plus(barred, new RebalanceOrder.Place(move.shard(), done ? move.from() : move.to())));
    }

    /**
     * Returns the report if the rebalance is over.
     *
     * @param settled whether obstacles have had their time to pass
     * @param timedOut whether the timeout has passed since the last progress
     */
    Optional<RebalanceReport> report(Rebalancing now, boolean settled, boolean timedOut) {
        RebalanceForecast left = now.forecast();
        boolean idle = now.begun().isEmpty() && left.moves().isEmpty();
        if (!(idle ? left.obstacles().isEmpty() || settled : timedOut)) {
            return Optional.empty();
        }
        List<String> all = new ArrayList<>(problems);
        all.addAll(left.obstacles());
        if (!idle) {
            all.addAll(now.holds());
            all.add("no progress within the timeout; " + LEFT_TO_PLANNER);
        }
        return Optional.of(new RebalanceReport(moved, all));
    }

    private static <T> List<T> plus(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }
}
