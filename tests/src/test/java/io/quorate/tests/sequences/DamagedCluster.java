package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Three nodes whose files a test damages, with the keys that each shard has acknowledged. */
final class DamagedCluster implements AutoCloseable {
    final Path directory = Disk.scratch();
    final List<Machine> nodes = new Site("n", 3, "", directory).machines;
    final Map<String, ShardDescriptor> shards = new LinkedHashMap<>();
    private final String[] addresses = nodes.stream().map(Machine::address).toArray(String[]::new);
    private final Map<String, Set<String>> acknowledged = new TreeMap<>();
    private int keys;

    DamagedCluster() {
        start(nodes);
        run("init");
        note("meta");
    }

    ClusterAdmin admin() {
        return ClusterAdmin.of(addresses);
    }

    ShardDescriptor descriptor(String shard) {
        try (ClusterAdmin admin = admin()) {
            return admin.find(new ShardId(shard));
        }
    }

    private void note(String shard) {
        shards.put(shard, descriptor(shard));
    }

    void create(String shard, String engine, String application) {
        try (ClusterAdmin admin = admin()) {
            admin.typed().createShard(new ShardId(shard), application, List.of(), 3, Consensus.of(engine));
        }
        note(shard);
        acknowledged.put(shard, new TreeSet<>());
    }

    void start(List<Machine> stopped) {
        stopped.forEach(node -> Disk.call(() -> {
            node.start();
            return node;
        }));
    }

    /** Stops the nodes side by side. */
    void stopAll() {
        CompletableFuture.allOf(nodes.stream()
                        .map(node -> CompletableFuture.runAsync(node::stop, task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    Reply attempt(String command) {
        return Reply.of(command + " --server " + String.join(",", addresses));
    }

    String run(String command) {
        Reply reply = attempt(command + " --timeout 40s");
        assertThat(reply.code()).as("%s: %s", command, reply.text()).isZero();
        return reply.text();
    }

    /** Writes some keys to every shard. */
    void write() {
        try (QuorateClient client =
                QuorateClient.create(ClientConfig.of(addresses).withTimeout(Waiting.LIMIT))) {
            acknowledged.forEach((shard, written) -> {
                KvClient kv = KvClient.of(client.shard(new ShardId(shard))).withConcern(WriteConcern.MAJORITY);
                for (int i = 0; i < 3; i++) {
                    String key = "k" + keys++ + "x00000000";
                    kv.put(Bytes.utf8(key), Bytes.utf8(key));
                    written.add(key);
                }
            });
        }
    }

    /** Returns one file of each kind that belongs to a replica alone. */
    Map<String, Path> filesOf(Machine node, String shard) {
        return Harm.kinds(
                node.directory,
                "shards/" + shard + ".shard|(?!set-aside|.*/cut-).*"
                        + shards.get(shard).groupId() + ".*");
    }

    /** Waits until each replica that answers has exactly the acknowledged keys, and until at least so many answer. */
    void awaitKeys(int replicas) {
        await().atMost(Waiting.LIMIT).untilAsserted(() -> {
            nodes.forEach(Machine::refresh);
            acknowledged.forEach((shard, written) -> assertThat(
                            nodes.stream().flatMap(node -> node.keys(shard).stream()))
                    .as(shard)
                    .hasSizeGreaterThanOrEqualTo(replicas)
                    .containsOnly(written));
        });
    }

    List<SetAsideReplica> setAside(Machine node) {
        return new SetAsideDirectory(node.directory).list();
    }

    String salvage(SetAsideReplica copy) {
        Path file = directory.resolve(copy.id());
        Reply read = attempt("salvage read " + copy.id() + " --save " + file);
        assertThat(file).as(read.text()).exists();
        return Disk.contents(file);
    }

    /** Only the copies of gossip replicas may outlast a repair. */
    void discardGossipCopies() {
        nodes.stream().flatMap(node -> setAside(node).stream()).forEach(copy -> {
            assertThat(copy.shard().engine()).as(copy.toString()).isEqualTo("gossip");
            run("salvage discard " + copy.id() + " --yes");
        });
    }

    /** Only a gossip replica can lose writes here. */
    void acknowledgeLosses() {
        try (ClusterAdmin admin = admin()) {
            for (PossibleLoss loss : admin.typed().possibleLosses()) {
                assertThat(shards.get(loss.shard().value()).consensus().isMultiMaster())
                        .as(loss.toString())
                        .isTrue();
                admin.typed().acknowledgeLoss(loss.id());
            }
        }
    }

    void awaitHealthy() {
        await().atMost(Waiting.LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> run("status"));
    }

    @Override
    public void close() {
        stopAll();
        Disk.delete(directory);
    }
}
