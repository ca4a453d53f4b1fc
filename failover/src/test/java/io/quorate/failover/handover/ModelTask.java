package io.quorate.failover.handover;

import io.quorate.failover.operations.SplitOptions;
import io.quorate.failover.operations.SwitchoverOptions;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.failover.procedure.ProcedureKind;
import io.quorate.failover.procedure.Submission;
import io.quorate.failover.procedure.kinds.SplitKind;
import io.quorate.failover.procedure.kinds.SwitchoverKind;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;

/** A split or a switchover that the operator asks a model cluster for. */
record ModelTask(boolean split, ModelCluster cluster, ShardId shard) {
    private static final long MAX_PAUSE_MILLIS = 600;

    ProcedureKind<?> kind() {
        return split ? new SplitKind() : new SwitchoverKind();
    }

    Record arguments(HandOverSimulation simulation) {
        return split ? splitOptions(simulation) : switchoverOptions(simulation);
    }

    private SplitOptions splitOptions(HandOverSimulation simulation) {
        return new SplitOptions(
                shard,
                List.of(),
                Optional.of(shard.equals(HandOverSimulation.ORDERS) ? "t" : "e"),
                Optional.of("/new").filter(any -> simulation.familyOf(shard).hasArchive),
                MAX_PAUSE_MILLIS);
    }

    private SwitchoverOptions switchoverOptions(HandOverSimulation simulation) {
        List<String> standby = List.of(simulation.world.other(cluster).address);
        return new SwitchoverOptions(
                shard, standby, Optional.empty(), ModelWorld.STANDBY, List.of(), true, MAX_PAUSE_MILLIS);
    }

    private ShardSplit newSplit(ModelCaller caller) {
        return new ShardSplit(new ModelPort(caller.world, cluster, caller), shard, caller::log);
    }

    private StandbySwitchover newSwitchover(ModelCaller caller) {
        ModelWorld world = caller.world;
        return new StandbySwitchover(
                new ModelPort(world, cluster, caller),
                new ModelPort(world, world.other(cluster), caller),
                shard,
                caller::log);
    }

    /** Returns the procedure that a command runs in its own process. */
    Procedure<HandOverReport> open(ModelCaller caller) {
        return split
                ? newSplit(caller).procedure(SplitKind.request(splitOptions(caller.simulation)))
                : newSwitchover(caller).procedure(SwitchoverKind.request(switchoverOptions(caller.simulation)));
    }

    /** Returns the procedure that the metadata leader runs. */
    Procedure<Result> open(ModelCaller caller, Submission request) {
        return split
                ? SplitKind.procedure(newSplit(caller), splitOptions(caller.simulation), request)
                : SwitchoverKind.procedure(newSwitchover(caller), switchoverOptions(caller.simulation), request);
    }
}
