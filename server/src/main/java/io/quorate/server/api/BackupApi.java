package io.quorate.server.api;

import io.quorate.failover.backup.BackupCondition;
import io.quorate.failover.backup.BackupInfo;
import io.quorate.failover.backup.BackupSchedule;
import io.quorate.failover.backup.BackupScheduleAdmin;
import io.quorate.failover.backup.ClusterPlaces;
import io.quorate.failover.backup.KeptBackup;
import io.quorate.failover.backup.RestoreOptions;
import io.quorate.failover.backup.ScheduleDetails;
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
import java.util.Optional;

/** The routes of backups. A place is one that the nodes allow, and they use their own credentials and key. */
final class BackupApi {
    static final String PLACE = "place";
    static final String NUMBER = "number";
    static final String FORCE = "force";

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
            List<String> gaps,
            List<String> provenRoutes,
            String verified,
            String damage,
            boolean inUse,
            List<String> lastCopyOf) {
        static BackupView of(BackupCondition found) {
            BackupInfo backup = found.backup();
            return new BackupView(
                    backup.number(),
                    backup.started().toString(),
                    backup.scheduled(),
                    backup.sizeBytes(),
                    backup.shards().stream().map(shard -> shard.shard().value()).toList(),
                    backup.isComplete() && found.damage().isEmpty(),
                    backup.gaps(),
                    backup.provenRoutes(),
                    found.verified().map(Instant::toString).orElse(null),
                    found.damage().orElse(null),
                    found.inUse(),
                    found.lastCopyOf().stream().map(ShardId::value).toList());
        }
    }

    record KeptView(
            int number,
            String started,
            long bytes,
            boolean complete,
            String verified,
            String damage,
            boolean inUse,
            List<String> lastCopyOf) {
        static KeptView of(KeptBackup backup) {
            return new KeptView(
                    backup.number(),
                    backup.started().toString(),
                    backup.bytes(),
                    backup.complete() && backup.damage().isEmpty(),
                    backup.verified().map(Instant::toString).orElse(null),
                    backup.damage().orElse(null),
                    backup.inUse(),
                    backup.lastCopyOf().stream().map(ShardId::value).toList());
        }
    }

    record ScheduleReply(ScheduleView schedule, List<KeptView> backups, List<Integer> expiring) {}

    record NewBackup(String place) {}

    record NewRestore(
            String place, Integer number, List<String> only, boolean withoutFiles, boolean independent, String as) {
        RestoreOptions options() {
            if (number != null && number < 1) {
                throw new IllegalArgumentException("number must be at least 1, not " + number);
            }
            if (only != null && only.isEmpty()) {
                throw new IllegalArgumentException(
                        "only must name a shard or a route; leave it out to restore everything");
            }
            return new RestoreOptions(
                    only == null ? List.of() : only.stream().map(ShardId::new).toList(),
                    !withoutFiles,
                    true,
                    independent,
                    Optional.ofNullable(as).map(ShardId::new));
        }
    }

    record NewSchedule(String place, Long everyMillis, Integer keep) {}

    private BackupApi() {}

    private static String place(String named) {
        return ApiInput.required(PLACE, named, AllowedPlaces::checkForm);
    }

    static HttpReply list(ClusterGateway cluster, HttpCall call) {
        String place = place(call.text(PLACE).orElse(null));
        List<BackupCondition> all = cluster.read(call, admin -> new ClusterPlaces(admin).inspect(place));
        return ApiJson.ok(Map.of("backups", all.stream().map(BackupView::of).toList()));
    }

    static HttpReply delete(ClusterGateway cluster, HttpCall call) {
        String place = place(call.text(PLACE).orElse(null));
        int number = Math.toIntExact(call.number(NUMBER, 1, Integer.MAX_VALUE)
                .orElseThrow(() -> HttpProblem.invalid("'" + NUMBER + "' is missing")));
        ApiInput.requireConfirmed(ApiInput.isConfirmed(call), "backup " + number + " will be deleted permanently");
        boolean force = call.text(FORCE).filter("true"::equals).isPresent();
        return ApiJson.ok(Map.of(
                "warnings",
                cluster.change(call, admin -> new ClusterPlaces(admin).delete(place, List.of(number), force))));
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
        return OperationApi.accepted(cluster.change(
                call,
                admin ->
                        OperationsAdmin.of(admin).startRestore(place, Optional.ofNullable(request.number()), options)));
    }

    static HttpReply setSchedule(ClusterGateway cluster, HttpCall call) {
        NewSchedule request = ApiJson.read(call, NewSchedule.class);
        String place = place(request.place());
        Optional<Duration> every = Optional.ofNullable(request.everyMillis()).map(Duration::ofMillis);
        Optional<Integer> keep = Optional.ofNullable(request.keep());
        HttpProblem.validated(() -> new BackupSchedule(
                place, every.orElse(BackupSchedule.DEFAULT_EVERY), keep.orElse(BackupSchedule.DEFAULT_KEEP)));
        return ApiJson.ok(cluster.change(call, admin -> {
            BackupScheduleAdmin schedules = BackupScheduleAdmin.of(admin);
            BackupScheduleAdmin.Plan plan = schedules.plan(place, every, keep);
            return new ScheduleReply(ScheduleView.of(schedules.set(plan.schedule())), null, plan.expiring());
        }));
    }

    static HttpReply removeSchedule(ClusterGateway cluster, HttpCall call) {
        return cluster.change(call, admin -> {
            BackupScheduleAdmin.of(admin).remove();
            return ApiJson.ok(Map.of());
        });
    }

    static HttpReply schedule(ClusterGateway cluster, HttpCall call) {
        return ApiJson.ok(cluster.read(call, ScheduleDetails::of)
                .map(found -> new ScheduleReply(
                        ScheduleView.of(found.status()),
                        found.backups().stream().map(KeptView::of).toList(),
                        null))
                .orElse(new ScheduleReply(null, null, null)));
    }
}
