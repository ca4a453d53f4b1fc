package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Condenses the findings into the first line of {@code status}, whose wording scripts rely on. */
record StatusSummary(Census census, ClusterStatus status) {
    private static final int NAMED = 4;
    private static final Set<Code> WORDED = Set.of(
            Code.ACCESS_FILE_REJECTED,
            Code.ARBITER_PROBLEM,
            Code.ARCHIVE_STOPPED,
            Code.AUDIT_RECORDS_LOST,
            Code.BACKUP_DAMAGED,
            Code.BACKUP_FAILING,
            Code.BACKUP_OVERDUE,
            Code.BACKUP_UNSCHEDULED,
            Code.CHECKPOINT_FAILING,
            Code.HANDOVER_UNFINISHED,
            Code.IDEMPOTENCY_KEYS_FULL,
            Code.INIT_UNFINISHED,
            Code.LOG_RETAINED,
            Code.LOG_STALLED,
            Code.MERGE_FAILING,
            Code.METADATA_UNAVAILABLE,
            Code.NODE_DOWN,
            Code.NODE_MOVED,
            Code.NODE_NOT_SERVING,
            Code.NO_CLUSTER,
            Code.OPERATION_RUNNING,
            Code.POSSIBLE_LOSS,
            Code.PRIMARY_FENCED,
            Code.REJOIN_UNFINISHED,
            Code.REPLICA_BEHIND,
            Code.REPLICA_DAMAGED,
            Code.REPLICA_DIVERGED,
            Code.REPLICA_MISSING,
            Code.REPLICA_PROBLEM,
            Code.REPLICA_SET_ASIDE,
            Code.REPLICA_UNOPENED,
            Code.RESTORE_FENCED,
            Code.SHARDS_RECOVERING,
            Code.NODE_STARTING,
            Code.SHARD_AT_RISK,
            Code.SHARD_CREATING,
            Code.SHARD_DOWN,
            Code.STALE_STATE,
            Code.STANDBY_STOPPED,
            Code.STORE_STALLED,
            Code.STRIPES_DEGRADED,
            Code.STRIPES_LOST,
            Code.THREAD_BLOCKED,
            Code.TWO_SIDES,
            Code.VOTERS_MISSING);

    ExitCode exitCode() {
        return switch (status.state()) {
            case HEALTHY -> ExitCode.OK;
            case DEGRADED -> ExitCode.PARTLY;
            case DOWN -> ExitCode.UNAVAILABLE;
        };
    }

    /** As in JSON. */
    String state() {
        return messages(Code.NO_CLUSTER).isEmpty() ? status.state().name().toLowerCase(Locale.ROOT) : "not-initialised";
    }

    String text() {
        String how = state().replace('-', ' ');
        String counts = ", " + status.nodesUp() + " of "
                + Amount.of(status.nodes().size(), "node", "nodes") + " up, " + status.shardsHealthy() + " of "
                + Amount.of(status.shardsKnown(), "shard", "shards") + " healthy";
        return status.cluster().map(id -> "cluster " + id + ": " + how + counts).orElse(how)
                + (problems().isEmpty() ? "" : ": " + String.join("; ", problems()));
    }

    List<String> problems() {
        List<String> problems = new ArrayList<>(messages(Code.SHARDS_RECOVERING));
        problems.add(some(messages(Code.NODE_STARTING), ""));
        List<String> silent = findings(Code.NODE_DOWN).map(ClusterFinding::node).toList();
        problems.add(some(silent, silent.size() == 1 ? " does not answer" : " do not answer"));
        problems.add(some(messages(Code.POSSIBLE_LOSS, Code.STRIPES_LOST), ""));
        problems.addAll(messages(Code.NODE_NOT_SERVING));
        problems.add(some(
                messages(
                        Code.VOTERS_MISSING,
                        Code.STRIPES_DEGRADED,
                        Code.CHECKPOINT_FAILING,
                        Code.STORE_STALLED,
                        Code.IDEMPOTENCY_KEYS_FULL,
                        Code.MERGE_FAILING),
                ""));
        problems.add(some(messages(Code.THREAD_BLOCKED), ""));
        problems.add(some(messages(Code.ACCESS_FILE_REJECTED, Code.LOG_STALLED, Code.AUDIT_RECORDS_LOST), ""));
        problems.add(some(
                messages(
                        Code.STANDBY_STOPPED,
                        Code.ARCHIVE_STOPPED,
                        Code.BACKUP_FAILING,
                        Code.BACKUP_DAMAGED,
                        Code.BACKUP_UNSCHEDULED,
                        Code.BACKUP_OVERDUE,
                        Code.ARBITER_PROBLEM,
                        Code.RESTORE_FENCED,
                        Code.REJOIN_UNFINISHED,
                        Code.HANDOVER_UNFINISHED,
                        Code.OPERATION_RUNNING),
                ""));
        problems.add(some(messages(Code.LOG_RETAINED), ""));
        SetAsideReplica.finding(census.setAside()).ifPresent(problems::add);
        problems.addAll(messages(Code.STALE_STATE));
        problems.add(
                some(
                        messages(Code.NODE_MOVED),
                        ", and not all nodes know it (if that lasts, list the new addresses in 'seeds', and upgrade older nodes)"));
        findings(Code.SHARD_DOWN, Code.PRIMARY_FENCED, Code.SHARD_CREATING)
                .collect(Collectors.groupingBy(
                        finding -> finding.message().substring(finding.shard().length()),
                        TreeMap::new,
                        Collectors.mapping(ClusterFinding::shard, Collectors.toList())))
                .forEach((reason, shards) -> problems.add(some(shards, reason)));
        problems.add(some(
                messages(Code.REPLICA_DIVERGED, Code.REPLICA_MISSING, Code.REPLICA_PROBLEM, Code.REPLICA_BEHIND), ""));
        problems.addAll(messages(Code.TWO_SIDES));
        problems.add(some(messages(Code.REPLICA_UNOPENED), ""));
        problems.addAll(messages(Code.METADATA_UNAVAILABLE, Code.INIT_UNFINISHED));
        problems.add(some(unworded(), ""));
        if (exitCode() == ExitCode.PARTLY) {
            String atRisk =
                    some(findings(Code.SHARD_AT_RISK).map(ClusterFinding::shard).toList(), "");
            problems.add((findings(Code.RESTORE_UNFINISHED).findAny().isPresent()
                            ? "all other shards serve"
                            : "all shards serve")
                    + (atRisk.isEmpty() ? "" : ", but not if one more voter is lost: " + atRisk));
        }
        problems.removeIf(String::isEmpty);
        return problems;
    }

    /** Returns the messages of the warnings and critical findings that have no place of their own in the line. */
    private List<String> unworded() {
        return status.findings().stream()
                .filter(finding ->
                        finding.severity() != ClusterFinding.Severity.NOTICE && !WORDED.contains(finding.code()))
                .map(ClusterFinding::message)
                .toList();
    }

    List<String> messages(Code... codes) {
        return findings(codes).map(ClusterFinding::message).sorted().toList();
    }

    private Stream<ClusterFinding> findings(Code... codes) {
        return status.findings().stream().filter(finding -> List.of(codes).contains(finding.code()));
    }

    /** Joins the first few items; empty if there are none. */
    private static String some(List<String> items, String suffix) {
        int more = items.size() - NAMED;
        String first = String.join(", ", items.subList(0, Math.min(NAMED, items.size())));
        return items.isEmpty() ? "" : first + (more > 0 ? " and " + more + " more" : "") + suffix;
    }
}
