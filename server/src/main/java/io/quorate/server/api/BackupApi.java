package io.quorate.server.api;

import io.quorate.failover.backup.BackupScheduleAdmin;
import io.quorate.failover.backup.ScheduleStatus;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpReply;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The route of the backup schedule. */
final class BackupApi {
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

    private BackupApi() {}

    static HttpReply schedule(ClusterGateway cluster, HttpCall call) {
        Optional<ScheduleStatus> status =
                cluster.read(call, admin -> BackupScheduleAdmin.of(admin).status());
        return ApiJson.ok(
                status.map(found -> Map.of("schedule", ScheduleView.of(found))).orElse(Map.of()));
    }
}
