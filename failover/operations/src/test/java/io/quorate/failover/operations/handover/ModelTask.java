package io.quorate.failover.operations.handover;

import io.quorate.failover.operations.DrainOptions;
import io.quorate.failover.operations.ReplaceOptions;
import io.quorate.failover.operations.SplitOptions;
import io.quorate.failover.operations.SwitchoverOptions;
import io.quorate.failover.operations.kinds.DrainKind;
import io.quorate.failover.operations.kinds.ReplaceKind;
import io.quorate.failover.operations.kinds.SplitKind;
import io.quorate.failover.operations.kinds.SwitchoverKind;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.failover.procedure.ProcedureKind;
import io.quorate.failover.procedure.Submission;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;

/** An operation that the operator asks a model cluster for. */
record ModelTask(Kind kind, ModelCluster cluster, ShardId shard) {
    /** An evacuation takes all shards off one node; its shard only names the clients to check. */
    enum Kind {
        SPLIT,
        SWITCHOVER,
        REPLACE,
        DRAIN
    }

    static final NodeId LEAVING = new NodeId("n1");

    private static final long MAX_PAUSE_MILLIS = 600;

    ModelTask(boolean split, ModelCluster cluster, ShardId shard) {
        this(split ? Kind.SPLIT : Kind.SWITCHOVER, cluster, shard);
    }

    boolean evacuates() {
        return kind == Kind.REPLACE || kind == Kind.DRAIN;
    }

    ProcedureKind<?> procedureKind() {
        return switch (kind) {
            case SPLIT -> new SplitKind();
            case SWITCHOVER -> new SwitchoverKind();
            case REPLACE -> new ReplaceKind();
            case DRAIN -> new DrainKind();
        };
    }

    Record arguments(HandOverSimulation simulation) {
        return switch (kind) {
            case SPLIT -> splitOptions(simulation);
            case SWITCHOVER -> switchoverOptions(simulation);
            case REPLACE -> new ReplaceOptions(LEAVING, cluster.address);
            case DRAIN -> new DrainOptions(LEAVING);
        };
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
        return kind == Kind.SPLIT
                ? newSplit(caller).procedure(SplitKind.request(splitOptions(caller.simulation)))
                : newSwitchover(caller).procedure(SwitchoverKind.request(switchoverOptions(caller.simulation)));
    }

    /** Returns the split or switchover that the metadata leader runs. */
    Procedure<Result> open(ModelCaller caller, Submission request) {
        return kind == Kind.SPLIT
                ? SplitKind.procedure(newSplit(caller), splitOptions(caller.simulation), request)
                : SwitchoverKind.procedure(newSwitchover(caller), switchoverOptions(caller.simulation), request);
    }
}
