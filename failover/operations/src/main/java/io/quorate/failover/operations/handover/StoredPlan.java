package io.quorate.failover.operations.handover;

import static io.quorate.failover.operations.handover.Work.NOTHING;
import static io.quorate.failover.operations.handover.Work.all;
import static io.quorate.failover.operations.handover.Work.change;

import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Stage;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.util.Optional;

/** A shard's {@link HandOverPlan} in the metadata. A change fails if another command has changed the plan since this one read it. */
final class StoredPlan {
    private final ClusterPort cluster;
    private final ShardLeader metadata;
    private final ShardId shard;
    private final boolean split;
    private Optional<HandOverPlan> seen = Optional.empty();

    StoredPlan(ClusterPort cluster, ShardId shard, boolean split) {
        this.cluster = cluster;
        this.metadata = new ShardLeader(cluster, ShardId.METADATA);
        this.shard = shard;
        this.split = split;
    }

    /** Reads the plan, and refuses if the other kind of hand-over is unfinished. */
    void load() {
        seen = read();
        if (unfinished().filter(plan -> plan.isSplit() != split).isPresent()) {
            throw new AdminException(AdminError.REFUSED, "shard " + shard + ": " + get().describe());
        }
    }

    /** Returns what is stored now, which may be another command's plan. */
    Optional<HandOverPlan> read() {
        return metadata.call(HandOverOps.PLAN, new LogOps.Of(shard)).plan();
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

    /** Fails if another command has changed the plan. */
    void confirm() {
        set(seen);
    }

    /** The new id keeps an earlier abort from deleting the plan while this one runs. */
    void beginAbort() {
        set(Optional.of(get().abortedBy(cluster.newId())));
    }

    /** Takes over an abort that another command has begun or finished, and then does the given work. Does nothing if there was none. */
    Work takeOverAbort(Work then) {
        return Work.read(() -> {
            HandOverPlan own = get();
            Optional<HandOverPlan> stored = read();
            if (stored.filter(plan -> !plan.equals(own.abortedBy(plan.id()))).isPresent()) {
                return NOTHING;
            }
            seen = stored;
            return all(change(() -> set(Optional.of(own.abortedBy(cluster.newId())))), then);
        });
    }

    void set(Optional<HandOverPlan> next) {
        if (!metadata.call(HandOverOps.SWAP, new HandOverOps.Swap(shard, seen, next))
                .plan()
                .equals(next)) {
            throw new AdminException(
                    AdminError.CHANGED,
                    "another command is splitting or switching over shard " + shard + ", or has aborted that");
        }
        seen = next;
    }
}
