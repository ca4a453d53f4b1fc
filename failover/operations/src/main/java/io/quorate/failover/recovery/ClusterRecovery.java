package io.quorate.failover.recovery;

import io.quorate.failover.recovery.plan.RecoveryPlan;
import io.quorate.failover.recovery.plan.ShardRecovery;
import io.quorate.failover.recovery.plan.ShardRecovery.Treatment;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Makes a cluster writable again after nodes are permanently lost, even a majority of them. The survivors keep running. Writes that
 * reached no survivor are lost, even if they were acknowledged.
 *
 * <p>Calls block, and fail with an {@link AdminException}. After any failure or crash, plan and recover again with the same nodes.
 */
@Stable
public final class ClusterRecovery {
    private final ClusterAdmin admin;
    private final Consumer<String> progress;

    /**
     * Uses an admin, which the caller closes. One survivor among its seeds is enough, if the others can be found from there.
     *
     * @param progress hears a line before each step
     */
    public ClusterRecovery(ClusterAdmin admin, Consumer<String> progress) {
        this.admin = admin;
        this.progress = progress;
    }

    /**
     * Returns what the survivors have, and what would be done. Changes nothing.
     *
     * @throws AdminException {@code ALIVE} if a lost node answers the caller or a survivor; {@code UNACCOUNTED} if another node does not
     *     answer; {@code UNKNOWN_NODE}; {@code NO_METADATA} if no survivor has the metadata shard, and one runs a release
     *     that cannot rebuild it
     */
    public RecoveryPlan plan(Set<NodeId> lost) {
        Survivors survivors = census(lost);
        if (!survivors.settling().isZero()) {
            progress.accept("a survivor has just started; waiting for nodes that joined while it was down");
            Attempts.rest(survivors.settling(), "further survivors");
            survivors = census(lost);
        }
        return survivors.plan(lost);
    }

    /**
     * Carries out a plan, which cannot be undone. A shard that fails does not hold up the others, unless it is the metadata shard.
     *
     * @throws AdminException as {@link #plan}, whose checks are repeated; {@code PLAN_CHANGED} if more would be lost than was confirmed
     */
    public RecoveryResult recover(RecoveryPlan confirmed) {
        Survivors census = census(confirmed.named());
        RecoveryPlan plan = census.plan(confirmed.named());
        if (!confirmed.lost().containsAll(plan.lost())
                || !rebuilt(confirmed).containsAll(rebuilt(plan))
                || Survivors.losesMetadata(plan) && !Survivors.losesMetadata(confirmed)) {
            throw new AdminException(
                    AdminError.PLAN_CHANGED, "the cluster has changed since the plan was made; repeat the recovery");
        }
        if (!Survivors.losesMetadata(plan)
                && census.metadata().shards().isEmpty()
                && census.remainsOf(ShardId.METADATA).intended().isPresent()) {
            // A crash came between the metadata's generations. Only its records tell which shards were removed.
            new RecoveryRun(admin, census, plan, progress).resumeMetadata();
            census = census(confirmed.named());
        }
        return new RecoveryRun(admin, census, census.plan(confirmed.named()), progress).run();
    }

    private static List<ShardId> rebuilt(RecoveryPlan plan) {
        return plan.shards(Treatment.REBUILD).stream().map(ShardRecovery::name).toList();
    }

    private Survivors census(Set<NodeId> lost) {
        if (lost.isEmpty()) {
            throw new AdminException(AdminError.INVALID, "no node is named as lost");
        }
        return SurvivorCensus.take(NodeModules.calls(admin), lost);
    }
}
