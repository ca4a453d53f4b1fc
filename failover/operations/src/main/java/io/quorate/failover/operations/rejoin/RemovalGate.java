package io.quorate.failover.operations.rejoin;

import io.quorate.failover.operations.rejoin.RejoinException.Reason;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.util.Optional;

/**
 * Lets a former primary be removed only if a successor proves that it holds what was not saved, or if the whole shard is set aside. A
 * proof says nothing about a later moment, so each step that leads to the removal asks again. Blocking.
 */
record RemovalGate(Shard former, ShardId shard) {
    static final String REMOVED = "it rejoined a successor that had been removed";

    /** The calls to the former primary's leader. */
    interface Shard {
        ReplicaStatus leader();

        /** Has it ask its successor for the entries up to one. */
        LogOps.Held askSuccessor(Lsn last);

        /** Has it set a copy of its replica aside, and checks that the copy has every entry. */
        SetAsideReplica setAside(ReplicaStatus leader, String reason);

        /** Has its log refuse every later promotion. */
        void banPromotion();
    }

    /**
     * Returns a plan with which the shard may be removed now. That may take a copy of it.
     *
     * @param confirmed the log that was saved
     * @throws RejoinException if the shard must stay
     */
    RejoinPlan pass(RejoinPlan plan, FencedLog confirmed) {
        confirmed.requireUnchanged(former.leader(), plan.saved().place());
        RejoinPlan covered = cover(plan);
        // The successor may have taken seconds to answer, which is time enough for a promotion here.
        confirmed.requireUnchanged(former.leader(), plan.saved().place());
        return covered;
    }

    /** As {@link #pass}, just before the removal. From then on, no promotion can give the shard a write that was not saved. */
    RejoinPlan close(RejoinPlan plan, FencedLog confirmed) {
        RejoinPlan covered = pass(plan, confirmed);
        former.banPromotion();
        confirmed.requireUnchanged(former.leader(), plan.saved().place());
        return covered;
    }

    private RejoinPlan cover(RejoinPlan plan) {
        RejoinReport saved = plan.saved();
        if (saved.setAside().isPresent() || plan.keptCopy().isPresent()) {
            return plan;
        }
        return reasonToKeep(saved.wholeState(), new Lsn(saved.fork()))
                .map(reason ->
                        plan.keeping(former.setAside(former.leader(), reason).id()))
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
        LogOps.Held answer = former.askSuccessor(wholeState ? Lsn.ZERO : fork);
        if (answer.proven()) {
            return Optional.empty();
        }
        if (answer.successorRemoved()) {
            return Optional.of(REMOVED).filter(reason -> !wholeState);
        }
        throw new RejoinException(
                Reason.REFUSED,
                "shard " + shard + " may be the last copy of its entries"
                        + (fork.equals(Lsn.ZERO) ? "" : " up to " + fork)
                        + ", because no successor shows that it has them ("
                        + answer.objection()
                        + "); nothing was changed. If the successor is down, start it and repeat this. If it is lost or has lost"
                        + " data, run 'quorate standby promote " + shard + "' to continue here. To rejoin regardless,"
                        + " and keep a copy of the whole shard, add --set-aside");
    }
}
