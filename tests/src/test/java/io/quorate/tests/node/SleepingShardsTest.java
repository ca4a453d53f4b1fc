package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with many shards starts their stores asleep. Those serve, are compared and survive restarts like any others. */
@Tag("integration")
class SleepingShardsTest {
    private static final List<ShardId> SHARDS =
            IntStream.range(0, 36).mapToObj(i -> new ShardId("s" + i)).toList();
    private static final List<ShardId> CHECKPOINTED = SHARDS.subList(0, 4);
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    Path directory;

    @Test
    void shardsThatAreCreatedTogetherAreSpreadAndRestartWithoutOpeningADatabase() throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory)) {
            nodes.startAll(3);
            try (ClusterAdmin admin = nodes.admin()) {
                admin.init(3);
                assertThat(createTogether(admin).values()).hasSize(3).allMatch(first -> first >= 10);
                ClusterCalls calls = NodeModules.calls(admin);
                SHARDS.forEach(shard -> calls.awaitLeader(shard, calls.deadline()));
                put(nodes, "first");
                CHECKPOINTED.forEach(admin.typed()::checkpoint);
                put(nodes, "second");
            }

            nodes.stopAll();
            nodes.startAll(3);
            put(nodes, "third");

            for (String node : NODES) {
                await().atMost(LocalCluster.TIMEOUT).ignoreExceptions().untilAsserted(() -> assertHasAll(nodes, node));
            }
        }
    }

    /** Returns of how many shards each node is the first member. */
    private static Map<NodeId, Long> createTogether(ClusterAdmin admin) {
        ExecutorService callers = Executors.newFixedThreadPool(8);
        try {
            return SHARDS.stream()
                    .map(shard -> CompletableFuture.supplyAsync(
                            () -> NodeModules.calls(admin)
                                    .onMetadata(
                                            ShardOps.CREATE,
                                            ShardOps.Create.of(
                                                    shard,
                                                    "kv",
                                                    false,
                                                    List.of(),
                                                    3,
                                                    SHARDS.indexOf(shard) % 2 == 0
                                                            ? Consensus.RAFT
                                                            : Consensus.of("paxos"))),
                            callers))
                    .toList()
                    .stream()
                    .map(created -> created.join()
                            .record()
                            .descriptor()
                            .peers()
                            .get(0)
                            .id()
                            .node())
                    .collect(Collectors.groupingBy(node -> node, Collectors.counting()));
        } finally {
            callers.shutdown();
        }
    }

    private static void put(LocalCluster nodes, String key) {
        Bytes command = KvCommand.put(Bytes.utf8(key), Bytes.utf8(key)).encode();
        try (QuorateClient client = nodes.client()) {
            assertThat(SHARDS.stream()
                            .map(shard -> client.shard(shard).append(command))
                            .toList())
                    .allSatisfy(write -> assertThat(write.join()).isInstanceOf(AppendOutcome.Committed.class));
        }
    }

    private void assertHasAll(LocalCluster nodes, String node) {
        int withoutDatabase = 0;
        for (ShardId shard : SHARDS) {
            ManagedShard replica = nodes.host(node).shards().find(shard).orElseThrow();
            Bytes answer = replica.query(
                            KvQuery.prefix(Bytes.EMPTY).encode(), ReadConsistency.EVENTUAL, LocalCluster.TIMEOUT)
                    .join()
                    .value();
            assertThat(((KvResult.Page) KvResult.decode(answer)).entries())
                    .map(entry -> entry.value().utf8())
                    .containsExactly("first", "second", "third");
            Path live = directory
                    .resolve(node)
                    .resolve("live")
                    .resolve(replica.descriptor().groupId().toString());
            assertThat(live).isDirectory();
            withoutDatabase += Files.exists(live.resolve("CURRENT")) ? 0 : 1;
        }
        assertThat(withoutDatabase).isEqualTo(SHARDS.size() - CHECKPOINTED.size());
    }
}
