package io.quorate.failover.rejoin;

import io.quorate.failover.rejoin.RejoinException.Reason;
import io.quorate.failover.salvage.ClusterSalvage;
import io.quorate.statemachine.cluster.protocol.LogOps;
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
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.Optional;

/**
 * Lets a former primary be removed only if a successor proves that it holds what was not saved, or if the whole shard is set aside. A
 * proof says nothing about a later moment, so each step that leads to the removal asks again. Blocking.
 */
record RemovalGate(ClusterAdmin admin, ShardId shard) {
    static final String REMOVED = "it rejoined a successor that had been removed";

    /** Long enough for the successor to elect a leader. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    /**
     * Returns a plan with which the shard may be removed now. That may take a copy of it.
     *
     * @param confirmed the log that was saved
     * @throws RejoinException if the shard must stay
     */
    RejoinPlan pass(RejoinPlan plan, FencedLog confirmed) {
        confirmed.requireUnchanged(admin.typed().leader(shard), plan.saved().place());
        RejoinPlan covered = cover(plan);
        // The successor may have taken seconds to answer, which is time enough for a promotion here.
        confirmed.requireUnchanged(admin.typed().leader(shard), plan.saved().place());
        return covered;
    }

    private RejoinPlan cover(RejoinPlan plan) {
        RejoinReport saved = plan.saved();
        if (saved.setAside().isPresent() || plan.keptCopy().isPresent()) {
            return plan;
        }
        return reasonToKeep(saved.wholeState(), new Lsn(saved.fork()))
                .map(reason -> plan.keeping(setAside(reason).id()))
                .orElse(plan);
    }

    /**
     * Returns why the shard must be set aside before its removal, or nothing if the file and the successor have all of it.
     *
     * @param wholeState whether the file has all keys, and not only the entries after the fork. A file is no shard, so even then a
     *     successor that may be lost must answer
     * @throws RejoinException if the shard must stay, because it may have to be promoted again
     */
    Optional<String> reasonToKeep(boolean wholeState, Lsn fork) {
        Optional<LogOps.Held> answer = ask(wholeState ? Lsn.ZERO : fork);
        if (answer.isEmpty()) {
            return Optional.of("its leader ran a release that cannot check its successor")
                    .filter(reason -> !wholeState);
        }
        if (answer.get().proven()) {
            return Optional.empty();
        }
        if (answer.get().successorRemoved()) {
            return Optional.of(REMOVED).filter(reason -> !wholeState);
        }
        throw new RejoinException(
                Reason.REFUSED,
                "shard " + shard + " may be the last copy of its entries up to " + fork
                        + ", because no successor shows that it has them ("
                        + answer.get().objection()
                        + "); nothing was changed. If the successor is down, start it and repeat this. If it is lost or has lost"
                        + " data, run 'quorate standby promote " + shard + "' to continue here. To rejoin regardless,"
                        + " and keep a copy of the whole shard, add --set-aside");
    }

    /** Returns nothing if the shard's leader runs release 0.4 or earlier. */
    private Optional<LogOps.Held> ask(Lsn last) {
        ClusterCalls calls = NodeModules.calls(admin);
        long deadline =
                System.nanoTime() + Math.min(MAX_WAIT.toNanos(), calls.timeout().toNanos() / 2);
        try {
            return Optional.of(Attempts.settled(
                    deadline,
                    "the successor of shard " + shard,
                    () -> calls.onLeader(LogOps.HELD, new LogOps.UpTo(shard, last)),
                    answer -> answer.proven() || answer.successorRemoved()));
        } catch (AdminException e) {
            if (e.kind() != AdminError.UNKNOWN_OPERATION) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Has the shard's leader set a copy of its replica aside, and checks that the copy has every entry. */
    SetAsideReplica setAside(String reason) {
        return setAside(admin.typed().leader(shard), reason);
    }

    SetAsideReplica setAside(ReplicaStatus leader, String reason) {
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
}
