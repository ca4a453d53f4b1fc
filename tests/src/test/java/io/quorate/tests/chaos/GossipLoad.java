package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.local.ReplicaReads;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Digest;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvWriteException;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Writers that put distinct keys and increment one counter at all replicas of a gossip shard, with concern ONE. One thread controls it. */
final class GossipLoad implements AutoCloseable {

    static final ShardId SHARD = new ShardId("carts");
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Bytes COUNTER = Bytes.utf8("counter");
    private static final Bytes VALUE = Bytes.wrap(new byte[1000]);
    private static final int WRITERS_PER_NODE = 16;

    private final ChaosCluster cluster;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<QuorateClient> clients = new ArrayList<>();
    private final List<CompletableFuture<Void>> writers = new ArrayList<>();

    /** The node that took each put whose increment was acknowledged too. */
    private final Map<Bytes, String> acknowledged = new ConcurrentHashMap<>();

    private final AtomicLong keys = new AtomicLong();
    private final AtomicLong sentIncrements = new AtomicLong();

    /** The clients that are writing, each with its node. */
    private final Map<QuorateClient, String> connections = new ConcurrentHashMap<>();

    /** Creates the shard. */
    GossipLoad(ChaosCluster cluster) {
        this.cluster = cluster;
        cluster.admin().typed().createShard(SHARD, "kv", List.of(), ChaosCluster.NODES, Consensus.GOSSIP);
    }

    /** Starts writers at each node. */
    void start() {
        IntStream.rangeClosed(1, ChaosCluster.NODES)
                .mapToObj(NodeProcesses::name)
                .forEach(this::connect);
    }

    private void connect(String node) {
        String address = cluster.nodes().address(NodeProcesses.number(node));
        QuorateClient client =
                QuorateClient.create(ChaosTls.client(List.of(address)).withTimeout(Duration.ofSeconds(5)));
        clients.add(client);
        connections.put(client, node);
        for (int i = 0; i < WRITERS_PER_NODE; i++) {
            writers.add(CompletableFuture.runAsync(() -> write(client, node), threads));
        }
    }

    /** Writes until the load stops or the client has moved to another replica. */
    private void write(QuorateClient client, String wanted) {
        ShardClient shard = client.shard(SHARD);
        while (connections.containsKey(client)) {
            Bytes key = Bytes.utf8("key" + keys.incrementAndGet());
            try {
                NodeId node = KvClient.of(shard)
                        .put(key, VALUE)
                        .receipt()
                        .orElseThrow()
                        .replica();
                sentIncrements.incrementAndGet();
                MultiMasterClient.of(shard).increment(COUNTER, 1);
                acknowledged.put(key, node.value());
                if (!node.value().equals(wanted)) {
                    connections.remove(client);
                }
            } catch (KvWriteException notAcknowledged) {
                // The checks allow such a write to be present or absent.
            }
        }
    }

    /** Waits until each of the nodes has acknowledged so many more puts. A node whose clients have moved away gets new ones. */
    void awaitPuts(int count, String... nodes) {
        Set<Bytes> before = acknowledged();
        for (String node : nodes) {
            Awaitility.await("puts at " + node)
                    .atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() -> {
                        if (!connections.containsValue(node)) {
                            connect(node);
                        }
                        return acknowledged.entrySet().stream()
                                        .filter(put -> put.getValue().equals(node) && !before.contains(put.getKey()))
                                        .count()
                                >= count;
                    });
        }
    }

    Set<Bytes> acknowledged() {
        return new HashSet<>(acknowledged.keySet());
    }

    /** Stops requiring any other writes than these. */
    void retain(Set<Bytes> required) {
        acknowledged.keySet().retainAll(required);
    }

    void stop() {
        connections.clear();
        writers.forEach(CompletableFuture::join);
        writers.clear();
        clients.forEach(QuorateClient::close);
        clients.clear();
    }

    /** Returns the acknowledged keys that a replica lacks. */
    Set<Bytes> missingAt(String address) {
        Set<Bytes> missing = acknowledged();
        ReplicaReads.all(cluster.admin(), SHARD, address).stream()
                .filter(state -> state.value().equals(Optional.of(VALUE)))
                .forEach(state -> missing.remove(state.key()));
        return missing;
    }

    boolean hasConverged() {
        List<String> digests = cluster.admin().typed().digests(SHARD).values().stream()
                .map(digest -> digest.reply().map(Digest::sha256).orElse(""))
                .filter(digest -> !digest.isEmpty())
                .toList();
        return digests.size() == ChaosCluster.NODES && Set.copyOf(digests).size() == 1;
    }

    /** Waits for equal digests, and requires each acknowledged write once on every replica. */
    void assertNothingLost() {
        Awaitility.await("equal digests")
                .atMost(TIMEOUT)
                .ignoreException(AdminException.class)
                .until(this::hasConverged);
        for (String address : cluster.addresses()) {
            assertThat(missingAt(address)).as("lost at " + address).isEmpty();
            assertThat(ReplicaReads.state(cluster.admin(), SHARD, address, COUNTER)
                            .orElseThrow()
                            .counter()
                            .orElseThrow())
                    .isBetween((long) acknowledged.size(), sentIncrements.get());
        }
    }

    @Override
    public void close() {
        threads.shutdown();
        stop();
    }
}
