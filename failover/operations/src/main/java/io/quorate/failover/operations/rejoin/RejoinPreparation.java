package io.quorate.failover.operations.rejoin;

import io.quorate.failover.procedure.OperationClient;
import io.quorate.failover.procedure.Submission;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.util.Optional;

/** The caller's part of a rejoin: it confirms and saves, and leaves the shard as it is. Blocking. */
public final class RejoinPreparation {
    private RejoinPreparation() {}

    /** @throws RejoinException unless the shard is a former primary that needs a rejoin */
    public static RejoinPreview preview(ClusterAdmin admin, ShardId shard) {
        return formerPrimary(new RejoinCalls(admin, shard), true, false).preview();
    }

    /**
     * Returns what to submit, or to give to {@link StandbyRejoin}. It neither asks nor saves if a rejoin is running or unfinished.
     *
     * @param unattended whether to fail first if the cluster cannot run the rejoin
     */
    public static RejoinRequest prepare(
            ClusterAdmin admin, RejoinOptions options, boolean unattended, RejoinListener listener) {
        return prepare(admin, options, unattended, false, listener);
    }

    /**
     * The same with a choice for a successor that cannot prove what it holds.
     *
     * @param keep whether to set the whole shard aside besides the file, so that no successor need answer
     */
    public static RejoinRequest prepare(
            ClusterAdmin admin, RejoinOptions options, boolean unattended, boolean keep, RejoinListener listener) {
        ShardId shard = options.shard();
        RejoinRequest following = new RejoinRequest(shard, Optional.empty(), Optional.empty());
        if (isRunning(admin, following, unattended)) {
            return following;
        }
        RejoinCalls cluster = new RejoinCalls(admin, shard);
        Optional<RejoinPlan> unfinished = cluster.storedPlan();
        if (unfinished.isPresent()) {
            if (cluster.record()
                    .filter(record -> record.state() == ShardInfo.State.ACTIVE
                            && !cluster.isStandbyOf(unfinished.get(), record.descriptor()))
                    .isEmpty()) {
                return new RejoinRequest(shard, unfinished, Optional.empty());
            }
            listener.note(cluster.forget(unfinished.get()));
        }
        return formerPrimary(cluster, options.dropFiles(), keep)
                .save(
                        options,
                        keep,
                        listener,
                        () -> cluster.record().map(ShardRecord::declared).orElse(DeclaredVoters.NONE));
    }

    /** It also fails if another operation has the shard, so that nothing is saved in vain. */
    private static boolean isRunning(ClusterAdmin admin, RejoinRequest following, boolean unattended) {
        try {
            new OperationClient(admin)
                    .join(Submission.of(
                            RejoinOptions.KIND,
                            following,
                            false,
                            NodeModules.calls(admin).timeout(),
                            false));
            return true;
        } catch (AdminException e) {
            if (e.kind() == AdminError.NEEDS_CALLER || OperationClient.isLeftToCaller(e) && !unattended) {
                return false;
            }
            throw e;
        }
    }

    private static FormerPrimary formerPrimary(RejoinCalls cluster, boolean dropFiles, boolean keep) {
        FormerPrimary former = new FormerPrimary(cluster.admin(), cluster.shard(), dropFiles, keep);
        if (cluster.record().filter(ShardRecord::split).isPresent()) {
            throw new RejoinException(
                    RejoinException.Reason.REFUSED,
                    "shard " + cluster.shard() + " was split, so no standby can take its name");
        }
        return former;
    }
}
