package io.quorate.failover.operations.rejoin;

import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Optional;

/** Runs the real {@link RemovalGate} of one rejoin over a model shard. */
public abstract class ModelGate implements RemovalGate.Shard {
    /** Keeps a copy of the whole shard. */
    protected abstract void keepCopy();

    @Override
    public final SetAsideReplica setAside(ReplicaStatus leader, String reason) {
        keepCopy();
        SetAsideReplica.Source source =
                new SetAsideReplica.Source(leader.shard().value(), 1, "raft", "kv");
        return new SetAsideReplica("copy-00000000", "n1", source, leader.appliedLsn(), reason, "");
    }

    /**
     * Passes the gate as the caller, the runner and the metadata leader do.
     *
     * @param save writes the entries after the fork to a file
     * @return whether the shard may be removed
     */
    public final boolean pass(Lsn fork, boolean keep, Runnable save) {
        ReplicaStatus first = leader();
        FencedLog confirmed = FencedLog.of(first);
        RemovalGate gate = new RemovalGate(this, first.shard());
        try {
            Optional<String> reasonToKeep = keep ? Optional.of("the operator asked") : gate.reasonToKeep(false, fork);
            save.run();
            RejoinPlan plan = new RejoinPlan(
                    first.descriptor().orElseThrow(),
                    1,
                    List.of(),
                    new RejoinReport(Optional.of("file"), fork.value(), true, false, 0, Optional.empty()),
                    List.of(),
                    reasonToKeep.map(reason -> setAside(first, reason).id()));
            gate.close(gate.pass(plan, confirmed), confirmed);
            return true;
        } catch (RejoinException | AdminException refused) {
            return false;
        }
    }
}
