package io.quorate.cli.command.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.TwoClusters;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.local.ReplicaReads;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Digest;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvWriteException;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.KeyState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills all replicas of a gossip shard with SIGKILL while each of them takes writes. */
@Tag("integration")
class GossipKillTest {
    private static final ShardId SHARD = new ShardId("carts");
    private static final Bytes COUNTER = Bytes.utf8("counter");
    private static final int NODES = 3;

    private final Set<Bytes> acknowledged = ConcurrentHashMap.newKeySet();
    private final AtomicLong counted = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();

    @TempDir
    private Path directory;

    @Test
    void acknowledgedWritesSurviveAndNoIncrementCountsTwice() throws Exception {
        List<String> jvmArgs = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
        ExecutorService threads = Executors.newCachedThreadPool();
        try (NodeProcesses nodes =
                        new NodeProcesses(ProcessCluster.open(directory.resolve("nodes"), true), NODES, jvmArgs, "");
                ClusterAdmin admin =
                        new ClusterAdmin(nodes.addresses(NODES), Optional.empty(), TwoClusters.PATIENCE, line -> {})) {
            nodes.found(admin, NODES, NODES);
            admin.typed().createShard(SHARD, "kv", List.of(), NODES, Consensus.GOSSIP);
            List<CompletableFuture<Void>> writers = nodes.addresses(NODES).stream()
                    .map(address -> CompletableFuture.runAsync(() -> writeUntilFailure(address), threads))
                    .toList();
            await().atMost(TwoClusters.PATIENCE).until(() -> counted.get() >= 100);

            IntStream.rangeClosed(1, NODES).forEach(nodes::kill);
            writers.forEach(CompletableFuture::join);
            for (int node = 1; node <= NODES; node++) {
                nodes.restart(node);
            }

            await().atMost(TwoClusters.PATIENCE)
                    .ignoreException(AdminException.class)
                    .untilAsserted(() -> {
                        for (String address : nodes.addresses(NODES)) {
                            List<KeyState> states = ReplicaReads.all(admin, SHARD, address);
                            assertThat(states).extracting(KeyState::key).containsAll(acknowledged);
                            assertThat(states.stream()
                                            .mapToLong(state -> state.counter().orElse(0))
                                            .sum())
                                    .isBetween(counted.get(), counted.get() + unknown.get());
                        }
                        assertThat(admin.typed().digests(SHARD).values().stream()
                                        .map(digest -> digest.reply()
                                                .map(Digest::sha256)
                                                .orElse(""))
                                        .distinct())
                                .hasSize(1);
                    });
        } finally {
            threads.shutdownNow();
        }
    }

    private void writeUntilFailure(String address) {
        try (QuorateClient client =
                QuorateClient.create(ClientConfig.of(address).withTimeout(Duration.ofSeconds(10)))) {
            for (int i = 0; ; i++) {
                Bytes key = Bytes.utf8(address + "/" + i);
                KvClient.of(client.shard(SHARD)).put(key, key);
                acknowledged.add(key);
                MultiMasterClient.of(client.shard(SHARD)).increment(COUNTER, 1);
                counted.incrementAndGet();
            }
        } catch (KvWriteException failure) {
            if (failure.mayHaveHappened()) {
                unknown.incrementAndGet();
            }
        }
    }
}
