package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.ClusterAdmin;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What a cluster or a node knows of the schedule beyond its stable {@link ScheduleStatus}. */
public final class ScheduleDetails {
    /** @param backups the latest of the scheduled ones, the oldest first */
    public record Overview(ScheduleStatus status, List<KeptBackup> backups) {}

    private ScheduleDetails() {}

    /** Asks the metadata leader. Returns nothing if the cluster has no schedule. */
    public static Optional<Overview> of(ClusterAdmin admin) {
        ScheduleOps.Current current = BackupScheduleAdmin.of(admin).current();
        return current.status().map(status -> new Overview(status, current.backups()));
    }

    /** Tells one listener the backups whenever they change. There are none unless this node runs the schedule. */
    public static void onBackups(BackupScheduler scheduler, Consumer<List<KeptBackup>> listener) {
        scheduler.module().onBackups(listener);
    }

    /** Returns whether this node reports a finding about backups, without blocking. */
    public static boolean reports(BackupScheduler scheduler, ClusterFinding.Code code) {
        return scheduler.module().findings().stream().anyMatch(finding -> finding.code() == code);
    }
}
