package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.failover.backup.BackupInfo;
import io.quorate.failover.backup.Backups;
import io.quorate.wal.archive.DirectoryArchiveStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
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
            await().atMost(BackupCluster.TIMEOUT).untilAsserted(() -> assertThat(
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
            await().atMost(BackupCluster.TIMEOUT)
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
            fresh.run("backup restore " + place);
            assertThat(fresh.digests(SHARDS)).isEqualTo(digests);
            assertThat(fresh.run("kv get orders second") + fresh.run("kv get carts third"))
                    .isEqualTo("secondthird");
            fresh.expect(ExitCode.NOT_FOUND, "kv get orders first");
            fresh.run("raid get orders file --save " + directory.resolve("saved"));
            assertThat(directory.resolve("saved")).hasContent("striped");
        }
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
        await().atMost(BackupCluster.TIMEOUT).until(() -> Backups.in(place).list().stream()
                .anyMatch(backup -> backup.started().isAfter(now) && wanted.test(backup)));
    }
}
