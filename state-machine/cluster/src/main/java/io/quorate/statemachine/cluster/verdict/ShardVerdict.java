package io.quorate.statemachine.cluster.verdict;

import io.quorate.statemachine.cluster.verdict.ClusterStatus.State;
import java.util.List;

/**
 * The verdict on one shard, which {@code status}, the HTTP API and the topology page all show.
 *
 * @param findings those that name the shard, the worst first
 */
public record ShardVerdict(ShardCondition condition, List<ClusterFinding> findings) {

    public ShardVerdict {
        findings = List.copyOf(findings);
    }

    /** A notice leaves a shard healthy. The finding of a silent node names no shard, so the members count as well. */
    public State state() {
        if (condition.stoppedBy().isPresent()) {
            return State.DOWN;
        }
        State byFindings = State.of(findings);
        return byFindings == State.HEALTHY && !condition.isWhole() ? State.DEGRADED : byFindings;
    }
}
