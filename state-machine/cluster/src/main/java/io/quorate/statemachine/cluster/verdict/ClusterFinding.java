package io.quorate.statemachine.cluster.verdict;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.status.ReportedFinding;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Something that is wrong with a cluster.
 *
 * @param node its name, or its address if nothing names it; empty if the finding is not about one node, and likewise {@code shard}
 * @param actions the next steps, to be tried in order until the finding is gone. People read them too, so the message needs
 *     no advice, and must not contradict them
 * @param name that of the code, or for {@link Code#UNKNOWN} the one that the node has sent
 */
public record ClusterFinding(
        Code code,
        String node,
        String shard,
        String message,
        List<NextAction> actions,
        String name,
        Severity severity) {
    public ClusterFinding {
        actions = List.copyOf(actions);
    }

    /** Creates a finding whose case needs other steps than the usual ones. */
    public ClusterFinding(Code code, String node, String shard, String message, List<NextAction> actions) {
        this(code, node, shard, message, actions, code.toString(), code.severity);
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

    /** The kinds, the worst first. Their names are stable. {@link DefaultActions} has their usual steps, and docs/MONITORING.md explains them. */
    public enum Code {
        NO_CLUSTER(Severity.CRITICAL),
        SHARDS_RECOVERING(Severity.CRITICAL),
        METADATA_UNAVAILABLE(Severity.CRITICAL),
        SHARD_DOWN(Severity.CRITICAL),
        PRIMARY_FENCED(Severity.CRITICAL),
        POSSIBLE_LOSS(Severity.WARNING),
        STRIPES_LOST(Severity.WARNING),
        DISK_FULL(Severity.WARNING),
        NODE_DOWN(Severity.WARNING),
        NODE_STARTING(Severity.WARNING),
        NODE_NOT_SERVING(Severity.WARNING),
        NODE_MOVED(Severity.WARNING),
        ACCESS_FILE_REJECTED(Severity.WARNING),
        LOG_STALLED(Severity.WARNING),
        AUDIT_RECORDS_LOST(Severity.WARNING),
        TWO_SIDES(Severity.WARNING),
        STALE_STATE(Severity.WARNING),
        REPLICA_DAMAGED(Severity.WARNING),
        REPLICA_DIVERGED(Severity.WARNING),
        OUTCOME_DIFFERS(Severity.WARNING),
        OUTCOMES_UNRECORDED(Severity.WARNING),
        REPLICA_SET_ASIDE(Severity.WARNING),
        REPLICA_MISSING(Severity.WARNING),
        REPLICA_UNOPENED(Severity.WARNING),
        REPLICA_PROBLEM(Severity.WARNING),
        REPLICA_BEHIND(Severity.WARNING),
        VOTERS_MISSING(Severity.WARNING),
        STRIPES_DEGRADED(Severity.WARNING),
        CHECKPOINT_FAILING(Severity.WARNING),
        IDEMPOTENCY_KEYS_FULL(Severity.WARNING),
        SESSIONS_FULL(Severity.WARNING),
        CONNECTIONS_FULL(Severity.WARNING),
        MERGE_FAILING(Severity.WARNING),
        STORE_STALLED(Severity.WARNING),
        THREAD_BLOCKED(Severity.WARNING),
        LOG_RETAINED(Severity.WARNING),
        STANDBY_STOPPED(Severity.WARNING),
        ARCHIVE_STOPPED(Severity.WARNING),
        BACKUP_FAILING(Severity.WARNING),
        BACKUP_DAMAGED(Severity.WARNING),
        BACKUP_UNSCHEDULED(Severity.WARNING),
        BACKUP_OVERDUE(Severity.WARNING),
        BACKUP_PENDING(Severity.WARNING),
        ARBITER_PROBLEM(Severity.WARNING),
        TIMELINES_LOW(Severity.WARNING),
        RESTORE_FENCED(Severity.WARNING),
        RESTORE_UNFINISHED(Severity.WARNING),
        RESTORE_ABORTED(Severity.WARNING),
        INIT_UNFINISHED(Severity.WARNING),
        HANDOVER_UNFINISHED(Severity.WARNING),
        REJOIN_UNFINISHED(Severity.WARNING),
        OPERATION_RUNNING(Severity.WARNING),
        MIGRATION_WAITING(Severity.WARNING),
        MIGRATION_STOPPED(Severity.WARNING),
        KEYS_UNCLAIMED(Severity.WARNING),
        INDEX_UNREADY(Severity.WARNING),
        MESSAGES_PENDING(Severity.WARNING),
        MESSAGES_REFUSED(Severity.WARNING),
        EVENTS_SET_ASIDE(Severity.WARNING),
        OUTBOX_FILLING(Severity.WARNING),
        ROW_INCOMPATIBLE(Severity.WARNING),
        HANDLER_FAILING(Severity.WARNING),
        SHARD_CREATING(Severity.WARNING),
        SHARD_AT_RISK(Severity.WARNING),
        METADATA_VOTERS_FEW(Severity.NOTICE),
        NO_ROOM_FOR_COPY(Severity.NOTICE),
        MIGRATION_RUNNING(Severity.NOTICE),
        EVENTS_PENDING(Severity.NOTICE),
        BACKUP_RETAINED(Severity.NOTICE),
        RESTORE_INCOMPLETE(Severity.NOTICE),
        IDEMPOTENCY_KEYS_EVICTED(Severity.NOTICE),
        TIME_AHEAD(Severity.NOTICE),
        STANDBY_IDLE(Severity.NOTICE),
        DETACHMENT_UNCONFIRMED(Severity.NOTICE),
        SLOT_INVALIDATED(Severity.NOTICE),
        SLOT_UNREAD(Severity.NOTICE),
        SLOTS_FULL(Severity.NOTICE),
        COMPARISON_SUSPENDED(Severity.NOTICE),
        OBSERVER_UNLISTED(Severity.NOTICE),
        NODE_OVERLOADED(Severity.NOTICE),
        NODE_SUSPECT(Severity.NOTICE),
        REPLICA_SUSPECT(Severity.NOTICE),
        /** Stands for a code that only a later release knows. The finding has its name and its severity. */
        UNKNOWN(Severity.WARNING);

        public final Severity severity;

        Code(Severity severity) {
            this.severity = severity;
        }

        /** Returns the codes that this build reports. */
        public static List<Code> known() {
            return Stream.of(values()).filter(code -> code != UNKNOWN).toList();
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The JSON form, for both the command and HTTP.
     *
     * @param nextStep the actions as one line for people
     * @param steps the actions one by one, with command lines
     */
    public record Json(
            String code,
            String severity,
            @IfSet String node,
            @IfSet String shard,
            String message,
            String nextStep,
            List<NextAction> actions,
            List<Advice.Step> steps) {}

    /** Returns this finding with a value in place of a placeholder of its actions. */
    public ClusterFinding with(String placeholder, String value) {
        return withActions(
                actions.stream().map(action -> action.with(placeholder, value)).toList());
    }

    public ClusterFinding withActions(List<NextAction> others) {
        return new ClusterFinding(code, node, shard, message, others, name, severity);
    }

    public Json toJson(Advice advice) {
        return new Json(
                name, severity.toString(), node, shard, message, Advice.summary(this), actions, advice.steps(this));
    }

    public ReportedFinding toReport() {
        return new ReportedFinding(name, node, shard, message, actions, severity.toString());
    }

    /** Reads a node's report. Without a severity that this build knows, it takes that of the code. */
    static ClusterFinding from(ReportedFinding report) {
        Code code = named(Code.values(), report.code()).orElse(Code.UNKNOWN);
        Severity severity = named(Severity.values(), report.severity()).orElse(code.severity);
        return new ClusterFinding(
                code, report.node(), report.shard(), report.message(), report.actions(), report.code(), severity);
    }

    private static <T> Optional<T> named(T[] values, String name) {
        return Stream.of(values).filter(value -> value.toString().equals(name)).findFirst();
    }
}
