package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.codahale.metrics.Gauge;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.authority.ShardFact;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas that get no ticks and have no open store still do all that others do. */
@Tag("integration")
class IdleShardsTest {
    private static final int KEPT_OPEN = 16;
    private static final Bytes KEY = Bytes.utf8("k");
    private static final List<ShardId> SHARDS = IntStream.range(0, KEPT_OPEN + 4)
            .mapToObj(i -> new ShardId("s" + i))
            .toList();
    private static final ShardId TIMED = new ShardId("timed");

    @TempDir
    Path directory;

    /** Stores its last command. An empty one starts a timer that stays pending. */
    private static final class Register implements Application {
        @Override
        public String name() {
            return "register";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            if (entry.payload().isEmpty()) {
                state.timers().schedule(KEY, entry.timestampMillis() + 3_600_000, KEY);
            }
            state.put(KEY, entry.payload());
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView state) {
            return state.get(KEY).orElse(Bytes.EMPTY);
        }
    }

    private static ShardHost host(LocalCluster nodes, String name) {
        return nodes.host(name).shards();
    }

    private static List<ShardId> active(ShardHost host) {
        return host.served().active().stream()
                .map(replica -> replica.descriptor().shard())
                .filter(shard -> !shard.equals(ShardId.METADATA))
                .toList();
    }

    private static void eventually(ThrowingRunnable check) {
        await().atMost(LocalCluster.TIMEOUT).ignoreExceptions().untilAsserted(check);
    }

    @Test
    void idleReplicasKeepTheirDeadlinesFencesAndData() throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, name -> new Register())) {
            nodes.startAll(3);
            try (ClusterAdmin admin = nodes.admin();
                    QuorateClient client = nodes.client()) {
                admin.init(3);
                for (ShardId shard : SHARDS) {
                    Consensus engine = SHARDS.indexOf(shard) % 4 == 3 ? Consensus.RAFT : Consensus.of("paxos");
                    NodeModules.calls(admin)
                            .onMetadata(
                                    ShardOps.CREATE,
                                    ShardOps.Create.of(shard, "register", false, List.of(), 3, engine));
                }
                admin.typed().createShard(TIMED, "register", List.of(), 3, SuiteEngine.consensus());
                client.shard(TIMED).appendAndWait(Bytes.EMPTY);
                ShardHost host = host(nodes, "n1");
                writeAndReadOn(host, client, KEY);
                eventually(() -> assertThat(active(host)).containsExactly(TIMED));
                // A comparison of the replicas may open a store meanwhile. A status or a gauge that opens one does so
                // every time.
                eventually(() -> {
                    assertThat(host.idleStores().openCount()).isEqualTo(KEPT_OPEN);
                    NodeModules.calls(admin).everybody();
                    host.all()
                            .forEach(replica -> replica.metrics().getMetrics().values().stream()
                                    .filter(Gauge.class::isInstance)
                                    .forEach(gauge -> ((Gauge<?>) gauge).getValue()));
                    assertThat(host.idleStores().openCount()).isEqualTo(KEPT_OPEN);
                });

                checkDeadline(host);
                loseClosedStores();
                writeAndReadOn(host, client, Bytes.utf8("later"));
                eventually(() -> assertThat(active(host)).containsExactly(TIMED));
                checkFence(host);
            }
        }
    }

    private static void writeAndReadOn(ShardHost host, QuorateClient client, Bytes value) {
        for (ShardId shard : SHARDS) {
            assertThat(client.shard(shard).appendAndWait(value)).isInstanceOf(AppendOutcome.Committed.class);
        }
        eventually(() -> assertThat(SHARDS)
                .map(shard -> host.find(shard)
                        .orElseThrow()
                        .query(KEY, ReadConsistency.EVENTUAL, LocalCluster.TIMEOUT)
                        .join()
                        .value())
                .containsOnly(value));
    }

    /** The read waits for longer than a replica takes to become idle. */
    private static void checkDeadline(ShardHost host) {
        CompletableFuture<Lsn> read = host.find(SHARDS.get(0))
                .orElseThrow()
                .readBarrier(new ReadConsistency.Session(new Lsn(1000)), Duration.ofSeconds(6));
        assertThat(active(host)).contains(SHARDS.get(0));
        assertThatThrownBy(() -> read.get(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .hasCauseInstanceOf(ReadUnavailableException.class);
    }

    /** Only an opening reads this file. */
    private void loseClosedStores() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("n1").resolve("live"))) {
            List<Path> current = files.filter(file -> file.endsWith("CURRENT")).toList();
            assertThat(current).hasSizeGreaterThan(SHARDS.size());
            for (Path file : current) {
                Files.writeString(file, "damaged");
            }
        }
    }

    private static void checkFence(ShardHost host) {
        ShardFact later = ShardFact.of(Generation.FIRST.next(), ShardFact.Stage.ACTIVE, 0, Map.of());
        host.authority().learn(ClusterFacts.decided(Generation.FIRST, Map.of(SHARDS.get(1), later), Set.of()));
        eventually(() -> assertThat(host.find(SHARDS.get(1))).isEmpty());
    }
}
