package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.lineage.LineageKeeper;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.slot.Slot;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Gives a simulation the steps that the status advises for standbys. */
public final class ModelLapses {
    private ModelLapses() {}

    public static List<NextAction> ofFormerPrimary(
            ShardId shard, ShardGuard guard, Optional<LineageKeeper.Successor> successor) {
        return StandbyLapses.ofFormerPrimary(shard, new UUID(0, 0), guard, successor)
                .actions();
    }

    public static List<NextAction> ofSilence(ShardId shard) {
        return StandbyLapses.ofSilence(shard, "its primary is silent").actions();
    }

    public static List<NextAction> ofSlot(ShardId shard, boolean demoted, String slot, Slot.Condition condition) {
        return StandbyLapses.stepsFor(shard, demoted, slot, condition);
    }

    public static List<NextAction> ofLoss(PossibleLoss loss) {
        return LossOperations.findingOf(loss).actions();
    }
}
