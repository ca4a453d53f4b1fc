package io.quorate.failover.operations.rejoin;

import io.quorate.failover.operations.rejoin.RejoinException.Reason;
import io.quorate.failover.operations.salvage.ClusterSalvage;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.SalvageOperations;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.Optional;

/** The calls about one shard that both the caller and the runner of its rejoin make. Blocking. */
record RejoinCalls(ClusterAdmin admin, ShardId shard) implements RemovalGate.Shard {
    /** Long enough for the successor to elect a leader. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    RemovalGate gate() {
        return new RemovalGate(this, shard);
    }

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

    /** Returns nothing if the metadata leader is embedded without failover. */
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

    @Override
    public ReplicaStatus leader() {
        return admin.typed().leader(shard);
    }

    @Override
    public LogOps.Held askSuccessor(Lsn last) {
        ClusterCalls calls = NodeModules.calls(admin);
        long deadline =
                System.nanoTime() + Math.min(MAX_WAIT.toNanos(), calls.timeout().toNanos() / 2);
        return Attempts.settled(
                deadline,
                "the successor of shard " + shard,
                () -> calls.onLeader(LogOps.HELD, new LogOps.UpTo(shard, last)),
                answer -> answer.proven() || answer.successorRemoved());
    }

    @Override
    public SetAsideReplica setAside(ReplicaStatus leader, String reason) {
        ClusterCalls calls = NodeModules.calls(admin);
        SalvageOperations.Copy request = new SalvageOperations.Copy(shard, reason);
        SetAsideReplica copy =
                calls.call(leader.address(), SalvageOperations.COPY, request, AdminProtocol.MOST_TIMEOUT);
        if (copy.lastLsn() < leader.appliedLsn() || !copy.unread().isEmpty()) {
            new ClusterSalvage(calls, line -> {}).discard(copy);
            throw new RejoinException(
                    Reason.NOT_SAVED,
                    "the leader's copy ends at entry " + copy.lastLsn() + " of " + leader.appliedLsn()
                            + "; the shard is unchanged, so run 'quorate snapshot take' and try again");
        }
        return copy;
    }

    @Override
    public void banPromotion() {
        NodeModules.calls(admin).onLeader(LogOps.BAN, new LogOps.Of(shard));
    }
}
