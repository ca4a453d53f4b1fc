package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.host.ShardVerification.Replica;
import io.quorate.statemachine.host.ShardVerification.Result;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Three nodes that keep no log before a checkpoint, and whose stores and disks a test may tamper with. */
final class ComparedNodes implements AutoCloseable {
    final ClusterAdmin admin;
    private final Path directory;
    private final List<String> addresses =
            FreePorts.pick(3).stream().map(port -> "127.0.0.1:" + port).toList();
    private final Map<Integer, QuorateNode> running = new TreeMap<>();
    private final Map<Path, StateStore> stores = new ConcurrentHashMap<>();

    /** A key-value store that also writes the number of its node, which no correct application may do. */
    private record Impure(int node) implements Application {
        @Override
        public String name() {
            return "impure";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
            transaction.put(Bytes.utf8("node"), Bytes.utf8("n" + node));
            return new KvApplication().apply(entry, transaction);
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return new KvApplication().query(query, view);
        }
    }

    ComparedNodes(Path directory) throws IOException {
        this.directory = directory;
        start(1, 2, 3);
        admin = new ClusterAdmin(addresses, Optional.empty(), Nodes.PATIENCE, line -> {});
        admin.init(3);
    }

    void start(int... nodes) throws IOException {
        RatisSettings lan = RatisSettings.lan();
        for (int node : nodes) {
            StateStoreFactory rocks = new RocksDbStateStoreFactory(RocksDbMemory.lan());
            running.put(
                    node,
                    QuorateNode.builder("n" + node, address(node), data(node))
                            .applications(ApplicationCatalog.of(List.of(KvApplication::new, () -> new Impure(node))))
                            .raft(new RatisSettings(
                                    lan.electionTimeoutMin(),
                                    lan.electionTimeoutMax(),
                                    lan.segmentBytes(),
                                    lan.writeBufferBytes(),
                                    lan.appenderBytes(),
                                    lan.cachedSegmentBytes(),
                                    0,
                                    0,
                                    lan.batches(),
                                    lan.sendDelay()))
                            .stores((live, checkpoint) -> {
                                stores.put(live, rocks.open(live, checkpoint));
                                return stores.get(live);
                            })
                            .start());
        }
    }

    void stop(int... nodes) throws IOException {
        for (int node : nodes) {
            running.remove(node).close();
        }
    }

    String address(int node) {
        return addresses.get(node - 1);
    }

    Path data(int node) {
        return directory.resolve("n" + node);
    }

    LogStatus status(int node, ShardId shard) {
        return running.get(node).host().orElseThrow().find(shard).orElseThrow().status();
    }

    StateStore store(int node, ShardId shard) {
        return stores.get(data(node).resolve("live/" + admin.find(shard).groupId()));
    }

    ShardId create(String name, String application, Consensus engine) {
        admin.createShard(new ShardId(name), application, List.of(), 3, engine);
        return new ShardId(name);
    }

    QuorateClient client() {
        return QuorateClient.create(
                ClientConfig.of(addresses.toArray(String[]::new)).withTimeout(Nodes.PATIENCE));
    }

    /** Writes a key, and waits until all running nodes have applied it. */
    void put(ShardId shard, String key) {
        try (QuorateClient client = client()) {
            KvClient.of(client.shard(shard)).put(Bytes.utf8(key), Bytes.utf8(key));
        }
        await().atMost(Nodes.PATIENCE)
                .until(() -> running.keySet().stream()
                                .map(node -> status(node, shard).applied())
                                .distinct()
                                .count()
                        == 1);
    }

    List<Result> verify(ShardId shard) {
        return admin.verify(shard).replicas().stream().map(Replica::result).toList();
    }

    void awaitEqual(ShardId shard) {
        await().atMost(Nodes.PATIENCE)
                .untilAsserted(() -> assertThat(admin.verify(shard)).matches(found -> found.result() == Result.EQUAL));
    }

    List<SetAsideReplica> setAside(int node, ShardId shard) {
        return new SetAsideDirectory(data(node))
                .list().stream()
                        .filter(kept -> kept.shard().name().equals(shard.value()))
                        .toList();
    }

    /** Takes the steps that the reason of a stopped replica names. */
    void rebuild(int node, ShardId shard) {
        admin.removePeer(shard, new NodeId("n" + node));
        admin.addPeer(shard, address(node), true);
        awaitEqual(shard);
    }

    @Override
    public void close() throws IOException {
        admin.close();
        for (QuorateNode node : running.values()) {
            node.close();
        }
    }
}
