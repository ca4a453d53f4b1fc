package io.quorate.statemachine.cluster.status;

import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.ReplicaProblem;
import java.util.Optional;

/**
 * What a replica can do for its shard, by its own report. Status, readiness, quorum checks and the choice of a leader all use this rule.
 *
 * @param connected whether it knows a leader, or its shard needs none
 * @param lagEntries how many committed entries it has not applied
 * @param isBehind whether it lags too far, or has yet to catch up after its start or a checkpoint transfer
 */
public record ReplicaFitness(Optional<ReplicaProblem> problem, boolean connected, long lagEntries, boolean isBehind) {
    /** Judges a replica by the commits that it knows of. */
    public static ReplicaFitness of(ReplicaStatus replica) {
        return of(replica, replica.committedIndex());
    }

    /** Judges a replica by the highest index that anyone knows to be committed. */
    public static ReplicaFitness of(ReplicaStatus replica, long committedIndex) {
        return new ReplicaFitness(
                replica.classifiedProblem(),
                replica.leader().isPresent() || replica.isMultiMaster(),
                committedIndex - replica.appliedIndex(),
                !hasCaughtUp(replica.appliedIndex(), committedIndex, replica.neededIndex()));
    }

    /** Judges this node's replica of a Raft or Paxos shard. */
    public static ReplicaFitness of(LogStatus status) {
        return new ReplicaFitness(
                status.problem(),
                status.leader().isPresent(),
                status.committedIndex() - status.appliedIndex(),
                !hasCaughtUp(status.appliedIndex(), status.committedIndex(), status.neededIndex()));
    }

    /** Returns whether a replica lacks entries and fetches a checkpoint for them. A transfer may outlast its need. */
    public static boolean awaitsCheckpoint(ReplicaStatus replica) {
        return (replica.transfer().isPresent() || replica.receivedBytes() > 0)
                && !replica.leads()
                && replica.appliedIndex() < replica.committedIndex();
    }

    private static boolean hasCaughtUp(long appliedIndex, long committedIndex, long neededIndex) {
        long least = Math.max(neededIndex > 0 ? neededIndex : -1, committedIndex - LogStatus.MAX_LAG_ENTRIES);
        return appliedIndex >= least;
    }

    /** Returns whether no problem keeps it from serving. */
    public boolean serves() {
        return problem.map(its -> its.kind().serves()).orElse(true);
    }

    /** Returns whether no problem keeps it from taking part in commits. */
    public boolean logs() {
        return problem.map(its -> its.kind().logs()).orElse(true);
    }

    /** Says how far a replica that is behind has to go. */
    public String describeLag() {
        if (lagEntries <= 0) {
            return "still applying its log";
        }
        return lagEntries + (lagEntries == 1 ? " entry behind" : " entries behind");
    }

    /** Returns whether a majority may rely on it now. */
    public boolean counts() {
        return logs() && connected && !isBehind();
    }

    /** Returns how well it would lead. */
    public LeaderChoice.Grade grade() {
        if (!counts()) {
            return LeaderChoice.Grade.UNFIT;
        }
        return serves() ? LeaderChoice.Grade.FIT : LeaderChoice.Grade.LAST_RESORT;
    }
}
