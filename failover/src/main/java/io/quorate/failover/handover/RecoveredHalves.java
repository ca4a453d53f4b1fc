package io.quorate.failover.handover;

import io.quorate.statemachine.cluster.protocol.HandOverOps.LogState;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Stage;
import io.quorate.statemachine.cluster.recovery.LostPromotion;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.Numbering;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/**
 * Promotes the halves of a finished split again after a recovery has lost their promotion. The recovery only marks the split as unfinished,
 * so that {@code status} reports it; the operator repeats the split. Blocking. API: internal.
 */
public final class RecoveredHalves {
    private RecoveredHalves() {}

    /** Marks a shard's split as unfinished if the recovered shard is a half of it that has lost its promotion. */
    public static void reopenSplit(ClusterAdmin admin, ShardId split, ShardId recovered) {
        StoredPlan plan = new StoredPlan(new ShardLeader(admin, ShardId.METADATA), split, true);
        boolean isHalf = plan.find().filter(HandOverPlan::isSplit).stream()
                .flatMap(found -> found.successors().stream())
                .anyMatch(half -> half.shard().equals(recovered));
        if (isHalf && plan.isAt(Stage.DONE) && hasLostPromotion(new ShardLeader(admin, recovered))) {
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
    static void promote(ClusterAdmin admin, HandOverPlan plan, Consumer<String> progress) {
        ShardLeader source = new ShardLeader(admin, plan.shard());
        for (HandOverPlan.Successor successor : plan.successors()) {
            ShardLeader half = new ShardLeader(admin, successor.shard());
            if (!half.exists() || !hasLostPromotion(half)) {
                continue;
            }
            long last = source.exists() ? source.state().lsn() : 0;
            LogState state = Attempts.settled(
                    System.nanoTime() + ClusterCalls.STEP.toNanos(),
                    "shard " + half.id,
                    half::state,
                    now -> now.lsn() >= last);
            if (state.timelines().lives().isEmpty()) {
                progress.accept("shard " + half.id + " has no state left, and stays a standby; see 'quorate status'");
                continue;
            }
            progress.accept("promoting shard " + half.id + " again, after entry " + state.lsn());
            Inheritance keys = KeyDivision.inheritance(
                    plan.division().orElseThrow(), half.id, List.of(), VersionSupport.OWNERSHIP);
            half.inherit(state, keys.stamped(Numbering.Stamp.at(Instant.now(), true)));
        }
    }
}
