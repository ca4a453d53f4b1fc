package io.quorate.server.api;

import io.quorate.failover.backup.BackupInfo;
import io.quorate.failover.backup.BackupSchedule;
import io.quorate.failover.backup.BackupScheduleAdmin;
import io.quorate.failover.backup.RestoreOptions;
import io.quorate.failover.backup.ScheduleStatus;
import io.quorate.failover.operations.OperationsAdmin;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.AllowedPlaces;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The routes of backups. A place is one that the nodes allow, and they use their own credentials and key. */
final class BackupApi {
    static final String PLACE = "place";

    record ScheduleView(
            String place,
            long everyMillis,
            int keep,
            Integer lastNumber,
            String lastComplete,
            String next,
            boolean overdue,
            List<String> problems) {
        static ScheduleView of(ScheduleStatus status) {
            return new ScheduleView(
                    status.schedule().place(),
                    status.schedule().every().toMillis(),
                    status.schedule().keep(),
                    status.lastNumber().orElse(null),
                    status.lastComplete().map(Instant::toString).orElse(null),
                    status.next().toString(),
                    status.overdue(),
                    status.problems());
        }
    }

    record BackupView(
            int number,
            String started,
            boolean scheduled,
            long bytes,
            List<String> shards,
            boolean complete,
            List<String> gaps) {
        static BackupView of(BackupInfo backup) {
            return new BackupView(
                    backup.number(),
                    backup.started().toString(),
                    backup.scheduled(),
                    backup.sizeBytes(),
                    backup.shards().stream().map(shard -> shard.shard().value()).toList(),
                    backup.isComplete(),
                    backup.gaps());
        }
    }

    record NewBackup(String place) {}

    record NewRestore(String place, Integer number, List<String> only, boolean withoutFiles, boolean independent) {
        RestoreOptions options() {
            if (number != null && number < 1) {
                throw new IllegalArgumentException("number must be at least 1, not " + number);
            }
            if (only != null && only.isEmpty()) {
                throw new IllegalArgumentException("only must name a shard; leave it out to restore everything");
            }
            return new RestoreOptions(
                    only == null ? List.of() : only.stream().map(ShardId::new).toList(),
                    !withoutFiles,
                    true,
                    independent);
        }
    }

    record NewSchedule(String place, Long everyMillis, Integer keep) {}

    private BackupApi() {}

    private static String place(String named) {
        return ApiInput.required(PLACE, named, AllowedPlaces::checkForm);
    }

    static HttpReply list(ClusterGateway cluster, HttpCall call) {
        String place = place(call.text(PLACE).orElse(null));
        List<BackupInfo> all =
                cluster.read(call, admin -> OperationsAdmin.of(admin).listBackups(place));
        return ApiJson.ok(Map.of("backups", all.stream().map(BackupView::of).toList()));
    }

    static HttpReply create(ClusterGateway cluster, HttpCall call) {
        String place = place(ApiJson.read(call, NewBackup.class).place());
        return OperationApi.accepted(
                cluster.change(call, admin -> OperationsAdmin.of(admin).startBackup(place)));
    }

    static HttpReply restore(ClusterGateway cluster, HttpCall call) {
        NewRestore request = ApiJson.read(call, NewRestore.class);
        String place = place(request.place());
        RestoreOptions options = HttpProblem.validated(request::options);
        return OperationApi.accepted(cluster.change(call, admin -> OperationsAdmin.of(admin)
                .startRestore(place, Optional.ofNullable(request.number()), options)));
    }

    static HttpReply setSchedule(ClusterGateway cluster, HttpCall call) {
        NewSchedule request = ApiJson.read(call, NewSchedule.class);
        String place = place(request.place());
        BackupSchedule schedule = HttpProblem.validated(() -> new BackupSchedule(
                place,
                request.everyMillis() == null ? BackupSchedule.DEFAULT_EVERY : Duration.ofMillis(request.everyMillis()),
                Objects.requireNonNullElse(request.keep(), BackupSchedule.DEFAULT_KEEP)));
        return ApiJson.ok(Map.of("schedule", ScheduleView.of(cluster.change(call, admin -> BackupScheduleAdmin.of(admin)
                .set(schedule)))));
    }

    static HttpReply removeSchedule(ClusterGateway cluster, HttpCall call) {
        return cluster.change(call, admin -> {
            BackupScheduleAdmin.of(admin).remove();
            return ApiJson.ok(Map.of());
        });
    }

    static HttpReply schedule(ClusterGateway cluster, HttpCall call) {
        Optional<ScheduleStatus> status =
                cluster.read(call, admin -> BackupScheduleAdmin.of(admin).status());
        return ApiJson.ok(
                status.map(found -> Map.of("schedule", ScheduleView.of(found))).orElse(Map.of()));
    }
}
