package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.local.LogCheck;
import io.quorate.cli.local.LogFeed;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Digest;
import io.quorate.statemachine.cluster.protocol.AdminReplies.ReplicaResult;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real processes killed with -9 under load: every acknowledged entry is found again on every voter, each once. */
class KillTest {
    private static final int NODES = 3;
    private static final int ENTRIES_PER_KILL = 4_000;
    /** A feed that has ended by the time that the nodes have, since this process was held up, shows nothing: another one is fed. */
    private static final int SPARE_ROUNDS = 5;

    private static final ShardId SHARD = new ShardId("events");
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    @TempDir
    Path directory;

    @Tag("integration")
    @Test
    void acknowledgedEntriesSurviveTwoKills() throws Exception {
        survives(2, KillTest::leaderOrAnother);
    }

    @Test
    @Tag("chaos")
    void acknowledgedEntriesSurviveTwentyKills() throws Exception {
        survives(20, KillTest::leaderOrAnother);
    }

    @Test
    void acknowledgedEntriesSurviveAKillOfAllThreeAtOnce() throws Exception {
        survives(1, (admin, kill) -> List.of(1, 2, 3));
    }

    @Test
    @Tag("chaos")
    @Tag("faults")
    @Tag("engines")
    void acknowledgedEntriesSurviveTwoKillsOfAllThreeAtOnce() throws Exception {
        survives(2, (admin, kill) -> List.of(1, 2, 3));
    }

    /** Chooses those who are killed at once, in the given round. */
    private interface Victims {
        List<Integer> of(ClusterAdmin admin, int kill);
    }

    /** Kills nodes, none of which hears of the end of another one. */
    private static void kill(NodeProcesses nodes, List<Integer> victims) {
        CompletableFuture.allOf(victims.stream()
                        .map(node -> CompletableFuture.runAsync(() -> nodes.kill(node)))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        assertThat(victims)
                .allSatisfy(node -> assertThat(nodes.process(node).exitStatus().orElseThrow())
                        .as("128 and SIGKILL")
                        .isEqualTo(137));
    }

    private static void restart(NodeProcesses nodes, List<Integer> victims) {
        try {
            for (int victim : victims) {
                nodes.restart(victim);
            }
            for (int victim : victims) {
                nodes.awaitListening(victim);
            }
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("nodes " + victims + " do not start again", e);
        }
    }

    private void survives(int kills, Victims victims) throws Exception {
        List<Bytes> entries = new ArrayList<>();
        for (int i = 0; i < ENTRIES_PER_KILL * (1 + kills + SPARE_ROUNDS); i++) {
            entries.add(Bytes.utf8("entry " + i + " of the kill test"));
        }
        try (NodeProcesses nodes = new NodeProcesses(
                        ProcessCluster.open(directory, false),
                        NODES,
                        List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
                        ChaosTls.settings() + RowCacheCheck.SETTING);
                ClusterAdmin admin = new ClusterAdmin(nodes.addresses(NODES), ChaosTls.FILES, PATIENCE, line -> {})) {
            nodes.launchAll(NODES);
            admin.init(NODES);
            admin.typed().createShard(SHARD, "log", List.of(), NODES, SuiteEngine.consensus());
            try (QuorateClient client =
                    QuorateClient.create(ChaosTls.client(nodes.addresses(NODES)).withTimeout(PATIENCE))) {
                LogFeed feed = new LogFeed(client.shard(SHARD), entries);
                feed.feedTo(ENTRIES_PER_KILL);
                int met = 0;
                for (int round = 0; met < kills; round++) {
                    assertThat(round)
                            .as("rounds, %s of which met a running feed", met)
                            .isLessThan(kills + SPARE_ROUNDS);
                    if (killsARunningFeed(nodes, victims.of(admin, met + 1), feed)) {
                        met++;
                    }
                    awaitAllEqual(admin);
                }
                verify(admin, nodes, entries.subList(0, feed.sent()), feed);
                RowCacheCheck.assertNoDifference(nodes, NODES);
            }
        }
    }

    /** Kills nodes while another thread feeds, and starts them again; true if the feed had not ended when they had. */
    private static boolean killsARunningFeed(NodeProcesses nodes, List<Integer> victims, LogFeed feed)
            throws Exception {
        int begin = feed.sent();
        CompletableFuture<Void> fed = CompletableFuture.runAsync(() -> feed(feed, begin + ENTRIES_PER_KILL));
        feed.awaitAnswered(begin + ENTRIES_PER_KILL / 4);
        kill(nodes, victims);
        boolean running = !fed.isDone();
        restart(nodes, victims);
        fed.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        return running;
    }

    private static void feed(LogFeed feed, int end) {
        try {
            feed.feedTo(end);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
    }

    private static List<Integer> leaderOrAnother(ClusterAdmin admin, int kill) {
        return List.of(kill % 2 == 1 ? leader(admin) : 1 + kill % NODES);
    }

    private static int leader(ClusterAdmin admin) {
        return NodeProcesses.number(admin.typed().leader(SHARD).node().value());
    }

    /** Waits until every voter answers and has the same digest at the same LSN. */
    private static void awaitAllEqual(ClusterAdmin admin) {
        Awaitility.await("all replicas equal").atMost(PATIENCE).until(() -> {
            Map<String, ReplicaResult<Digest>> digests = admin.typed().digests(SHARD);
            return digests.values().stream().noneMatch(digest -> digest.error().isPresent())
                    && digests.values().stream()
                                    .map(digest -> digest.reply().map(it -> it.lsn() + " " + it.sha256()))
                                    .collect(Collectors.toSet())
                                    .size()
                            == 1;
        });
    }

    private static void verify(ClusterAdmin admin, NodeProcesses nodes, List<Bytes> entries, LogFeed feed) {
        assertThat(feed.failed()).isEmpty();
        assertThat(feed.acknowledged()).hasSize(entries.size());
        assertThat(feed.acknowledged().values()).doesNotHaveDuplicates();
        LogCheck check = new LogCheck(admin, SHARD, entries, feed.acknowledged());
        for (String address : nodes.addresses(NODES)) {
            assertThat(check.check(address))
                    .as("replica at %s", address)
                    .isEqualTo(new LogCheck.Held(entries.size(), entries.size()));
        }
    }
}
