package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.Main;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Partition;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node's own pages say of it while something is really wrong with one of its shards, and once it is mended. */
@Tag("integration")
class ReadinessTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final ShardId SHARD = new ShardId("orders");
    private static final ShardId META = new ShardId("meta");
    /** A thread of Ratis that alone writes and syncs a log, before its first task. */
    private static final String LOG_THREAD = "SegmentedRaftLogWorker.runWorker";
    /** More than a replica may be behind and count as ready. */
    private static final int MANY = 1100;

    private static final int FEW = 20;

    @TempDir
    Path directory;

    /** Nodes whose application does not return from apply. */
    private final Set<String> held = ConcurrentHashMap.newKeySet();

    private LocalCluster nodes;

    @BeforeEach
    void start() throws IOException {
        nodes = LocalCluster.daemons(directory, node -> new Ledger(entry -> holdIn(node)))
                .withHttp();
        nodes.startAll(3);
        try (ClusterAdmin admin = nodes.admin()) {
            admin.init(3);
            admin.typed().createShard(SHARD, Ledger.NAME, List.of(), 3, Partition.engine());
        }
        List.of("n1", "n2", "n3").forEach(this::awaitReady);
    }

    @AfterEach
    void close() throws IOException {
        held.clear();
        CodeInjectionForTesting.remove(LOG_THREAD);
        nodes.close();
    }

    private void holdIn(String node) {
        if (held.contains(node)) {
            Awaitility.await("let go").atMost(Duration.ofMinutes(10)).until(() -> !held.contains(node));
        }
    }

    private void awaitReady(String node) {
        await(node, "is ready", 200, "\"ready\":true", "1.0");
    }

    private void awaitNotReady(String node, String reason) {
        await(node, reason, 503, reason, "0.0");
    }

    /** All three at once: between two pages a shard may have found a leader. */
    private void await(String node, String what, int status, String text, String metric) {
        Awaitility.await(node + ": " + what).atMost(LocalCluster.TIMEOUT).untilAsserted(() -> {
            HttpResponse<String> page = get(node, "/ready");
            assertThat(page.statusCode()).as(page.body()).isEqualTo(status);
            assertThat(page.body()).contains(text);
            assertThat(get(node, "/metrics").body()).contains("quorate_shard_ready{shard=\"orders\",} " + metric);
        });
    }

    private String leader() {
        return Awaitility.await("a leader")
                .atMost(LocalCluster.TIMEOUT)
                .until(
                        () -> List.of("n1", "n2", "n3").stream()
                                .filter(node -> nodes.running().containsKey(node)
                                        && nodes.shard(node, SHARD).status().leads())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private String follower() {
        String leader = leader();
        return leader.equals("n3") ? "n2" : "n3";
    }

    private void append(int entries) {
        ManagedShard leader = nodes.shard(leader(), SHARD);
        for (int i = 0; i < entries; i++) {
            LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("e" + i));
            assertThat(leader.append(record, WriteConcern.MAJORITY, LocalCluster.TIMEOUT)
                            .join())
                    .isInstanceOf(Committed.class);
        }
    }

    private String quorateStatus() {
        StringWriter out = new StringWriter();
        Main.commandLine(new PrintWriter(out, true), new PrintWriter(out, true))
                .execute("status", "--server", nodes.address("n1"));
        return out.toString();
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(120, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    @RaftOnly("holds Ratis' log thread")
    void aLogThatHangsWithoutAnyErrorIsNamedUntilItGoesOn() throws IOException {
        String slow = follower();
        String id = nodes.node(slow).identity().peer().toString();
        CountDownLatch diskIsBack = new CountDownLatch(1);
        nodes.stop(slow);
        CodeInjectionForTesting.put(LOG_THREAD, (local, remote, arguments) -> {
            if (id.equals(String.valueOf(local))) {
                await(diskIsBack);
            }
            return false;
        });
        try {
            nodes.start(slow);
            append(1);
            awaitNotReady(slow, "the Raft log hangs");
            assertThat(get(slow, "/health").statusCode()).isEqualTo(503);
            assertThat(isReady(leader())).isTrue();
        } finally {
            diskIsBack.countDown();
        }
        awaitReady(slow);
    }

    @Test
    void aReplicaThatIsFarBehindAndOneWhoseApplyHangsAreNotReady() {
        String behind = follower();
        held.add(behind);
        append(1);
        awaitNotReady(behind, "apply hangs: entries up to ");
        Awaitility.await()
                .atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(quorateStatus())
                        .contains(behind + ": apply of shard " + SHARD + " has blocked thread ", "org.awaitility."));
        append(MANY);
        awaitNotReady(behind, " entries behind: applied ");
        assertThat(isReady(leader())).isTrue();
        awaitServing(behind, 503);

        // With a second such replica the shard is down, which is no reason to keep requests away from its nodes.
        String second = Stream.of("n1", "n2", "n3")
                .filter(node -> !node.equals(behind) && !node.equals(leader()))
                .findFirst()
                .orElseThrow();
        held.add(second);
        append(1);
        awaitNotReady(second, "apply hangs: entries up to ");
        List.of("n1", "n2", "n3").forEach(node -> awaitServing(node, 200));
        assertThat(isReady(behind)).isFalse();
        held.clear();
        awaitReady(behind);
    }

    /** Ratis knows a commit index only as far as this replica's own log goes. */
    @Test
    void aReplicaWhoseLogIsFarBehindIsNotReadyAndTheClusterIsDegraded() throws IOException {
        String behind = follower();
        ManagedShard replica = nodes.shard(behind, SHARD);
        try (Partition partition = new Partition()) {
            partition.withholdBehind(
                    replica.status().self().toString(), replica.status().appliedIndex());
            append(MANY);
            awaitNotReady(behind, " entries behind: applied ");
            assertThat(isReady(leader())).isTrue();
            assertThat(quorateStatus())
                    .contains("degraded", "orders on " + behind + ": ", " entries behind; all shards serve, but not");
        }
        awaitReady(behind);
        try (Partition partition = new Partition()) {
            partition.withholdBehind(
                    replica.status().self().toString(),
                    nodes.shard(leader(), SHARD).status().appliedIndex());
            Awaitility.await()
                    .atMost(LocalCluster.TIMEOUT)
                    .until(() -> replica.status().appliedIndex() > MANY - FEW);
            append(FEW);
            assertThat(isReady(behind)).as("with an ordinary lag").isTrue();

            // After a restart, the same lag is what it has missed.
            nodes.start(behind);
            awaitNotReady(behind, " entries behind: applied ");
            assertThat(quorateStatus()).contains("replica_behind");
        }
        Awaitility.await()
                .atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(quorateStatus()).contains("healthy"));
    }

    @Test
    @RaftOnly("closes the group through a Ratis client")
    void aDivisionThatWasClosedUnderItsReplicaIsDeadUntilItIsOpenedAgain() throws IOException {
        String dead = follower();
        Divisions.close(nodes.shard(dead, SHARD), nodes.address(dead));
        awaitNotReady(dead, "closed");
        assertThat(get(dead, "/health").statusCode()).isEqualTo(503);
        assertThat(get(dead, "/metrics").body()).contains("quorate_shard_ready{shard=\"meta\",} 1.0");
        nodes.node(dead).host().orElseThrow().reopen(SHARD);
        awaitReady(dead);
        append(1);
    }

    @Test
    void aDiskBelowItsReserveIsNamedAndTheReplicaGoesOnFollowing() throws IOException {
        String full = follower();
        nodes.stop(full);
        nodes.start(full, "diskReserve: 1048576GiB");
        awaitNotReady(full, "less than the reserve of 1073741824 MiB");
        Awaitility.await("it follows all the same")
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> nodes.shard(full, META).status().leader().isPresent());
        nodes.stop(full);
        nodes.start(full);
        awaitReady(full);
    }

    @Test
    void aReplicaOfANodeThatHasLostItsLeaderAndItsMajorityIsNotReady() throws IOException {
        String alone = leader();
        nodes.stopAll(nodes.running().keySet().stream()
                .filter(node -> !node.equals(alone))
                .toList());
        awaitNotReady(alone, "no leader is known");
        assertThat(get(alone, "/health").statusCode())
                .as("nothing is wrong with itself")
                .isEqualTo(200);
        awaitServing(alone, 503);
    }

    private void awaitServing(String node, int status) {
        Awaitility.await().atMost(LocalCluster.TIMEOUT).untilAsserted(() -> {
            HttpResponse<String> page = get(node, "/serving");
            assertThat(page.statusCode()).as(page.body()).isEqualTo(status);
        });
    }

    private HttpResponse<String> get(String node, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + nodes.httpAddress(node) + path))
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    }

    private boolean isReady(String node) {
        return get(node, "/ready").statusCode() == 200;
    }
}
