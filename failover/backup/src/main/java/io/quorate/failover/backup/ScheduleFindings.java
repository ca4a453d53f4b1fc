package io.quorate.failover.backup;

import io.quorate.failover.backup.ScheduleLedger.PlaceReport;
import io.quorate.statemachine.cluster.status.CopyEvidence;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Says what is wrong with a cluster's backups. Pure. */
final class ScheduleFindings {
    private static final int MAX_NAMED = 10;

    private ScheduleFindings() {}

    /** @param hanging why the place seems to hang now */
    static List<ClusterFinding> of(ScheduleState state, Optional<String> hanging, long nowMillis) {
        List<ClusterFinding> found = new ArrayList<>();
        state.lapsed().ifPresent(wanted -> found.add(unscheduled(wanted)));
        state.schedule().ifPresent(schedule -> {
            String place = schedule.place();
            PlaceReport report = state.ledger().place();
            hanging.or(report::unusable)
                    .or(report::unwritable)
                    .ifPresent(why ->
                            found.add(finding(Code.BACKUP_FAILING, "the schedule cannot use " + place + ": " + why)));
            if (!report.damaged().isEmpty()) {
                found.add(damaged(place, report));
            }
            overdue(schedule, nowMillis).ifPresent(found::add);
            if (found.isEmpty() && schedule.verdict(nowMillis) == CopyEvidence.Verdict.INCOMPLETE) {
                found.add(finding(Code.BACKUP_PENDING, lackOfBackup(schedule.status(nowMillis)))
                        .with("{place}", place));
            }
            if (!report.lastCopies().isEmpty()) {
                found.add(finding(
                        Code.BACKUP_RETAINED,
                        named(report.lastCopies()) + " in " + place + " may hold writes to " + some(report.lastCopyOf())
                                + " that the cluster no longer has, and will not expire"));
            }
            report.undeleted()
                    .ifPresent(why ->
                            found.add(finding(Code.BACKUP_RETAINED, "expired backups stay in " + place + ": " + why)));
        });
        return found;
    }

    static Optional<ClusterFinding> overdue(StoredSchedule schedule, long nowMillis) {
        ScheduleStatus status = schedule.status(nowMillis);
        return Optional.of(status)
                .filter(ScheduleStatus::overdue)
                .map(late -> finding(Code.BACKUP_OVERDUE, lackOfBackup(late)));
    }

    private static String lackOfBackup(ScheduleStatus status) {
        String since = status.lastComplete()
                .map(time -> "since " + time.truncatedTo(ChronoUnit.SECONDS))
                .orElse("yet");
        return "the schedule has made no complete backup to "
                + status.schedule().place() + " " + since
                + (status.problems().isEmpty() ? "" : ": " + status.problems().get(0));
    }

    /** The intact shards of a damaged backup can be restored, so the deletion of a last copy is not advised. */
    private static ClusterFinding damaged(String place, PlaceReport report) {
        List<Integer> replaced = report.damaged().stream()
                .filter(number -> !report.lastCopies().contains(number))
                .toList();
        String message = named(report.damaged()) + " in " + place + " cannot be restored as a whole: "
                + report.damage().orElse("")
                + (replaced.equals(report.damaged())
                        ? ""
                        : "; the rest may be the last copy of writes to " + some(report.lastCopyOf()));
        ClusterFinding damaged = finding(Code.BACKUP_DAMAGED, message);
        return replaced.isEmpty()
                ? damaged.withActions(damaged.actions().stream()
                        .filter(action -> !action.givesUpData())
                        .toList())
                : damaged.with("{place}", place)
                        .with(
                                "{numbers}",
                                replaced.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }

    private static ClusterFinding unscheduled(ScheduleOps.Wanted wanted) {
        return finding(
                Code.BACKUP_UNSCHEDULED,
                "this cluster has no backup schedule, but its shards were restored or promoted from one that had a schedule to "
                        + wanted.marker().place());
    }

    private static ClusterFinding finding(Code code, String message) {
        return new ClusterFinding(code, "", "", message);
    }

    private static String named(List<Integer> numbers) {
        return (numbers.size() == 1 ? "backup " : "backups ") + some(numbers);
    }

    private static String some(List<?> items) {
        return items.stream().limit(MAX_NAMED).map(String::valueOf).collect(Collectors.joining(", "))
                + (items.size() > MAX_NAMED ? " and " + (items.size() - MAX_NAMED) + " more" : "");
    }
}
