package io.quorate.failover.rejoin;

import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.Optional;

/** The calls about one shard that both the caller and the runner of its rejoin make. Blocking. */
record RejoinCalls(ClusterAdmin admin, ShardId shard) {
    Optional<RejoinPlan> storedPlan() {
        return ifSupported(RejoinModule.PLAN, new LogOps.Of(shard)).flatMap(RejoinModule.Stored::plan);
    }

    Optional<ShardRecord> record() {
        return NodeModules.calls(admin)
                .onMetadata(ShardOps.LIST, new ShardOps.Find(Optional.of(shard.value())))
                .shards()
                .stream()
                .filter(record -> record.descriptor().shard().equals(shard))
                .findAny();
    }

    /** Returns nothing if the metadata leader runs an earlier release, or is embedded without failover. */
    <Q, R> Optional<R> ifSupported(AdminOperation<Q, R> operation, Q request) {
        try {
            return Optional.of(NodeModules.calls(admin).onMetadata(operation, request));
        } catch (AdminException e) {
            if (e.kind() != AdminError.UNKNOWN_OPERATION) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** An operator may have created the shard by hand, or used the standby for so long that it was promoted. */
    boolean isStandbyOf(RejoinPlan plan, ShardDescriptor present) {
        if (present.groupId().equals(plan.former().groupId())
                || !present.standby()
                || !present.application().equals(plan.former().application())) {
            return false;
        }
        ReplicaStatus leader = admin.typed().leader(shard);
        return leader.isStandby() && leader.fork().isEmpty();
    }

    void end(RejoinPlan plan) {
        ifSupported(RejoinModule.END, new RejoinModule.End(shard, plan.former().groupId()));
    }

    /** Ends a plan that no longer applies, and says so. */
    String forget(RejoinPlan plan) {
        end(plan);
        return "an unfinished rejoin of shard " + shard + " is ended, because the shard was created or promoted since;"
                + " its entries are in " + plan.saved().place();
    }
}
