package io.quorate.failover.operations.rejoin;

import io.quorate.topology.ShardId;
import java.util.Optional;

/**
 * The stored arguments of a rejoin.
 *
 * @param plan empty if the caller only follows a running rejoin
 * @param confirmed the log that the caller has saved; empty if an earlier rejoin has removed the shard, so that this one removes none
 */
public record RejoinRequest(ShardId shard, Optional<RejoinPlan> plan, Optional<FencedLog> confirmed) {
    public RejoinRequest {
        if (plan.filter(it -> !it.shard().equals(shard)).isPresent()) {
            throw new IllegalArgumentException("the plan of a rejoin of shard " + shard + " names another shard");
        }
    }
}
