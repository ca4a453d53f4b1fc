package io.quorate.cli.command.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.BackupCluster;
import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.backup.BackupCondition;
import io.quorate.failover.backup.BackupInfo;
import io.quorate.failover.backup.Backups;
import io.quorate.wal.archive.DirectoryArchiveStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class BackupScheduleTest {
    private static final List<String> SHARDS = List.of("orders", "carts", "own");

    @TempDir
    private Path directory;

    @Test
    void aScheduleOutlivesItsLeaderAndItsBackupHasEveryWrite() throws IOException {
        Path place = directory.resolve("allowed/backups");
        Map<String, String> digests;
        try (BackupCluster old = new BackupCluster(directory.resolve("old"), 3)) {
            old.run("shards create orders");
            old.run("shards create carts --consensus gossip");
            old.run("shards create own --application notebook");
            old.run("kv put orders large " + "x".repeat(50_000));
            old.run("raid put orders file " + Files.writeString(directory.resolve("file"), "striped")
                    + " --redundancy raid1:3");
            write(old, "first");
            assertRefusals(old);

            old.run("backup schedule " + place + " --every 1s --keep 2");
            awaitBackup(place, BackupInfo::isComplete);
            int leader = old.metadataLeader();
            old.stop(leader);
            write(old, "second");
            old.run("kv delete orders first");

            // The stopped node has a gossip replica, so its successor makes only incomplete backups.
            awaitBackup(place, backup -> !backup.isComplete());
            await().atMost(LocalCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(
                                    old.expect(ExitCode.PARTLY, "status --json").out())
                            .contains("backup_overdue"));
            assertThat(old.metric("quorate_backup_overdue")).isEqualTo(1);
            assertThat(old.run("backup schedule")).contains("(overdue)", "reached only the replica of carts");
            assertThat(Backups.in(place).list())
                    .filteredOn(BackupInfo::isComplete)
                    .hasSize(1);

            old.start(leader);
            write(old, "third");
            digests = old.digests(SHARDS);
            awaitBackup(place, BackupInfo::isComplete);
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> Backups.in(place).list().size() == 2);
            old.awaitHealthy();
            assertThat(old.run("backup schedule --remove")).contains("no backup schedule");
        }
        assertThat(new DirectoryArchiveStore(place).list(""))
                .filteredOn(name -> name.contains("/file-"))
                .as("the striped file is uploaded once")
                .hasSize(1);
        assertThat(CommandRun.of("backup", "list", place.toString()).out()).contains("3 shards", "scheduled");
        try (BackupCluster fresh = new BackupCluster(directory.resolve("new"), 2)) {
            assertThat(fresh.expect(ExitCode.REFUSED, "backup schedule " + place)
                            .err())
                    .contains("another cluster");
            assertThat(fresh.expect(ExitCode.OK, "backup restore " + place).err())
                    .contains("does not stop", "schedule is not restored");
            awaitFinding(fresh, "backup_unscheduled");
            assertThat(fresh.run("backup schedule " + directory.resolve("allowed/next")))
                    .contains("every 1s, keeping 2");
            fresh.awaitHealthy();
            assertThat(fresh.digests(SHARDS)).isEqualTo(digests);
            assertThat(fresh.run("kv get orders second") + fresh.run("kv get carts third"))
                    .isEqualTo("secondthird");
            fresh.expect(ExitCode.NOT_FOUND, "kv get orders first");
            fresh.run("raid get orders file --save " + directory.resolve("saved"));
            assertThat(directory.resolve("saved")).hasContent("striped");
        }
    }

    @Test
    void theScheduleAndTheLastBackupOfALostShardSurviveTheLossOfAllMetadata() throws IOException {
        Path place = directory.resolve("allowed/backups");
        try (BackupCluster cluster = new BackupCluster(directory.resolve("n"), 1)) {
            cluster.start(2);
            cluster.run("nodes add " + cluster.address(2));
            cluster.run("shards create lost --nodes n1");
            cluster.run("shards create kept --nodes n2");
            cluster.run("kv put lost k precious");
            cluster.run("backup schedule " + place + " --every 1s --keep 1");
            awaitBackup(place, BackupInfo::isComplete);
            await().atMost(LocalCluster.TIMEOUT).until(() -> Files.exists(directory.resolve("n/n2/BACKUP-SCHEDULE")));

            cluster.stop(1);
            cluster.attempt("recover --lost n1 --yes", line -> {});
            cluster.attempt("shards remove lost --yes", line -> {});

            awaitBackup(place, backup -> backup.shards().size() == 1);
            awaitBackup(place, backup -> backup.shards().size() == 1);
            awaitFinding(cluster, "backup_retained");
            BackupCondition last = Backups.in(place).inspect().get(0);
            assertThat(CommandRun.run("backup list " + place).out())
                    .containsPattern("may be the last copy of writes to .*lost");
            cluster.run("backup restore --only lost --number " + last.backup().number() + " " + place);
            assertThat(cluster.run("kv get lost k")).isEqualTo("precious");
            cluster.run("backup delete " + place + " --yes --number "
                    + last.backup().number());
            await().atMost(LocalCluster.TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(cluster.run("status --json")).doesNotContain("backup_retained"));
        }
    }

    @Test
    void theLastBackupOfAFileThatIsDeletedWhileUnreadableStays() throws IOException {
        Path place = directory.resolve("allowed/backups");
        Path content = Files.write(directory.resolve("content"), new byte[3 << 20]);
        try (BackupCluster cluster = new BackupCluster(directory.resolve("n"), 1)) {
            cluster.start(2);
            cluster.run("nodes add " + cluster.address(2));
            cluster.run("shards create orders --nodes n1");
            cluster.run("raid put orders unwanted " + content + " --redundancy raid0:2");
            cluster.run("raid put orders lost " + content + " --redundancy raid0:2");
            cluster.run("backup schedule " + place + " --every 1s --keep 1");
            awaitBackup(place, BackupInfo::isComplete);

            cluster.run("raid delete orders unwanted --yes");
            await().atMost(LocalCluster.TIMEOUT).until(() -> fileCounts(place).equals(List.of(1)));
            cluster.stop(2);
            cluster.attempt("raid delete orders lost --yes", line -> {});

            awaitFinding(cluster, "backup_retained");
            awaitBackup(place, BackupInfo::isComplete);
            assertThat(fileCounts(place)).startsWith(1).endsWith(0);
            assertThat(cluster.run("losses list")).contains("no possible loss");
        }
    }

    private static List<Integer> fileCounts(Path place) {
        return Backups.in(place).list().stream()
                .map(backup -> backup.shards().get(0).files())
                .toList();
    }

    @Test
    void aPlaceThatHangsIsReportedAndDoesNotBlockAMove() throws IOException {
        Path mount = directory.resolve("allowed/mount");
        Path other = directory.resolve("allowed/other");
        try (BackupCluster cluster = new BackupCluster(directory.resolve("n"), 1)) {
            cluster.run("shards create orders");
            cluster.run("backup schedule " + mount + " --every 1s --keep 5");
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> Backups.in(mount).list().size() > 2);
            cluster.mount.acquireUninterruptibly();
            try {
                awaitFinding(cluster, "it hangs");
                assertThat(cluster.run("backup schedule " + other)).contains("every 1s, keeping 5");
                await().atMost(LocalCluster.TIMEOUT)
                        .until(() -> Backups.in(other).list().size() > 2);
                cluster.awaitHealthy();
            } finally {
                cluster.mount.release();
            }
            assertThat(cluster.expect(ExitCode.OK, "backup schedule --keep 1 " + other)
                            .err())
                    .contains("--keep 1 deletes backups");

            assertThat(CommandRun.of("backup", "delete", mount.toString(), "--number", "1")
                            .status())
                    .isEqualTo(ExitCode.USAGE.status());
            cluster.run("backup delete " + mount + " --number 1 --force --yes --by-cluster");
            assertThat(Backups.in(mount).list())
                    .extracting(BackupInfo::number)
                    .doesNotContain(1)
                    .contains(2);
            Backups.in(mount).verify(Optional.of(2));
        }
    }

    private static void awaitFinding(BackupCluster cluster, String text) {
        await().atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(
                                cluster.attempt("status --json", line -> {}).out())
                        .contains(text));
    }

    private void assertRefusals(BackupCluster cluster) {
        Path outside = directory.resolve("allowed-not");
        assertThat(cluster.expect(ExitCode.REFUSED, "backup schedule " + outside)
                        .err())
                .contains("'backupPlaces' allow only");
        assertThat(outside).doesNotExist();
        assertThat(cluster.expect(ExitCode.REFUSED, "backup schedule " + directory.resolve("allowed/unshared"))
                        .err())
                .contains("need the same storage");
        cluster.expect(ExitCode.USAGE, "backup schedule --every 1h");
        assertThat(cluster.run("backup schedule")).contains("no backup schedule");
    }

    private static void write(BackupCluster cluster, String key) {
        cluster.run("kv put orders " + key + " " + key);
        cluster.run("kv put carts " + key + " " + key);
        cluster.run("app append own " + key);
    }

    /** Waits for a backup that begins after now. */
    private static void awaitBackup(Path place, Predicate<BackupInfo> wanted) {
        Instant now = Instant.now();
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> Backups.in(place).list().stream()
                        .anyMatch(backup -> backup.started().isAfter(now) && wanted.test(backup)));
    }
}
