import static io.quorate.wal.log.Bytes.utf8;

import io.quorate.failover.backup.BackupCondition;
import io.quorate.failover.backup.BackupSchedule;
import io.quorate.failover.backup.BackupScheduleAdmin;
import io.quorate.failover.backup.BackupSettings;
import io.quorate.failover.backup.Backups;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Uses the API that release 0.5 added. The arguments are the file for the results, a directory, and two free addresses. */
public final class Program {
    public static void main(String[] args) throws Exception {
        Path places = Files.createDirectories(Path.of(args[1]).resolveSibling("places"));
        NodeBuilder builder = QuorateNode.builder("n1", args[2], Path.of(args[1]))
                .bootstrap(List.of(args[2]))
                .initialShard("keys", "kv");
        try (QuorateServer server = QuorateServer.builder(builder)
                        .backups(BackupSettings.directories(List.of(places)))
                        .start();
                ClusterAdmin admin = ClusterAdmin.of(args[2]);
                QuorateClient client = QuorateClient.of(args[2])) {
            server.node().awaitFormed(Duration.ofMinutes(2));
            KvClient.of(client.shard(new ShardId("keys"))).put(utf8("key"), utf8("value"));
            errors(admin);
            backups(admin, Backups.in(places.resolve("plain")));
            plans(BackupScheduleAdmin.of(admin), places.resolve("scheduled").toString());
        }
        Results.save(args[0]);
    }

    private static void errors(ClusterAdmin admin) {
        Results.show("name of a kind", new AdminException(AdminError.NO_LEADER, "").error());
        Results.show("kind of a name", new AdminException("NO_ANSWER", "").kind());
        Results.show("kind of an unknown name", new AdminException("OF_A_LATER_RELEASE", "").kind());
        try {
            admin.find(new ShardId("absent"));
        } catch (AdminException e) {
            Results.show("unknown shard", e.kind());
        }
    }

    private static void backups(ClusterAdmin admin, Backups backups) {
        backups.create(admin);
        backups.create(admin);
        backups.verify(Optional.of(2));
        backups.inspect().forEach(found -> show("before the deletion", found));
        backups.delete(List.of(1), false);
        backups.inspect().forEach(found -> show("after the deletion", found));
        Results.fails("deleted backup", () -> backups.verify(Optional.of(1)));
    }

    private static void plans(BackupScheduleAdmin schedules, String place) {
        show("first plan", schedules.plan(place, Optional.empty(), Optional.empty()));
        schedules.set(new BackupSchedule(place, Duration.ofHours(2), 3));
        show("plan that keeps the period", schedules.plan(place, Optional.empty(), Optional.of(5)));
        Results.show("a plan changes nothing", schedules.status().orElseThrow().schedule().keep());
        schedules.remove();
    }

    private static void show(String name, BackupCondition found) {
        Results.show(name, found.backup().number(), found.verified().isPresent(), found.damage(), found.inUse(), found.lastCopyOf());
    }

    private static void show(String name, BackupScheduleAdmin.Plan plan) {
        Results.show(name, plan.schedule().every(), plan.schedule().keep(), plan.expiring());
    }
}
