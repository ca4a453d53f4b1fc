import static io.quorate.wal.log.Bytes.utf8;

import io.quorate.failover.backup.BackupException;
import io.quorate.failover.backup.BackupInfo;
import io.quorate.failover.backup.BackupResult;
import io.quorate.failover.backup.BackupSchedule;
import io.quorate.failover.backup.BackupScheduleAdmin;
import io.quorate.failover.backup.BackupSettings;
import io.quorate.failover.backup.Backups;
import io.quorate.failover.backup.RestoreOptions;
import io.quorate.failover.backup.ScheduleStatus;
import io.quorate.failover.operations.OperationsAdmin;
import io.quorate.failover.operations.SplitOptions;
import io.quorate.failover.procedure.OperationStatus;
import io.quorate.failover.recovery.SalvageAdmin;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvWritten;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ReadConsistency;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;

/** Uses the API that release 0.4 added. The arguments are the file for the results, a directory, and two free addresses. */
public final class Program {
    private static final ShardId KEYS = new ShardId("keys");
    private static final RestoreOptions ONLY_KEYS = new RestoreOptions(List.of(KEYS), true, false, false);

    public static void main(String[] args) throws Exception {
        values();
        Path places = Files.createDirectories(Path.of(args[1]).resolveSibling("places"));
        NodeBuilder builder = QuorateNode.builder("n1", args[2], Path.of(args[1]))
                .bootstrap(List.of(args[2]))
                .initialShard("keys", "kv")
                .initialShard("paxos", "kv", Consensus.of("paxos"))
                .initialShard("gossip", "kv", Consensus.GOSSIP);
        try (QuorateServer server = QuorateServer.builder(builder)
                        .failover()
                        .backups(BackupSettings.directories(List.of(places)))
                        .start();
                ClusterAdmin admin = ClusterAdmin.of(args[2])) {
            server.node().awaitFormed(Duration.ofMinutes(2));
            backups(admin, args[2], places.resolve("plain"));
            operations(admin, args[2], places.resolve("operation").toString());
            schedule(admin, places.resolve("scheduled"));
            Results.show("losses", admin.typed().possibleLosses());
            Results.fails("unknown loss", () -> admin.typed().acknowledgeLoss("none"));
            Results.show("set aside", SalvageAdmin.of(admin, line -> {}).list());
            Results.show("still needed", admin.typed().upgradeShard(KEYS, OptionalInt.empty(), false).stillNeeded());
        }
        Results.save(args[0]);
    }

    private static void values() {
        Results.show("schedule defaults", BackupSchedule.DEFAULT_EVERY, BackupSchedule.DEFAULT_KEEP);
        Results.fails("keeps none", () -> new BackupSchedule("/backups", Duration.ofHours(1), 0));
        Results.show("restore all", ONLY_KEYS.shards(), RestoreOptions.ALL.files(), RestoreOptions.ALL.independent());
        Results.show("split", SplitOptions.KIND, SplitOptions.of(KEYS).halves(), SplitOptions.of(KEYS).maxPauseMillis());
        Results.fails("equal halves", () -> new SplitOptions(KEYS, List.of(KEYS, KEYS), Optional.empty(), Optional.empty(), 1000));
        Results.fails("loss without id", () -> new PossibleLoss("", KEYS, Optional.empty(), Optional.empty(), "", 0));
        Results.fails("negative revision", () -> new ReadConsistency.After(-1));
    }

    private static void backups(ClusterAdmin admin, String address, Path place) throws IOException {
        Backups backups = Backups.in(place);
        long saved = put(address, "saved").version().orElseThrow();
        show("created", backups.create(admin));
        long lost = put(address, "lost").version().orElseThrow();
        show("verified", backups.verify(Optional.of(1)));
        try {
            backups.verify(Optional.of(2));
        } catch (BackupException e) {
            Results.show("unknown backup", e.reason());
        }
        admin.removeShard(KEYS);
        show("restored", backups.restore(admin, Optional.empty(), ONLY_KEYS));
        KvEntry entry = get(address);
        Results.show("after the restore", entry.value(), entry.version() == saved);
        Results.show("versions do not repeat", put(address, "new").version().orElseThrow() > lost);
        Results.show("list", backups.list().stream().map(BackupInfo::number));
    }

    private static void operations(ClusterAdmin admin, String address, String place) {
        OperationsAdmin operations = OperationsAdmin.of(admin);
        finish(operations, operations.startBackup(place));
        Results.show("listed by the nodes", operations.listBackups(place).stream().map(BackupInfo::number));
        admin.removeShard(KEYS);
        finish(operations, operations.startRestore(place, Optional.of(1), ONLY_KEYS));
        Results.show("after the operation", get(address).value());
        Results.show("operations", operations.list().stream().map(OperationStatus::kind));
        Results.fails("unknown operation", () -> operations.get("split-5f3a9c01b2d4"));
        Results.fails("place that is not allowed", () -> operations.listBackups(Path.of(place).getParent() + "-other"));
    }

    private static void finish(OperationsAdmin operations, OperationStatus started) {
        OperationStatus ended = operations.await(started.id(), line -> {});
        Results.show(ended.kind(), ended.state(), ended.hasEnded(), ended.node(), ended.problem(), ended.caller());
    }

    private static void schedule(ClusterAdmin admin, Path place) throws IOException {
        BackupScheduleAdmin schedules = BackupScheduleAdmin.of(admin);
        Results.show("no schedule", schedules.status());
        ScheduleStatus status = schedules.set(new BackupSchedule(place.toString(), Duration.ofHours(1), 3));
        for (int attempt = 0; attempt < 1200 && status.lastNumber().isEmpty(); attempt++) {
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            status = schedules.status().orElseThrow();
        }
        Results.show("schedule", status.schedule().every(), status.schedule().keep(), status.lastNumber(), status.overdue());
        schedules.remove();
        Results.show("removed schedule", schedules.status());
        show("scheduled", Backups.in(place).verify(Optional.empty()));
    }

    private static void show(String name, BackupResult result) {
        BackupInfo backup = result.backup();
        Results.show(name, backup.number(), backup.scheduled(), backup.isComplete(), backup.shards().size(), result.partial());
    }

    /** Each call has its own client, because a restore replaces the shard. */
    private static KvWritten put(String address, String value) {
        try (QuorateClient client = QuorateClient.of(address)) {
            return KvClient.of(client.shard(KEYS)).put(utf8("key"), utf8(value));
        }
    }

    private static KvEntry get(String address) {
        try (QuorateClient client = QuorateClient.of(address)) {
            return KvClient.of(client.shard(KEYS)).get(utf8("key")).orElseThrow();
        }
    }
}
