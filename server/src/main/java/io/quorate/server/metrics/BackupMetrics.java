package io.quorate.server.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.quorate.failover.backup.BackupScheduler;
import io.quorate.failover.backup.KeptBackup;
import io.quorate.failover.backup.ScheduleDetails;
import io.quorate.failover.backup.ScheduleStatus;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.store.metrics.MetricName;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The state of the backup schedule. Only the metadata leader runs it, so the other nodes report zero. */
public final class BackupMetrics {
    private BackupMetrics() {}

    public static void register(MetricRegistry registry, BackupScheduler scheduler) {
        registry.<Gauge<?>>register(
                "quorate_backup_age_seconds",
                () -> scheduler.status().map(status -> status.age().toSeconds()).orElse(0L));
        registry.<Gauge<?>>register(
                "quorate_backup_overdue",
                () -> scheduler.status().filter(ScheduleStatus::overdue).isPresent());
        registry.<Gauge<?>>register(
                "quorate_backup_failing", () -> ScheduleDetails.reports(scheduler, ClusterFinding.Code.BACKUP_FAILING));
        registry.<Gauge<?>>register(
                "quorate_backup_damaged", () -> ScheduleDetails.reports(scheduler, ClusterFinding.Code.BACKUP_DAMAGED));
        registry.<Gauge<?>>register(
                "quorate_backup_unscheduled",
                () -> ScheduleDetails.reports(scheduler, ClusterFinding.Code.BACKUP_UNSCHEDULED));
        Map<String, Instant> times = new ConcurrentHashMap<>();
        ScheduleDetails.onBackups(scheduler, backups -> show(registry, times, backups));
    }

    /** @param times the moment from which each registered gauge counts */
    private static void show(MetricRegistry registry, Map<String, Instant> times, List<KeptBackup> backups) {
        Map<String, Instant> wanted = new HashMap<>();
        for (KeptBackup backup : backups) {
            wanted.put(name("quorate_backup_kept_age_seconds", backup), backup.started());
            backup.verified().ifPresent(time -> wanted.put(name("quorate_backup_verified_age_seconds", backup), time));
        }
        for (String name : List.copyOf(times.keySet())) {
            if (!wanted.containsKey(name)) {
                registry.remove(name);
                times.remove(name);
            }
        }
        wanted.forEach((name, time) -> {
            if (times.put(name, time) == null) {
                registry.<Gauge<?>>register(
                        name,
                        () -> Math.max(
                                0,
                                Duration.between(times.getOrDefault(name, time), Instant.now())
                                        .toSeconds()));
            }
        });
    }

    private static String name(String metric, KeptBackup backup) {
        return MetricName.of(metric)
                .with("backup", Integer.toString(backup.number()))
                .toString();
    }
}
