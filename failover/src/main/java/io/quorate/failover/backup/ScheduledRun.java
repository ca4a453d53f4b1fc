package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import java.io.IOException;

/** One run of a schedule: a backup, and then expiry. It may be killed at any point, and may overlap with a run of another node. */
final class ScheduledRun {
    private ScheduledRun() {}

    /** Blocks. A failure of the expiry is only a warning of the result. */
    static BackupResult run(ClusterAdmin admin, NodePlaces places, StoredSchedule schedule) throws IOException {
        BackupReport report = new BackupReport(BackupListener.NONE);
        BackupPlace place = places.open(new ScheduleOps.Marker(schedule.id(), schedule.place()), report);
        StoredBackup backup = new BackupCreation(admin, place, report, true).run();
        try {
            // The operator may have removed the schedule meanwhile, or may want to keep more.
            boolean isCurrent = NodeModules.calls(admin)
                    .onMetadata(ScheduleOps.GET, AdminOperation.EMPTY)
                    .schedule()
                    .filter(now -> now.id().equals(schedule.id()))
                    .isPresent();
            if (isCurrent) {
                place.expire(backup.number(), schedule.keep());
            }
        } catch (IOException e) {
            report.warn("old backups were not deleted: " + BackupException.describe(e));
        } catch (AdminException e) {
            report.warn("old backups were not deleted: " + e.getMessage());
        }
        return report.result(backup, backup.manifest().shards());
    }
}
