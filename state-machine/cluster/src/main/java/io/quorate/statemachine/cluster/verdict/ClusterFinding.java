package io.quorate.statemachine.cluster.verdict;

import io.quorate.statemachine.cluster.protocol.AdminJson.IfSet;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.status.ReportedFinding;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Something that is wrong with a cluster.
 *
 * @param node its name, or its address if nothing names it; empty if the finding is not about one node, and likewise {@code shard}
 * @param actions the next steps, to be tried in order until the finding is gone
 */
public record ClusterFinding(Code code, String node, String shard, String message, List<NextAction> actions) {
    public ClusterFinding {
        actions = List.copyOf(actions);
    }

    /** Creates a finding with the usual next steps for its code. */
    public ClusterFinding(Code code, String node, String shard, String message) {
        this(code, node, shard, message, DefaultActions.of(code, node, shard));
    }

    /** The worst first. */
    public enum Severity {
        /** The cluster is down. */
        CRITICAL,
        /** The cluster is degraded. */
        WARNING,
        /** The health monitor's opinion, which lags behind events, a reader's problem, or a hint. It does not affect the exit code of {@code status}. */
        NOTICE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The kinds, the worst first. Their names are stable, and docs/MONITORING.md explains them. */
    public enum Code {
        NO_CLUSTER(Severity.CRITICAL, "Run 'quorate init', unless the message names a cluster that exists."),
        METADATA_UNAVAILABLE(Severity.CRITICAL, "Check the addresses, and start a majority of the voters of meta."),
        SHARD_DOWN(
                Severity.CRITICAL, "Start or repair its nodes; if a majority is lost, see 'quorate recover --help'."),
        PRIMARY_FENCED(Severity.CRITICAL, "Run 'quorate standby arbiter status'."),
        POSSIBLE_LOSS(Severity.WARNING, "Restore what is missing, then run 'quorate losses acknowledge'."),
        STRIPES_LOST(Severity.WARNING, "Bring back a disk with its chunks, or delete the file."),
        NODE_DOWN(Severity.WARNING, "Start the node, or replace it with 'quorate nodes replace'."),
        NODE_NOT_SERVING(Severity.WARNING, "Restart the node on its own data directory, or replace it."),
        NODE_MOVED(Severity.WARNING, "If it lasts, list the new address in 'seeds', and upgrade older nodes."),
        ACCESS_FILE_REJECTED(Severity.WARNING, "Correct the file; the node's log names each mistake."),
        LOG_STALLED(Severity.WARNING, "Repair what reads the node's log, or the disk of its log file."),
        AUDIT_RECORDS_LOST(Severity.WARNING, "Repair the node's log, note the gap, and restart the node."),
        TWO_SIDES(Severity.WARNING, "Let the nodes reach each other, or stop the outdated one."),
        STALE_STATE(Severity.WARNING, "If it lasts, follow the message, and keep the node's data directory."),
        REPLICA_DAMAGED(Severity.WARNING, "Run 'quorate repair', and check the node's disk."),
        REPLICA_DIVERGED(Severity.WARNING, "Run 'quorate verify', then rebuild the replica that differs."),
        REPLICA_SET_ASIDE(
                Severity.WARNING, "Save its writes with 'quorate salvage read', and write again what the shard lacks."),
        REPLICA_MISSING(Severity.WARNING, "If it lasts, remove the member and add it again."),
        REPLICA_UNOPENED(Severity.WARNING, "Remove the cause on that node."),
        REPLICA_PROBLEM(Severity.WARNING, "Read the node's log, and check its disk and network."),
        REPLICA_BEHIND(Severity.WARNING, "Let it catch up before you stop another node."),
        VOTERS_MISSING(Severity.WARNING, "If it lasts, run 'quorate repair'."),
        STRIPES_DEGRADED(Severity.WARNING, "Start the nodes, run 'quorate repair', or add a node."),
        CHECKPOINT_FAILING(Severity.WARNING, "Remove the cause, then run 'quorate snapshot take'."),
        IDEMPOTENCY_KEYS_FULL(Severity.WARNING, "Send fewer keys; below feature level 10, run 'shards upgrade'."),
        MERGE_FAILING(Severity.WARNING, "Repair the function, or resolve the keys of 'quorate conflicts list'."),
        STORE_STALLED(Severity.WARNING, "Raise 'backgroundThreads', write less, or use a faster disk."),
        THREAD_BLOCKED(Severity.WARNING, "Repair the code or the device that the message names, or restart the node."),
        LOG_RETAINED(Severity.WARNING, "Bring back or remove the reader or voter that the message names."),
        STANDBY_STOPPED(Severity.WARNING, "Run 'quorate standby list'."),
        ARCHIVE_STOPPED(Severity.WARNING, "Repair the archive's storage or slot, or start it again at the primary."),
        BACKUP_FAILING(Severity.WARNING, "Repair the place, or run 'quorate backup schedule' with another one."),
        BACKUP_DAMAGED(Severity.WARNING, "Check the storage, then remove the backups with 'quorate backup delete'."),
        BACKUP_UNSCHEDULED(Severity.WARNING, "Run 'quorate backup schedule' with a new place, or with --remove."),
        BACKUP_OVERDUE(Severity.WARNING, "Run 'quorate backup schedule', and remove the cause that it shows."),
        ARBITER_PROBLEM(Severity.WARNING, "Run 'quorate standby arbiter status'."),
        TIMELINES_LOW(Severity.WARNING, "Copy the shard's data to a new shard."),
        RESTORE_FENCED(Severity.WARNING, "Remove it if the other side serves; otherwise promote it."),
        INIT_UNFINISHED(Severity.WARNING, "If it lasts, repeat 'quorate init'."),
        HANDOVER_UNFINISHED(Severity.WARNING, "Repeat the command, or add --abort."),
        REJOIN_UNFINISHED(Severity.WARNING, "Repeat 'quorate standby rejoin'."),
        OPERATION_RUNNING(Severity.WARNING, "If it lasts, run 'quorate operations list'."),
        SHARD_CREATING(Severity.WARNING, "If it lasts, start its nodes or remove the shard."),
        SHARD_AT_RISK(Severity.WARNING, "Repair its other replicas before you stop another node."),
        NO_ROOM_FOR_COPY(Severity.NOTICE, "Free space or enlarge the disk, or move the replica to another node."),
        BACKUP_RETAINED(Severity.NOTICE, "Restore what you need, then run 'quorate backup delete'."),
        IDEMPOTENCY_KEYS_EVICTED(Severity.NOTICE, "Retry sooner than that, send fewer keys, or split the shard."),
        TIME_AHEAD(Severity.NOTICE, "Correct the nodes' clocks. The shard's time never goes back."),
        STANDBY_IDLE(Severity.NOTICE, "Attach it to the new primary, or promote or remove it."),
        DETACHMENT_UNCONFIRMED(Severity.NOTICE, "Let the two clusters reach each other, or keep the standby off."),
        SLOT_INVALIDATED(Severity.NOTICE, "Drop the slot, and start its reader from a copy of the state."),
        COMPARISON_SUSPENDED(Severity.NOTICE, "Give the state a read view, or run 'quorate verify' at a quiet time."),
        OBSERVER_UNLISTED(
                Severity.NOTICE, "If it lasts, run 'quorate peers remove', or 'quorate peers add' to keep it."),
        NODE_SUSPECT(Severity.NOTICE, "If it lasts, check the node's disk and network."),
        REPLICA_SUSPECT(Severity.NOTICE, "If it lasts, read the node's log.");

        public final Severity severity;
        public final String nextStep;

        Code(Severity severity, String nextStep) {
            this.severity = severity;
            this.nextStep = nextStep;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The JSON form, for both the command and HTTP. */
    public record Json(
            String code,
            String severity,
            @IfSet String node,
            @IfSet String shard,
            String message,
            String nextStep,
            List<NextAction> actions) {}

    public Json toJson() {
        return new Json(code.toString(), code.severity.toString(), node, shard, message, code.nextStep, actions);
    }

    public ReportedFinding toReport() {
        return new ReportedFinding(code.toString(), node, shard, message, actions);
    }

    /** Reads a node's report. A code that only a later release knows still degrades the cluster. */
    static ClusterFinding from(ReportedFinding report) {
        Code code = Stream.of(Code.values())
                .filter(known -> known.toString().equals(report.code()))
                .findFirst()
                .orElse(Code.REPLICA_PROBLEM);
        return new ClusterFinding(code, report.node(), report.shard(), report.message(), report.actions());
    }
}
