package io.quorate.server.metrics;

import com.codahale.metrics.MetricRegistry;
import io.quorate.failover.backup.BackupScheduler;
import io.quorate.failover.backup.ScheduleStatus;

/** The state of the backup schedule. Only the metadata leader runs it, so the other nodes report zero. */
public final class BackupMetrics {
    private BackupMetrics() {}

    public static void register(MetricRegistry registry, BackupScheduler scheduler) {
        registry.registerGauge(
                "quorate_backup_age_seconds",
                () -> scheduler.status().map(status -> status.age().toSeconds()).orElse(0L));
        registry.registerGauge(
                "quorate_backup_overdue",
                () -> scheduler.status().filter(ScheduleStatus::overdue).isPresent());
    }
}
