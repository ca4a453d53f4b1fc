package io.quorate.tests.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.tests.kit.Scores;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Takes an own state through the three releases of {@link Scores} by rolling restarts under load, on Raft and Paxos side by side. The nodes
 * make no checkpoint by themselves meanwhile, so only {@code shards upgrade} can end the need for the version that is dropped.
 */
@Tag("integration")
class ThreeReleasesTest {
    private static final List<ShardId> SHARDS = List.of(new ShardId("raft"), new ShardId("paxos"));
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int WRITERS_PER_SHARD = 2;
    /** Leaves the processors to the restarts and comparisons. */
    private static final Duration WRITER_PAUSE = Duration.ofMillis(15);

    @RegisterExtension
    final QuorateCluster cluster = QuorateCluster.of(node -> node.application(() -> Scores.release(1))
            .checkpointEvery(Duration.ofHours(1), 1L << 30)
            .initialShard("raft", "scores")
            .initialShard("paxos", "scores", Consensus.of("paxos")));

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Writer> writers = new ArrayList<>();
    private volatile boolean writing = true;

    /** Adds one point after another to a player of its own, so each result shows whether a write was lost or applied twice. */
    private final class Writer {
        private final ShardId shard;
        private final String player;
        private final AtomicLong acknowledged = new AtomicLong();
        private final CompletableFuture<Void> ended;

        Writer(ShardId shard, String player) {
            this.shard = shard;
            this.player = player;
            this.ended = CompletableFuture.runAsync(this::write, threads);
        }

        private void write() {
            await().forever()
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollInterval(WRITER_PAUSE)
                    .until(() -> {
                        assertThat(append(shard, "add " + player).value().utf8())
                                .isEqualTo(Long.toString(acknowledged.get() + 1));
                        acknowledged.incrementAndGet();
                        return !writing;
                    });
        }

        void awaitProgress(long before) {
            await().atMost(TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .until(() -> ended.isDone() || acknowledged.get() > before + 10);
            assertThat(ended).isNotDone();
        }
    }

    @AfterEach
    void stopWriting() {
        writing = false;
        threads.shutdownNow();
    }

    @Test
    void noReplicaStopsAndNoWriteIsLost() {
        for (ShardId shard : SHARDS) {
            for (int i = 0; i < WRITERS_PER_SHARD; i++) {
                writers.add(new Writer(shard, "player" + i));
            }
        }
        checkReplicas(1);
        SHARDS.forEach(cluster.admin().typed()::checkpoint);

        deploy(2, "total");
        // The second release must be reversible until the version is raised.
        SHARDS.forEach(cluster.admin().typed()::checkpoint);
        restart("n1", 1, 1);
        restart("n1", 2, 1);
        raise(2, "total");

        deploy(3, "double nobody");
        raise(3, "double nobody");
        cluster.names().forEach(node -> restart(node, 3, 3));

        writing = false;
        writers.forEach(writer -> writer.ended.join());
        SHARDS.forEach(this::checkScores);
    }

    private void deploy(int release, String newCommand) {
        for (String node : cluster.names()) {
            for (ShardId shard : SHARDS) {
                assertThat(cluster.admin()
                                .typed()
                                .upgradeShard(shard, OptionalInt.of(release), true)
                                .objections())
                        .isNotEmpty();
            }
            restart(node, release, release - 1);
            SHARDS.forEach(
                    shard -> assertThat(append(shard, newCommand).refused()).isTrue());
        }
    }

    private void restart(String node, int release, int versionInForce) {
        cluster.restart(node, () -> Scores.release(release));
        checkReplicas(versionInForce);
    }

    private void raise(int version, String newCommand) {
        for (ShardId shard : SHARDS) {
            assertThat(cluster.admin()
                            .typed()
                            .upgradeShard(shard, OptionalInt.empty(), false)
                            .raised())
                    .isTrue();
            assertThat(append(shard, newCommand).refused()).isFalse();
        }
        checkReplicas(version);
    }

    /** Nothing in this cluster repairs a replica, so one that has stopped keeps the status from becoming healthy. */
    private void checkReplicas(int versionInForce) {
        await().atMost(TIMEOUT).untilAsserted(() -> {
            ClusterStatus status =
                    ClusterStatus.of(NodeModules.calls(cluster.admin()).everybody());
            assertThat(status.findings()).isEmpty();
            SHARDS.forEach(shard -> assertThat(replicas(shard)).hasSize(3).allSatisfy(replica -> {
                assertThat(replica.problem()).isEmpty();
                assertThat(replica.versions().orElseThrow().applyVersion()).isEqualTo(versionInForce);
            }));
        });
        writers.stream()
                .collect(Collectors.toMap(writer -> writer, writer -> writer.acknowledged.get()))
                .forEach(Writer::awaitProgress);
        SHARDS.forEach(this::verify);
    }

    private List<ReplicaStatus> replicas(ShardId shard) {
        return cluster.admin().typed().status().stream()
                .flatMap(node -> node.replica(shard).stream())
                .toList();
    }

    /** A replica that still catches up cannot be compared. Any other result is final. */
    private void verify(ShardId shard) {
        ShardVerification found = await().atMost(TIMEOUT)
                .until(() -> cluster.admin().verify(shard), it -> it.result() != ShardVerification.Result.NOT_COMPARED);
        assertThat(found.replicas())
                .hasSize(3)
                .allSatisfy(replica -> assertThat(replica.result()).isEqualTo(ShardVerification.Result.EQUAL));
    }

    private void checkScores(ShardId shard) {
        List<Writer> ofShard =
                writers.stream().filter(writer -> writer.shard.equals(shard)).toList();
        AppendOutcome.Committed total = commit(shard, "total");
        assertThat(Long.parseLong(total.result().value().utf8()))
                .isEqualTo(ofShard.stream()
                        .mapToLong(writer -> writer.acknowledged.get())
                        .sum());
        for (String node : cluster.names()) {
            for (Writer writer : ofShard) {
                assertThat(score(node, writer, total.lsn())).isEqualTo(writer.acknowledged.get());
            }
        }
    }

    private long score(String node, Writer writer, Lsn atLeast) {
        String address = cluster.admin().typed().nodes().stream()
                .filter(info -> info.peer().node().value().equals(node))
                .findFirst()
                .orElseThrow()
                .address();
        return Long.parseLong(cluster.admin()
                .queryNode(address, writer.shard, Bytes.utf8(writer.player), atLeast)
                .utf8());
    }

    private ApplyResult append(ShardId shard, String command) {
        return commit(shard, command).result();
    }

    private AppendOutcome.Committed commit(ShardId shard, String command) {
        ShardClient client = cluster.client().shard(shard);
        AppendOutcome outcome = client.appendAndWait(Bytes.utf8(command));
        assertThat(outcome).isInstanceOf(AppendOutcome.Committed.class);
        return (AppendOutcome.Committed) outcome;
    }
}
