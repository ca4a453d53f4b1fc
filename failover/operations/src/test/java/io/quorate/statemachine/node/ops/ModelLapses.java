package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.node.lineage.core.Neighbors;
import io.quorate.topology.ShardId;
import io.quorate.wal.slot.Slot;
import java.util.List;

/** Gives a simulation the steps that the status advises for standbys. */
public final class ModelLapses {
    private ModelLapses() {}

    public static List<NextAction> ofFormerPrimary(Neighbors former) {
        return StandbyLapses.ofFormerPrimary(former).orElseThrow().actions();
    }

    public static List<NextAction> ofSilence(Neighbors standby) {
        return StandbyLapses.ofSilence(standby, "its primary is silent").actions();
    }

    public static List<NextAction> ofDoubt(ShardId shard) {
        return StandbyLapses.ofDoubt(shard).actions();
    }

    public static List<NextAction> ofSlot(ShardId shard, boolean demoted, String slot, Slot.Condition condition) {
        return StandbyLapses.stepsFor(shard, demoted, slot, condition);
    }

    public static List<NextAction> ofLoss(PossibleLoss loss) {
        return LossOperations.findingOf(loss).actions();
    }
}
