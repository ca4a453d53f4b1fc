package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.fixture.NodeStarter;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.host.ShardVerification.Replica;
import io.quorate.statemachine.host.ShardVerification.Result;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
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
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Three nodes that keep no log before a checkpoint, and whose stores and disks a test may tamper with. */
final class ComparedNodes extends LocalCluster {
    final ClusterAdmin admin;
    private final Map<Path, StateStore> stores;

    /**
     * A key-value store that also writes the name of its node, which no correct application may do. The values of all nodes have one length and
     * one CRC32C, so their outcomes seem equal, and only a comparison of the states finds the difference.
     */
    private record Impure(String node) implements Application {
        @Override
        public String name() {
            return "impure";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
            Bytes name = Bytes.utf8(node);
            ByteBuffer value =
                    ByteBuffer.allocate(name.length() + Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            transaction.put(
                    Bytes.utf8("node"),
                    Bytes.wrap(value.put(name.toArray()).putInt(name.crc32c()).array()));
            return new KvApplication().apply(entry, transaction);
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return new KvApplication().query(query, view);
        }
    }

    ComparedNodes(Path directory) throws IOException {
        this(directory, new ConcurrentHashMap<>());
    }

    private ComparedNodes(Path directory, Map<Path, StateStore> stores) throws IOException {
        super(directory, NodeStarter.embedded((spec, node) -> configure(node, stores)));
        this.stores = stores;
        startAll(3);
        admin = admin();
        admin.init(3);
    }

    private static void configure(NodeBuilder node, Map<Path, StateStore> stores) {
        RatisSettings lan = RatisSettings.lan();
        StateStoreFactory rocks = new RocksDbStateStoreFactory(RocksDbMemory.lan());
        node.applications(ApplicationCatalog.of(
                        List.of(KvApplication::new, () -> new Impure(node.node().value()))))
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
                });
    }

    void start(int... nodes) throws IOException {
        for (int node : nodes) {
            start(node);
        }
    }

    void stop(int... nodes) throws IOException {
        stopAll(IntStream.of(nodes).mapToObj(node -> "n" + node).toList());
    }

    LogStatus status(int node, ShardId shard) {
        return shard("n" + node, shard).status();
    }

    StateStore store(int node, ShardId shard) {
        return stores.get(data(node).resolve("live/" + admin.find(shard).groupId()));
    }

    ShardId create(String name, String application, Consensus engine) {
        admin.typed().createShard(new ShardId(name), application, List.of(), 3, engine);
        return new ShardId(name);
    }

    /** Writes a key, and waits until all running nodes have applied it. */
    void put(ShardId shard, String key) {
        try (QuorateClient client = client()) {
            KvClient.of(client.shard(shard)).put(Bytes.utf8(key), Bytes.utf8(key));
        }
        await().atMost(TIMEOUT)
                .until(() -> running().keySet().stream()
                                .map(node -> shard(node, shard).status().applied())
                                .distinct()
                                .count()
                        == 1);
    }

    List<Result> verify(ShardId shard) {
        return admin.verify(shard).replicas().stream().map(Replica::result).toList();
    }

    void awaitEqual(ShardId shard) {
        await().atMost(TIMEOUT)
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
        super.close();
    }
}
