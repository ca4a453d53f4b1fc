package io.quorate.failover.handover;

import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Stage;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.util.Optional;

/** A shard's {@link HandOverPlan} in the metadata. A change fails if another command has changed the plan since this one read it. */
final class StoredPlan {
    private final ShardLeader metadata;
    private final ShardId shard;
    private Optional<HandOverPlan> seen;

    /** Reads the plan, and refuses if the other kind of hand-over is unfinished. */
    StoredPlan(ShardLeader metadata, ShardId shard, boolean split) {
        this.metadata = metadata;
        this.shard = shard;
        this.seen = metadata.call(HandOverOps.PLAN, new LogOps.Of(shard)).plan();
        if (unfinished().filter(plan -> plan.isSplit() != split).isPresent()) {
            throw new AdminException("REFUSED", "shard " + shard + ": " + get().describe());
        }
    }

    Optional<HandOverPlan> find() {
        return seen;
    }

    Optional<HandOverPlan> unfinished() {
        return seen.filter(plan -> !plan.isDone());
    }

    HandOverPlan get() {
        return seen.orElseThrow();
    }

    boolean isAt(Stage stage) {
        return seen.filter(plan -> plan.stage() == stage).isPresent();
    }

    void advance(Stage stage) {
        set(Optional.of(get().at(stage)));
    }

    void set(Optional<HandOverPlan> next) {
        if (!metadata.call(HandOverOps.SWAP, new HandOverOps.Swap(shard, seen, next))
                .plan()
                .equals(next)) {
            throw new AdminException(
                    "CHANGED",
                    "another command is splitting or switching over shard " + shard + ", or has aborted that");
        }
        seen = next;
    }
}
