package io.quorate.cli.command.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.BackupCluster;
import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.Main;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.failover.backup.BackupInfo;
import io.quorate.failover.backup.BackupListener;
import io.quorate.failover.backup.Backups;
import io.quorate.failover.backup.RestoreKind;
import io.quorate.failover.backup.RestoreOptions;
import io.quorate.failover.operations.OperationsAdmin;
import io.quorate.failover.procedure.OperationOps;
import io.quorate.failover.procedure.OperationStatus;
import io.quorate.failover.procedure.Submission;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.BackupOps.Mark;
import io.quorate.statemachine.cluster.protocol.BackupOps.Stage;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** Backups and restores that the cluster runs without their commands. */
@Tag("integration")
class BackupOperationsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final List<String> SMALL_JVM = List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
    private static final Path BACKUP_OF_0_3 = Path.of("../failover/backup/src/test/backups/version-1");

    @TempDir
    private Path directory;

    private String connection;

    private String run(String line) {
        return CommandRun.run(line + connection).out().strip();
    }

    private ChildProcess launch(ProcessCluster processes, String name, String line) throws IOException {
        List<String> arguments = List.of((line + " --timeout 60s" + connection).split(" +"));
        return processes.start(
                new JavaProcessSpec(name, Main.class.getName(), SMALL_JVM, arguments, Map.of(), processes.logOf(name)));
    }

    /** Restores in this thread until a step begins, and stores no operation, as release 0.3 does. */
    private static void restoreUntil(String step, ClusterAdmin admin, Path place, RestoreOptions options) {
        Backups backups = Backups.in(place).withListener(new BackupListener() {
            @Override
            public void step(String description) {
                if (description.startsWith(step)) {
                    throw new CancellationException();
                }
            }
        });
        assertThatThrownBy(() -> backups.restore(admin, Optional.empty(), options))
                .isInstanceOf(CancellationException.class);
    }

    @Test
    void bothFinishAndTheScheduleGoesOnAfterTheCommandsAndThenTheMetadataLeaderAreKilled() throws Exception {
        Path places = directory.resolve("places");
        ProcessCluster processes = ProcessCluster.open(directory.resolve("nodes"), true);
        String settings = "memory: 32MiB\npreset: many-shards\nbackupPlaces: [" + places + "]\n";
        try (NodeProcesses nodes = new NodeProcesses(processes, 4, SMALL_JVM, settings);
                ClusterAdmin admin = nodes.admin(3, TIMEOUT, line -> {})) {
            nodes.found(admin, 3, 4);
            connection = " --server " + String.join(",", nodes.addresses(3));
            run("shards create ledger --consensus paxos --nodes n1,n2,n4");
            run("shards create lone --consensus paxos --nodes n4");
            run("kv put ledger ann 1");
            run("kv put lone bob 2");
            run("backup create " + places.resolve("first"));
            run("shards remove ledger --yes");
            restoreUntil(
                    "loading",
                    admin,
                    places.resolve("first"),
                    new RestoreOptions(List.of(new ShardId("ledger")), true, true, false));

            // The backup waits for the only replica of one shard, and the restore for a member of the other.
            nodes.kill(4);
            run("backup schedule " + places.resolve("scheduled") + " --every 2s");
            ChildProcess backup = launch(processes, "backup", "backup create " + places.resolve("second"));
            ChildProcess restore =
                    launch(processes, "restore", "backup restore --only ledger " + places.resolve("first"));
            await().atMost(TIMEOUT).until(() -> Files.exists(places.resolve("second/backup-1/unfinished")));
            OperationsAdmin operations = OperationsAdmin.of(admin);
            await().atMost(TIMEOUT)
                    .until(() -> operations.list().stream()
                            .anyMatch(operation -> operation.progress().contains("loading shard ledger")));
            backup.kill();
            restore.kill();
            String leader = admin.typed().leader(ShardId.METADATA).node().value();
            nodes.kill(NodeProcesses.number(leader));
            await().atMost(TIMEOUT)
                    .until(() -> operations.list().stream()
                            .skip(1)
                            .noneMatch(operation -> operation.node().equals(Optional.of(leader))));
            nodes.restart(NodeProcesses.number(leader));
            nodes.restart(4);
            nodes.awaitListening(NodeProcesses.number(leader));
            nodes.awaitListening(4);

            await().atMost(TIMEOUT).until(() -> operations.list().stream().allMatch(OperationStatus::hasEnded));
            assertThat(operations.list())
                    .hasSize(3)
                    .allMatch(it -> it.state() == OperationStatus.State.DONE
                            && it.caller().isEmpty());
            assertThat(run("kv get ledger ann")).isEqualTo("1");
            run("kv put ledger ann 3");
            Backups second = Backups.in(places.resolve("second"));
            assertThat(second.list()).hasSize(1);
            assertThat(second.verify(Optional.empty()).backup().shards())
                    .anyMatch(shard -> shard.shard().value().equals("lone") && shard.bytes() > 0);
            await().atMost(TIMEOUT)
                    .until(() -> Backups.in(places.resolve("scheduled")).list().stream()
                            .anyMatch(BackupInfo::isComplete));
        }
    }

    @Test
    void theClusterDoesOnlyWhatTheCommandWouldAndAnAbortKeepsEveryWrite() throws IOException {
        try (BackupCluster cluster = new BackupCluster(directory.resolve("n"), 1);
                ClusterAdmin admin = ClusterAdmin.of(cluster.address(1))) {
            cluster.start(2);
            cluster.run("nodes add " + cluster.address(2));
            completeARestoreOfRelease03(cluster, admin);
            leaveOtherPlacesAndKeysToTheCaller(cluster, OperationsAdmin.of(admin));
            abortARestore(cluster, admin);
            giveUpARestoreAndRestoreACopy(cluster, admin);
            giveUpARestoreThatItsCallerHasLeft(cluster, admin);
            reportOmittedRoutesAndSlots(cluster);
            promoteUnfinishedCopies(cluster, admin);
        }
    }

    private static OperationStatus newest(OperationsAdmin operations) {
        List<OperationStatus> all = operations.list();
        return all.get(all.size() - 1);
    }

    private void completeARestoreOfRelease03(BackupCluster cluster, ClusterAdmin admin) throws IOException {
        Path place = directory.resolve("allowed/old");
        ArchiveStore original = new DirectoryArchiveStore(BACKUP_OF_0_3);
        for (String name : original.list("")) {
            new DirectoryArchiveStore(place).putIfAbsent(name, original.get(name));
        }
        restoreUntil("loading shard carts", admin, place, RestoreOptions.ALL);
        ClusterCalls calls = NodeModules.calls(admin);
        Mark planned = calls.onMetadata(BackupOps.MARKS, AdminOperation.EMPTY).marks().stream()
                .filter(mark -> mark.shard().value().equals("orders"))
                .findAny()
                .orElseThrow();
        assertThat(cluster.expect(ExitCode.PARTLY, "status").out())
                .contains(
                        "restore of shards carts, orders has not finished",
                        "all other shards serve",
                        "backup restore " + place + " --number 1")
                .doesNotContain("shards remove");
        calls.onMetadata(
                BackupOps.MARK, new Mark(planned.shard(), planned.backup(), planned.group(), planned.stage(), 0));
        assertThat(new MetadataShard(cluster.replicas("meta").get(0))
                        .get("restore/orders", ObjectNode.class)
                        .orElseThrow())
                .as("the record as release 0.3 writes it")
                .hasToString(
                        "{\"shard\":\"orders\",\"backup\":\"%s\",\"group\":\"%s\",\"stage\":\"PLANNED\",\"files\":0}"
                                .formatted(planned.backup(), planned.group()));

        assertThat(cluster.run("backup restore " + place)).contains("is restored: 2 shards");
        assertThat(newest(OperationsAdmin.of(admin)).caller()).isEmpty();
        assertThat(newest(OperationsAdmin.of(admin)).progress().toString())
                .contains("striped files")
                .doesNotContain("A.txt");
        assertThat(cluster.run("kv get all apple") + cluster.run("kv get carts visits"))
                .isEqualTo("35");
        cluster.run("raid locate orders Notes/A.txt");

        // These are the late calls of a deposed runner.
        calls.onMetadata(BackupOps.ADVANCE, planned);
        calls.onMetadata(BackupOps.DISCARD, planned);
        Mark ofOther = new Mark(planned.shard(), UUID.randomUUID(), planned.group(), Stage.PLANNED, 0);
        assertThatThrownBy(() -> calls.onMetadata(BackupOps.ADVANCE, ofOther)).hasMessageContaining("another restore");
        assertThat(calls.onMetadata(BackupOps.MARKS, AdminOperation.EMPTY).marks())
                .allMatch(mark -> mark.stage() == Stage.FINISHED);
        assertThat(calls.shards(calls.deadline()))
                .hasSize(3)
                .allMatch(record -> record.state() == ShardInfo.State.ACTIVE);
    }

    private void leaveOtherPlacesAndKeysToTheCaller(BackupCluster cluster, OperationsAdmin operations)
            throws IOException {
        Path key = Files.writeString(directory.resolve("key"), "00".repeat(32));
        Path secret = directory.resolve("allowed/secret");
        Path unshared = directory.resolve("allowed/unshared");
        for (String arguments :
                List.of(directory.resolve("outside").toString(), unshared.toString(), secret + " --key " + key)) {
            assertThat(cluster.expect(ExitCode.REFUSED, "backup create --detach " + arguments)
                            .err())
                    .contains("without --detach");
            cluster.run("backup create " + arguments);
            assertThat(newest(operations).caller()).isPresent();
            assertThat(newest(operations).state()).isEqualTo(OperationStatus.State.DONE);
            assertThat(cluster.expect(ExitCode.REFUSED, "backup restore --detach " + arguments)
                            .err())
                    .contains("without --detach");
        }
        assertThat(CommandRun.of("backup", "verify", secret.toString()).err()).contains("it is encrypted");
        assertThat(new DirectoryArchiveStore(unshared).list(""))
                .isNotEmpty()
                .allMatch(name -> name.startsWith("backup-1/") || name.equals("owner"));
    }

    private void abortARestore(BackupCluster cluster, ClusterAdmin admin) throws IOException {
        Path place = directory.resolve("allowed/new");
        OperationsAdmin operations = OperationsAdmin.of(admin);
        for (String shard : List.of("a --nodes n1", "b --nodes n1", "c --nodes n2")) {
            cluster.run("shards create " + shard);
            cluster.run("kv put " + shard.charAt(0) + " k saved");
        }
        operations.await(cluster.run("backup create --detach " + place).split(" ")[1], line -> {});
        List<ShardId> shards = Stream.of("a", "b", "c").map(ShardId::new).toList();
        shards.forEach(admin.typed()::removeShard);
        restoreUntil("loading shard c", admin, place, new RestoreOptions(shards, true, true, false));
        cluster.stop(2);
        String restore = "backup restore --only a,b,c " + place;
        String id = cluster.run(restore + " --detach").split(" ")[1];
        assertThat(cluster.run(restore + " --detach")).contains(id);
        assertThat(cluster.expect(ExitCode.REFUSED, "shards split a --yes").err())
                .contains(id);
        admin.typed().promoteRestored(shards.get(0));
        cluster.run("kv put a k newer");

        assertThat(operations.abort(id, line -> {}).result().orElseThrow().message())
                .contains("keeps the shards [a, b]");
        cluster.start(2);
        await().atMost(TIMEOUT)
                .until(() -> NodeModules.calls(admin)
                        .shards(NodeModules.calls(admin).deadline())
                        .stream()
                        .noneMatch(record ->
                                shards.get(2).equals(record.descriptor().shard())));
        cluster.run(restore);
        assertThat(Stream.of("a", "b", "c").map(shard -> cluster.run("kv get " + shard + " k")))
                .containsExactly("newer", "saved", "saved");
    }

    private void giveUpARestoreAndRestoreACopy(BackupCluster cluster, ClusterAdmin admin) throws IOException {
        Path place = directory.resolve("allowed/new");
        List<ShardId> shards = Stream.of("b", "c").map(ShardId::new).toList();
        shards.forEach(admin.typed()::removeShard);
        restoreUntil("loading shard c", admin, place, new RestoreOptions(shards, true, true, false));
        cluster.stop(2);
        String id = cluster.run("backup restore --detach --only b,c " + place).split(" ")[1];
        assertThat(isHeld(place)).isTrue();

        assertThat(cluster.run("restore c --abort")).contains("removed [c]", "kept [b]");

        assertThat(OperationsAdmin.of(admin).get(id).state()).isEqualTo(OperationStatus.State.ABORTED);
        assertThat(isHeld(place)).isFalse();
        cluster.start(2);
        assertThat(cluster.expect(ExitCode.REFUSED, "backup restore --only b,c " + place)
                        .err())
                .contains("or remove it")
                .doesNotContain("its primary");

        assertThat(cluster.expect(ExitCode.REFUSED, "backup restore --only a --as b " + place)
                        .err())
                .contains("choose another name");
        cluster.run("backup restore --only a --as a-before " + place);
        cluster.run("backup restore --only carts --as carts-before " + place);
        cluster.run("kv put a-before other written");
        cluster.run("kv put carts-before other written");
        cluster.run("kv put a other original");
        assertThat(Stream.of("a-before k", "a k", "carts-before visits").map(key -> cluster.run("kv get " + key)))
                .containsExactly("saved", "newer", "5");
        assertThat(cluster.expect(ExitCode.PARTLY, "status").out())
                .contains("restore_aborted", "standby promote b")
                .doesNotContain("restore_unfinished");
        cluster.run("standby promote b --yes");
        cluster.awaitHealthy();
        assertThat(cluster.run("status")).contains("restore_incomplete", "restore b --acknowledge");
        cluster.run("restore b --acknowledge");
        assertThat(cluster.run("status")).doesNotContain("restore_");
    }

    private static boolean isHeld(Path place) throws IOException {
        return new DirectoryArchiveStore(place).list("note1.").stream().anyMatch(name -> name.contains(".hold."));
    }

    /** The nodes cannot use the place, and the shard serves without its striped file. */
    private void giveUpARestoreThatItsCallerHasLeft(BackupCluster cluster, ClusterAdmin admin) throws IOException {
        Path place = directory.resolve("outside");
        ShardId copy = new ShardId("filed");
        restoreUntil(
                "writing striped file",
                admin,
                place,
                new RestoreOptions(List.of(new ShardId("orders")), true, true, false, Optional.of(copy)));
        Record arguments = new RestoreKind.Arguments(
                place.toString(), 1, UUID.randomUUID(), List.of(copy), false, true, false, Optional.empty(), List.of());
        NodeModules.calls(admin)
                .onMetadata(
                        OperationOps.CLAIM, Submission.of(RestoreKind.NAME, arguments, false, Duration.ZERO, false));
        assertThat(cluster.expect(ExitCode.PARTLY, "status").out()).contains("possible_loss");
        assertThat(isHeld(place)).isTrue();

        assertThat(cluster.expect(ExitCode.OK, "restore filed --abort").err()).doesNotContain("warning");

        assertThat(isHeld(place)).isFalse();
        assertThat(OperationsAdmin.of(admin).list()).allMatch(OperationStatus::hasEnded);
        cluster.awaitHealthy();
        assertThat(cluster.run("status")).contains("the restore of shard filed was aborted");
        admin.typed().removeShard(copy);
    }

    private void reportOmittedRoutesAndSlots(BackupCluster cluster) {
        Path place = directory.resolve("routed");
        String route = "routes: {users: {ranges: [{shard: a}]}}";
        cluster.apply(route);
        cluster.run("slots create a reader");
        cluster.run("backup create " + place);
        cluster.apply("routes: {users: none}");
        cluster.run("shards remove a --yes");

        cluster.run("backup restore --only a --as a-copy " + place);
        cluster.run("backup restore --only a " + place);

        cluster.awaitHealthy();
        assertThat(cluster.run("status"))
                .contains("shard a has left out route users, slot 'reader'")
                .doesNotContain("restore of shard a-copy");
        cluster.apply(route);
        cluster.run("slots create a reader");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.run("status")).doesNotContain("restore_"));
    }

    /** The leader of one copy has a replica of the metadata, and that of the other has only its outbox. */
    private void promoteUnfinishedCopies(BackupCluster cluster, ClusterAdmin admin) {
        for (String node : List.of("n1", "n2")) {
            String shard = "on-" + node;
            Path place = directory.resolve(shard);
            Path archive = directory.resolve("allowed/archive-" + node);
            ShardId copy = new ShardId("copy-" + node);
            cluster.run("shards create " + shard + " --nodes " + node);
            cluster.run("archive start " + shard + " " + archive);
            cluster.run("kv put " + shard + " k v");
            cluster.run("archive stop --yes " + shard);
            cluster.run("backup create " + place);
            restoreUntil(
                    "starting",
                    admin,
                    place,
                    new RestoreOptions(List.of(new ShardId(shard)), true, true, false, Optional.of(copy)));

            assertThat(admin.typed().promoteStandby(copy).notCarriedOver())
                    .anyMatch(note -> note.contains("independent copy"));

            assertThat(cluster.expect(ExitCode.REFUSED, "archive start " + copy + " " + archive)
                            .err())
                    .contains("independent copy");
            admin.typed().removeShard(copy);
        }
    }
}
