package io.quorate.statemachine.cluster.status;

import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.ReplicaProblem;
import java.util.Optional;

/**
 * What a replica can do for its shard, by its own report. Status, readiness, quorum checks and the choice of a leader all use this rule.
 *
 * @param connected whether it knows a leader, or its shard needs none
 * @param lagEntries how many committed entries it has not applied
 */
public record ReplicaFitness(Optional<ReplicaProblem> problem, boolean connected, long lagEntries) {
    /** Judges a replica by the commits that it knows of. */
    public static ReplicaFitness of(ReplicaStatus replica) {
        return of(replica, replica.committedIndex());
    }

    /** Judges a replica by the highest index that anyone knows to be committed. */
    public static ReplicaFitness of(ReplicaStatus replica, long committedIndex) {
        return new ReplicaFitness(
                replica.classifiedProblem(),
                replica.leader().isPresent() || replica.isMultiMaster(),
                committedIndex - replica.appliedIndex());
    }

    /** Returns whether no problem keeps it from serving. */
    public boolean serves() {
        return problem.map(its -> its.kind().serves()).orElse(true);
    }

    /** Returns whether no problem keeps it from taking part in commits. */
    public boolean logs() {
        return problem.map(its -> its.kind().logs()).orElse(true);
    }

    public boolean isBehind() {
        return lagEntries > LogStatus.MAX_LAG_ENTRIES;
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
