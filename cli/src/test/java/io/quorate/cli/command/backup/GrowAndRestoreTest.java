package io.quorate.cli.command.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.BackupCluster;
import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.statemachine.kv.client.SessionToken;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with every kind of shard grows from three nodes to five under load, is backed up and destroyed, and returns on two nodes. */
@Tag("integration")
class GrowAndRestoreTest {
    private static final List<String> LOADED = List.of("gossip", "paxos", "raft");
    private static final List<String> SHARDS = List.of("gossip", "own", "paxos", "raft");

    private final AtomicInteger acknowledgedRounds = new AtomicInteger();

    @TempDir
    private Path directory;

    private String place;
    private Path file;

    /** Ends a command without its error handling. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    @Test
    void aGrownClusterIsRestoredWithEqualDigests() throws IOException {
        place = " " + directory.resolve("backups") + " --key "
                + Files.writeString(directory.resolve("key"), "ab".repeat(32));
        file = Files.write(directory.resolve("file"), noise(9 << 20));
        Map<String, String> digests;
        int roundsBeforeFirst;
        try (BackupCluster old = new BackupCluster(directory.resolve("old"), 3);
                QuorateClient client =
                        QuorateClient.create(ClientConfig.of(old.address(1)).withTimeout(LocalCluster.TIMEOUT))) {
            fill(old, client);
            roundsBeforeFirst = growAndBackUpUnderLoad(old, client);
            old.run("raid put raft file " + file + " --redundancy raid5:4+1");
            old.run("raid tier raft --redundancy raid5:4+1");
            old.run("failover enable");
            digests = old.digests(SHARDS);
            old.run("backup create" + place);
            assertThat(isKilled(old, "backup create" + place, line -> line.startsWith("copying shard paxos")))
                    .isTrue();
        }
        try (BackupCluster fresh = new BackupCluster(directory.resolve("new"), 2)) {
            restoreWithInterruptions(fresh);
            assertThat(fresh.digests(SHARDS)).isEqualTo(digests);
            assertEverythingIsThere(fresh);
            assertARepeatKeepsNewerChanges(fresh);
            assertGossipGoesOn(fresh);

            LOADED.forEach(shard -> fresh.run("shards remove --yes " + shard));
            fresh.run("backup restore --number 1 --only " + String.join(",", LOADED) + place);
            List<String> keys = IntStream.range(0, roundsBeforeFirst)
                    .mapToObj(GrowAndRestoreTest::key)
                    .toList();
            LOADED.forEach(shard -> assertThat(fresh.run("kv scan --limit 100000 --prefix load " + shard))
                    .contains(keys));
            fresh.awaitHealthy();
        }
    }

    private static byte[] noise(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private static String key(int round) {
        return "load-" + round + "-";
    }

    private static KvClient keys(QuorateClient client, String shard) {
        return KvClient.of(client.shard(new ShardId(shard)));
    }

    private static void fill(BackupCluster cluster, QuorateClient client) {
        cluster.run("shards create raft");
        cluster.run("shards create paxos --consensus paxos");
        cluster.run("shards create gossip --consensus gossip --conflicts siblings");
        cluster.run("shards create own --application notebook");
        cluster.apply("routes: {all: {hash: [raft, paxos]}}");
        cluster.run("kv put all routed yes");
        cluster.run("app append own noted");
        cluster.run("crdt counter gossip visits --by 3");
        cluster.run("crdt set gossip tags --add red");
        cluster.run("crdt map gossip sizes --put shoe=42");
        keys(client, "paxos").put(Bytes.utf8("lease"), Bytes.EMPTY, Duration.ofHours(1));
        MultiMasterClient gossip = MultiMasterClient.of(client.shard(new ShardId("gossip")));
        List.of("tea", "rum").forEach(value -> gossip.put(Bytes.utf8("drink"), Bytes.utf8(value), SessionToken.NONE));
        for (int i = 0; i < 4; i++) {
            keys(client, "gossip").put(Bytes.utf8("big" + i), Bytes.wrap(noise(300_000 + i)));
        }
    }

    private int growAndBackUpUnderLoad(BackupCluster cluster, QuorateClient client) throws IOException {
        ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
        try {
            load.scheduleWithFixedDelay(() -> writeRound(client), 0, 100, TimeUnit.MILLISECONDS);
            for (int node : List.of(4, 5)) {
                cluster.start(node);
                cluster.run("nodes add " + cluster.address(node));
            }
            cluster.run("nodes rebalance");
            assertThat(cluster.run("shards list")).contains("old4", "old5");
            int rounds = acknowledgedRounds.get();
            cluster.run("backup create" + place);
            await("the load continues").atMost(LocalCluster.TIMEOUT).until(() -> acknowledgedRounds.get() > rounds);
            return rounds;
        } finally {
            load.shutdown();
            await().atMost(LocalCluster.TIMEOUT).until(load::isTerminated);
        }
    }

    /** A round with an unanswered write is repeated. */
    private void writeRound(QuorateClient client) {
        Bytes key = Bytes.utf8(key(acknowledgedRounds.get()));
        CompletableFuture.allOf(LOADED.stream()
                        .map(shard -> keys(client, shard).putAsync(key, key))
                        .toArray(CompletableFuture<?>[]::new))
                .thenRun(acknowledgedRounds::incrementAndGet)
                .exceptionally(unanswered -> null)
                .join();
    }

    private static boolean isKilled(BackupCluster cluster, String command, Predicate<String> atLine) {
        try {
            CommandRun run = cluster.attempt(command, line -> {
                if (atLine.test(line)) {
                    throw new Killed();
                }
            });
            assertThat(run.status()).as(run.toString()).isZero();
            return false;
        } catch (Killed expected) {
            return true;
        }
    }

    private void restoreWithInterruptions(BackupCluster cluster) throws IOException {
        String restore = "backup restore" + place;
        assertThat(isKilled(cluster, restore, line -> line.startsWith("loading shard paxos")))
                .isTrue();
        cluster.start(2);
        for (String step : List.of("starting shard paxos", "writing striped file")) {
            assertThat(isKilled(cluster, restore, line -> line.startsWith(step)))
                    .as(step)
                    .isTrue();
        }
        assertThat(cluster.expect(ExitCode.OK, restore).err())
                .contains("backup 3 was not finished", "such files as raid1:2");
    }

    private void assertEverythingIsThere(BackupCluster cluster) {
        assertThat(cluster.run("kv get all routed")).isEqualTo("yes");
        assertThat(cluster.run("app query own all")).contains("noted");
        assertThat(cluster.run("conflicts list gossip")).contains("drink");
        assertThat(cluster.run("kv get gossip tags") + cluster.run("kv get gossip sizes"))
                .contains("red", "shoe");
        assertThat(cluster.run("topology show")).contains("raid1:2");
        assertThat(cluster.run("failover status --json")).contains("\"enabled\":true");
        assertThat(cluster.replicas("paxos")
                        .get(0)
                        .metrics()
                        .getGauges((name, metric) -> name.contains("timers"))
                        .values())
                .extracting(gauge -> gauge.getValue().toString())
                .containsExactly("1");
        cluster.run("raid get raft file --save " + directory.resolve("restored"));
        assertThat(directory.resolve("restored")).hasSameBinaryContentAs(file);
    }

    private void assertARepeatKeepsNewerChanges(BackupCluster cluster) {
        LOADED.forEach(shard -> cluster.run("kv put " + shard + " " + key(0) + " newer"));
        cluster.run("raid delete raft file --yes");
        cluster.run("failover disable");
        cluster.apply("routes: {all: none}");
        Map<String, String> newer = cluster.digests(SHARDS);

        cluster.run("backup restore" + place);

        assertThat(cluster.digests(SHARDS)).isEqualTo(newer);
        cluster.expect(ExitCode.NOT_FOUND, "raid locate raft file");
        assertThat(cluster.run("topology show")).doesNotContain("hash");
        assertThat(cluster.run("failover status --json")).contains("\"enabled\":false");
        assertThat(cluster.expect(ExitCode.REFUSED, "backup restore --number 1" + place)
                        .err())
                .contains("shard gossip exists");
        assertThat(cluster.expect(ExitCode.REFUSED, "backup create" + place).err())
                .contains("another cluster");
    }

    private static void assertGossipGoesOn(BackupCluster cluster) throws IOException {
        cluster.run("crdt counter gossip visits --by 4");
        cluster.run("crdt set gossip tags --drop red --add blue");
        cluster.start(3);
        cluster.run("peers add gossip " + cluster.address(3));
        cluster.run("snapshot take gossip");
        cluster.start(1);
        cluster.digests(List.of("gossip"));
        assertThat(cluster.run("kv get gossip visits")).isEqualTo("7");
        assertThat(cluster.run("kv get gossip tags")).contains("blue").doesNotContain("red");
    }
}
