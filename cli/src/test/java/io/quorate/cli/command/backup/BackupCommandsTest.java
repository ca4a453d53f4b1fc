package io.quorate.cli.command.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.BackupCluster;
import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.operations.handover.ShardSplit;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class BackupCommandsTest {
    private static final Path FIXTURE = Path.of("../failover/backup/src/test/backups/version-1");

    @TempDir
    private Path directory;

    @Test
    void aBackupThatOverlapsASplitLosesNoKey() throws IOException {
        Path place = directory.resolve("backups");
        try (BackupCluster old = new BackupCluster(directory.resolve("old"), 1)) {
            old.run("shards create whole");
            old.apply("routes: {users: {ranges: [{shard: whole}]}}");
            old.run("kv put users ann 1");
            old.run("kv put users zoe 2");
            old.run("standby create left");
            old.run("standby create right");

            // The halves are copied first, while they are still empty.
            CommandRun overlapping = old.attempt("backup create " + place, line -> {
                if (line.startsWith("copying shard whole")) {
                    handOver(old);
                    old.run("backup create " + directory.resolve("midway"));
                    old.apply("routes: {users: {ranges: [{to: m, shard: left}, {from: m, shard: right}]}}");
                }
            });
            assertThat(overlapping.status()).as(overlapping.toString()).isZero();
        }
        assertRestoresUsers(place, "left");
        assertRestoresUsers(directory.resolve("midway"), "whole");
    }

    @Test
    void aBackupIsRefusedDuringTheSplitCommandAndFollowsOneThatFinishes() throws IOException {
        Path place = directory.resolve("backups");
        List<CommandRun> refused = new ArrayList<>();
        try (BackupCluster old = new BackupCluster(directory.resolve("old"), 1)) {
            old.run("shards create whole");
            old.apply("routes: {users: {ranges: [{shard: whole}]}}");
            old.run("kv put users ann 1");
            old.run("kv put users zoe 2");
            Consumer<String> duringSplit = line -> {
                if (line.startsWith("changing the routes")) {
                    refused.add(old.attempt("backup create --timeout 3s " + place, ignored -> {}));
                }
            };
            old.attempt("backup create " + place, line -> {
                if (line.startsWith("copying shard whole")) {
                    splitInThisThread(old, duringSplit);
                    old.run("shards remove whole --yes");
                }
            });
        }
        assertThat(refused).extracting(CommandRun::status).containsExactly(ExitCode.REFUSED.status());
        assertThat(refused.get(0).err()).contains("the split of [whole] is unfinished");
        assertRestoresUsers(place, "left");
    }

    /** The cluster's own runner would not wait for a hook. */
    private static void splitInThisThread(BackupCluster cluster, Consumer<String> hook) {
        List<ShardId> halves = List.of(new ShardId("left"), new ShardId("right"));
        try (ClusterAdmin admin = ClusterAdmin.of(cluster.address(1))) {
            new ShardSplit(admin, new ShardId("whole"), hook)
                    .run(new ShardSplit.Request(halves, Optional.of("m"), Optional.empty(), LocalCluster.TIMEOUT));
        }
    }

    private static void handOver(BackupCluster cluster) {
        List<String> halves = List.of("left", "right");
        halves.forEach(half ->
                cluster.run("standby attach whole " + cluster.address(1) + " --as " + half + " --name " + half));
        cluster.run("standby demote whole --yes");
        for (String half : halves) {
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> cluster.replicas(half)
                            .get(0)
                            .status()
                            .applied()
                            .equals(cluster.replicas("whole").get(0).status().applied()));
            cluster.run("standby promote --yes " + half);
        }
    }

    private void assertRestoresUsers(Path place, String owner) throws IOException {
        try (BackupCluster fresh = new BackupCluster(directory.resolve(owner), 1)) {
            fresh.run("backup restore " + place);
            assertThat(Stream.of("left", "whole")
                            .filter(shard -> fresh.replicas(shard).stream()
                                    .anyMatch(replica ->
                                            !replica.shipping().standing().standby())))
                    .as("the writable side")
                    .containsExactly(owner);
            assertThat(fresh.run("kv get users ann") + fresh.run("kv get users zoe"))
                    .isEqualTo("12");
            fresh.run("kv put users ann 3");
        }
    }

    @Test
    void version1IsRestoredAndADamagedCopyCreatesNothing() throws IOException {
        Path damaged = directory.resolve("damaged");
        ArchiveStore original = new DirectoryArchiveStore(FIXTURE);
        for (String name : original.list("")) {
            boolean lost = name.contains("/orders.") && name.endsWith("/000000");
            new DirectoryArchiveStore(damaged).putIfAbsent(name, lost ? Bytes.EMPTY : original.get(name));
        }
        try (BackupCluster fresh = new BackupCluster(directory.resolve("n"), 1)) {
            assertThat(fresh.expect(ExitCode.REFUSED, "backup restore --without-files " + damaged)
                            .err())
                    .contains("is damaged", "shard orders:");
            assertThat(fresh.expect(ExitCode.REFUSED, "backup restore " + FIXTURE)
                            .err())
                    .contains("need two nodes");
            assertThat(fresh.run("operations list")).contains("is damaged").doesNotContain("Exception");
            assertThat(fresh.run("shards list")).doesNotContain("carts", "orders");

            fresh.run("backup restore --without-files " + FIXTURE);
            assertThat(fresh.run("kv get all apple") + fresh.run("kv get carts visits"))
                    .isEqualTo("35");
            assertThat(fresh.run("nodes list")).contains("rack-a");
            await("the restored timer")
                    .atMost(LocalCluster.TIMEOUT)
                    .untilAsserted(() -> fresh.expect(ExitCode.NOT_FOUND, "kv get orders lease"));

            fresh.start(2);
            fresh.run("nodes add " + fresh.address(2));
            String create = "backup create " + directory.resolve("again");
            List<Integer> meanwhile = new ArrayList<>();
            List<String> statuses = new ArrayList<>();
            fresh.attempt("backup restore " + FIXTURE, line -> {
                if (line.startsWith("writing striped file")) {
                    meanwhile.add(fresh.attempt(create, ignored -> {}).status());
                    statuses.add(fresh.attempt("status", ignored -> {}).out());
                }
            });
            assertThat(meanwhile).as("a backup during the restore").containsExactly(ExitCode.PARTLY.status());
            assertThat(statuses).singleElement().asString().contains("possible_loss", "--number 1");
            assertThat(fresh.run("losses list")).contains("no possible loss");
            fresh.run(create);
            fresh.run("raid get orders Notes/A.txt --save " + directory.resolve("saved"));
            assertThat(directory.resolve("saved")).hasContent("striped");

            fresh.run("raid delete orders Notes/A.txt --yes");
            fresh.run("backup restore " + FIXTURE);
            fresh.expect(ExitCode.NOT_FOUND, "raid locate orders Notes/A.txt");
        }
    }

    @Test
    @Tag("chaos")
    void aBackupWithoutANodeRestoresRolesAndDropsCodingThatDoesNotFit() throws IOException {
        Path place = directory.resolve("backups");
        try (BackupCluster old = new BackupCluster(directory.resolve("old"), 5)) {
            old.run("shards create carts --consensus gossip --nodes old4,old5");
            old.run("shards create coded --consensus paxos --coding 3 --replicas 5");
            old.run("shards create pair --nodes old1");
            old.run("peers add pair --role witness " + old.address(2));
            old.run("standby create spare --nodes old1");
            old.run("kv put coded k v");
            old.stop(5);
            assertThat(old.expect(ExitCode.PARTLY, "backup create " + place).err())
                    .contains("reached only the replica of carts on old5");
        }
        try (BackupCluster fresh = new BackupCluster(directory.resolve("new"), 2)) {
            assertThat(fresh.expect(ExitCode.OK, "backup restore " + place).err())
                    .contains("coded gets no erasure coding", "spare is a standby");
            assertThat(fresh.run("kv get coded k")).isEqualTo("v");
            assertThat(fresh.run("topology show")).contains("witness", "paxos");
            fresh.run("kv put carts k v --concern all");
            fresh.awaitHealthy();
        }
    }
}
