package io.quorate.tests.deploys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Embedded nodes, each of which runs a build of {@link Shop}. A helper that names no shard works on one of each engine. */
final class ShopCluster implements AutoCloseable {
    static final List<String> ENGINES = List.of("raft", "paxos");

    final LocalCluster nodes;
    private final Map<String, Shop.Build> builds = new ConcurrentHashMap<>();
    private int placed;

    ShopCluster(Path directory, int size) throws IOException {
        nodes = LocalCluster.embedded(directory, node -> new Shop(() -> builds.getOrDefault(node, Shop.Build.FIRST)))
                .init(size);
    }

    /** Creates a shard on each engine, and names it after that. */
    ShopCluster withShards(String... members) {
        try (ClusterAdmin admin = nodes.admin()) {
            List<NodeId> ids = Stream.of(members).map(NodeId::new).toList();
            ENGINES.forEach(engine ->
                    admin.typed().createShard(new ShardId(engine), Shop.NAME, ids, ids.size(), Consensus.of(engine)));
        }
        return this;
    }

    /** Changes what a node computes from now on, as if it had been restarted with a fresh checkpoint. */
    void swap(String node, Shop.Build build) {
        builds.put(node, build);
    }

    /** Stops a node without a checkpoint, as a kill does, and starts another build. */
    void killAndStart(String node, Shop.Build build) throws IOException {
        nodes.stop(node);
        swap(node, build);
        nodes.start(node);
    }

    void lead(String node) {
        ENGINES.forEach(shard -> nodes.eventually("leader transfer " + shard + " " + node));
    }

    /** Places orders one by one, and checks that each is accepted, or refused, as said. */
    void order(int count, String item, boolean accepted) {
        try (QuorateClient client = nodes.client()) {
            for (int i = 0; i < count; i++) {
                Bytes order = Bytes.utf8(item + " " + ++placed);
                for (String shard : ENGINES) {
                    assertThat(client.shard(new ShardId(shard)).appendAndWait(order))
                            .isInstanceOfSatisfying(
                                    Committed.class,
                                    done -> assertThat(done.result().refused()).isEqualTo(!accepted));
                }
            }
        }
    }

    int orders(String node, String shard) {
        return Integer.parseInt(nodes.shard(node, new ShardId(shard))
                .query(Bytes.EMPTY, new ReadConsistency.Eventual(), LocalCluster.TIMEOUT)
                .join()
                .value()
                .utf8());
    }

    void awaitOrders(int count, String... members) {
        for (String node : members) {
            ENGINES.forEach(shard -> await().atMost(LocalCluster.TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(orders(node, shard))
                            .as("%s on %s", shard, node)
                            .isEqualTo(count)));
        }
    }

    void awaitHalted(String node, String words) {
        ENGINES.forEach(shard -> await().atMost(LocalCluster.TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(problem(node, shard))
                        .as("%s on %s", shard, node)
                        .contains("another outcome", words)));
    }

    String problem(String node, String shard) {
        return nodes.shard(node, new ShardId(shard)).status().health().orElse("");
    }

    @Override
    public void close() throws IOException {
        nodes.close();
    }
}
