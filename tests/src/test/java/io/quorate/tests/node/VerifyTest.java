package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.host.ShardVerification.Replica;
import io.quorate.statemachine.host.ShardVerification.Result;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.shard.compare.ReplicaComparisons;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The comparison of states finds real differences, and no others. */
@Tag("integration")
class VerifyTest {
    @TempDir
    private Path directory;

    private ComparedNodes nodes;

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    @BeforeEach
    void start() throws IOException {
        nodes = new ComparedNodes(directory);
    }

    /** Has a node coordinate the comparison of a range that holds one key. */
    private List<Result> compareNextKey(int node, ShardId shard) {
        return nodes
                .host("n" + node)
                .shards()
                .comparisons()
                .compareNextRange(nodes.admin.find(shard).groupId(), 1)
                .orElseThrow()
                .replicas()
                .stream()
                .map(Replica::result)
                .toList();
    }

    @Test
    void aReplicaWithADamagedStateIsSetAsideAndCanBeRebuiltOnEveryEngine() throws IOException {
        for (String engine : List.of("raft", "paxos", "gossip")) {
            ShardId shard = nodes.create(engine, "kv", Consensus.of(engine));
            nodes.put(shard, "first");
            nodes.put(shard, "lost");
            nodes.put(shard, "other");
            assertThat(nodes.verify(shard)).containsOnly(Result.EQUAL).hasSize(3);
            StateStore store = nodes.store(1, shard);
            StateBatch damage = new StateBatch();
            damage.delete(Keyspace.USER, Bytes.utf8(engine.equals("gossip") ? "klost" : "lost"));
            store.write(damage, store.position());

            List<Result> found = List.of();
            for (int key = 0; key < 3 && !found.contains(Result.DIFFERENT); key++) {
                found = compareNextKey(2 + key % 2, shard);
            }
            assertThat(found).containsExactly(Result.DIFFERENT, Result.EQUAL, Result.EQUAL);
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> nodes.setAside(1, shard).size() == 1);
            assertThat(nodes.verify(shard)).containsExactly(Result.DIFFERENT, Result.EQUAL, Result.EQUAL);
            assertThat(nodes.setAside(1, shard).get(0).reason())
                    .contains("peers add " + shard + " " + nodes.address(1));
            nodes.rebuild(1, shard);
        }
        assertThat(ReplicaComparisons.differing(nodes.data(1))).isEqualTo(3);
        nodes.stop(3);
        assertThat(nodes.admin.verify())
                .hasSize(4)
                .allSatisfy(found -> assertThat(found.replicas())
                        .extracting(Replica::result)
                        .containsExactly(Result.EQUAL, Result.EQUAL, Result.NOT_COMPARED));
    }

    @Test
    void anImpureApplyIsFoundInTheBackgroundAndStopsNoReplicaWithoutAMajority() throws IOException {
        ShardId shard = nodes.create("s", "impure", Consensus.RAFT);
        nodes.put(shard, "a");

        await().atMost(LocalCluster.TIMEOUT.multipliedBy(3))
                .until(() -> ReplicaComparisons.differing(nodes.data(3)) == 1);
        nodes.stop(3);
        nodes.start(3);
        assertThat(nodes.status(3, shard).health().orElseThrow()).contains("states differ", "quorate verify s");
        nodes.put(shard, "b");
        assertThat(nodes.verify(shard)).containsOnly(Result.DISPUTED);
        nodes.admin.removePeer(shard, new NodeId("n3"));
        assertThat(nodes.verify(shard)).containsExactly(Result.DISPUTED, Result.DISPUTED);
        nodes.admin.removePeer(shard, new NodeId("n2"));
        assertThat(nodes.verify(shard)).containsExactly(Result.EQUAL);
        assertThat(nodes.status(1, shard).health()).isEmpty();
        assertThat(ReplicaComparisons.differing(nodes.data(3))).isZero();
    }

    @Test
    void busyShardsWithAWitnessOrWithCodingAreFoundEqual() {
        ShardId witnessed = nodes.create("witnessed", "kv", Consensus.RAFT);
        nodes.admin.removePeer(witnessed, new NodeId("n3"));
        nodes.admin.addPeer(witnessed, nodes.address(3), Role.WITNESS);
        for (ShardId shard : List.of(
                witnessed, nodes.create("coded", "kv", Consensus.of("paxos").with(Consensus.CODING, "2")))) {
            AtomicBoolean done = new AtomicBoolean();
            try (QuorateClient client = nodes.client()) {
                KvClient kv = KvClient.of(client.shard(shard));
                IntConsumer put = i -> kv.put(Bytes.utf8("k" + i % 20), Bytes.utf8(i + "v".repeat(70_000)));
                IntStream.range(0, 20).forEach(put);
                CompletableFuture<Void> writer = CompletableFuture.runAsync(
                        () -> IntStream.iterate(0, i -> !done.get(), i -> i + 1).forEach(put));
                for (int i = 0; i < 5; i++) {
                    assertThat(nodes.admin.verify(shard).replicas())
                            .hasSize(shard == witnessed ? 2 : 3)
                            .allMatch(replica -> replica.result() == Result.EQUAL && replica.keys() == 20);
                }
                done.set(true);
                writer.join();
            }
        }
    }
}
