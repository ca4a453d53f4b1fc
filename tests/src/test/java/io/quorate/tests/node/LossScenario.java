package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.recovery.ClusterRecovery;
import io.quorate.failover.recovery.RecoveryResult;
import io.quorate.failover.recovery.plan.RecoveryPlan;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.raft.RatisShardHost;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A cluster whose nodes are about to be lost, with shards of numbered keys. Nodes are named in lists like {@code "n1 n2"}. */
final class LossScenario implements AutoCloseable {
    static final Consensus PAXOS = Consensus.of("paxos");

    final LocalCluster nodes;
    final ClusterAdmin admin;
    final QuorateClient client;

    LossScenario(Path directory, String names) throws IOException {
        this(LocalCluster.embedded(directory, name -> new LogApplication()), names);
    }

    LossScenario(LocalCluster nodes, String names) throws IOException {
        this.nodes = nodes;
        nodes.startAll(List.of(names.split(" ")));
        admin = nodes.admin();
        admin.init(ids(names).size());
        client = nodes.client();
    }

    static List<NodeId> ids(String names) {
        return Stream.of(names.split(" ")).map(NodeId::new).toList();
    }

    void start(String names) throws IOException {
        for (NodeId node : ids(names)) {
            nodes.start(node.value());
        }
    }

    void stop(String names) throws IOException {
        nodes.stopAll(List.of(names.split(" ")));
    }

    ShardId create(String name, Consensus consensus, String members) {
        ShardId shard = new ShardId(name);
        admin.typed().createShard(shard, KvApplication.NAME, ids(members), 1, consensus);
        return shard;
    }

    RatisShardHost host(String node) {
        return nodes.host(node);
    }

    LogStatus status(String node, ShardId shard) {
        return host(node).shards().find(shard).orElseThrow().status();
    }

    /** Values are large enough to be coded, and for a few to fill a page of a log. */
    private static Bytes value(int key) {
        return Bytes.utf8(String.valueOf(key % 10).repeat(150_000));
    }

    /** Writes keys, and waits until a node has them. */
    void put(ShardId shard, int from, int to, String node) {
        IntStream.range(from, to)
                .forEach(key -> KvClient.of(client.shard(shard))
                        .withConcern(WriteConcern.MAJORITY)
                        .put(Bytes.utf8("k" + key), value(key)));
        awaitCaughtUp(shard, node);
    }

    void awaitCaughtUp(ShardId shard, String node) {
        long index = admin.typed().leader(shard).committedIndex();
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(LocalCluster.TIMEOUT)
                .ignoreExceptions()
                .until(() -> status(node, shard).appliedIndex() >= index);
    }

    void assertHas(ShardId shard, int keys) {
        for (int key = 0; key < keys; key++) {
            assertThat(KvClient.of(client.shard(shard))
                            .get(Bytes.utf8("k" + key))
                            .map(KvEntry::value))
                    .as("key %d of %s", key, shard)
                    .contains(value(key));
        }
    }

    String members(ShardId shard) {
        return admin.members(shard).roles().toString();
    }

    RecoveryPlan plan(String lost) {
        return new ClusterRecovery(admin, line -> {}).plan(Set.copyOf(ids(lost)));
    }

    RecoveryResult recover(String lost, Consumer<String> progress) {
        return new ClusterRecovery(admin, progress).recover(plan(lost));
    }

    @Override
    public void close() throws IOException {
        client.close();
        admin.close();
        nodes.close();
    }
}
