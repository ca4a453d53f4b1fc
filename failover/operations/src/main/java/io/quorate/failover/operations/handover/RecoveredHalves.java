package io.quorate.failover.operations.handover;

import static io.quorate.failover.operations.handover.Work.NOTHING;
import static io.quorate.failover.operations.handover.Work.all;
import static io.quorate.failover.operations.handover.Work.each;
import static io.quorate.failover.operations.handover.Work.poll;
import static io.quorate.failover.operations.handover.Work.say;

import io.quorate.statemachine.cluster.protocol.HandOverOps.LogState;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Stage;
import io.quorate.statemachine.cluster.recovery.LostPromotion;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Inheritance;
import java.util.List;

/**
 * Promotes the halves of a finished split again after a recovery has lost their promotion. The recovery only marks the split as unfinished,
 * so that {@code status} reports it; the operator repeats the split. Blocking.
 */
public final class RecoveredHalves {
    private RecoveredHalves() {}

    /** Marks a shard's split as unfinished if the recovered shard is a half of it that has lost its promotion. */
    public static void reopenSplit(ClusterAdmin admin, ShardId split, ShardId recovered) {
        ClusterPort cluster = new AdminPort(admin, line -> {});
        StoredPlan plan = new StoredPlan(cluster, split, true);
        plan.load();
        boolean isHalf = plan.find().filter(HandOverPlan::isSplit).stream()
                .flatMap(found -> found.successors().stream())
                .anyMatch(half -> half.shard().equals(recovered));
        if (isHalf && plan.isAt(Stage.DONE) && hasLostPromotion(new ShardLeader(cluster, recovered))) {
            plan.advance(Stage.COMMITTED);
        }
    }

    private static boolean hasLostPromotion(ShardLeader half) {
        LogState state = half.state();
        return state.standby()
                && !state.sealed()
                && !state.replaced()
                && state.keys().rules().stream().noneMatch(rule -> rule.shard().equals(half.id))
                && LostPromotion.isPossible(half.describe().descriptor().orElseThrow(), state.timelines());
    }

    /** The split shard still ships its log if it exists. The half has lost later writes in any case, so its versions jump. */
    static Work promote(ClusterPort cluster, HandOverPlan plan) {
        ShardLeader source = new ShardLeader(cluster, plan.shard());
        return each(plan.successors(), successor -> {
            ShardLeader half = new ShardLeader(cluster, successor.shard());
            if (!half.exists() || !hasLostPromotion(half)) {
                return NOTHING;
            }
            long last = source.exists() ? source.state().lsn() : 0;
            return poll(ClusterCalls.STEP.toNanos(), half::state, now -> now.lsn() >= last, state -> {
                if (state.timelines().lives().isEmpty()) {
                    return say("shard " + half.id + " has no state left, and stays a standby; see 'quorate status'");
                }
                Inheritance keys = KeyDivision.inheritance(
                        plan.division().orElseThrow(), half.id, List.of(), VersionSupport.OWNERSHIP);
                return all(
                        say("promoting shard " + half.id + " again, after entry " + state.lsn()),
                        half.inherit(state, keys.stamped(cluster.stampAfterLoss())));
            });
        });
    }
}
