package io.quorate.failover;

import io.quorate.failover.plan.ReplicaMove;
import java.util.List;

/**
 * The result of {@link FailoverAdmin#rebalance}.
 *
 * @param moves those that were made or, in a dry run, would be
 * @param problems what kept replicas from moving
 */
public record RebalanceReport(List<ReplicaMove> moves, List<String> problems) {

    public RebalanceReport {
        moves = List.copyOf(moves);
        problems = List.copyOf(problems);
    }

    public boolean isComplete() {
        return problems.isEmpty();
    }
}
