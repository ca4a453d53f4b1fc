package io.quorate.statemachine.cluster.verdict;

import io.quorate.statemachine.cluster.status.ReportedFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Severity;
import java.util.Optional;
import java.util.Set;

/**
 * Reports findings to the commands and nodes of release 0.5 and earlier. They ignore a finding's severity, and take a code that they do not
 * know for a warning about a replica, so their HTTP API fails on one that names no shard. Pure.
 */
public final class EarlierCallers {
    /** The codes of release 0.5. This list never grows. */
    private static final Set<String> KNOWN = Set.of("""
            no_cluster metadata_unavailable shard_down primary_fenced possible_loss stripes_lost node_down node_not_serving node_moved
            access_file_rejected two_sides stale_state replica_damaged replica_diverged replica_set_aside replica_missing
            replica_unopened replica_problem replica_behind voters_missing stripes_degraded checkpoint_failing idempotency_keys_full
            merge_failing log_retained standby_stopped archive_stopped backup_failing backup_damaged backup_unscheduled backup_overdue
            arbiter_problem timelines_low restore_fenced init_unfinished handover_unfinished rejoin_unfinished operation_running
            shard_creating shard_at_risk backup_retained idempotency_keys_evicted time_ahead standby_idle detachment_unconfirmed
            slot_invalidated comparison_suspended observer_unlisted node_suspect replica_suspect""".split("\\s+"));

    private EarlierCallers() {}

    /** Leaves out a newer notice. Any other newer finding becomes {@code stale_state}, for which they advise following the message. */
    public static Optional<ReportedFinding> report(ClusterFinding finding) {
        if (KNOWN.contains(finding.name())) {
            return Optional.of(finding.toReport());
        }
        if (finding.severity() == Severity.NOTICE) {
            return Optional.empty();
        }
        String message = finding.message() + " (" + finding.name() + "). " + Advice.summary(finding);
        return Optional.of(
                new ClusterFinding(Code.STALE_STATE, finding.node(), finding.shard(), message, finding.actions())
                        .toReport());
    }
}
