package io.quorate.bench.quorate;

import io.quorate.bench.system.KeyValueCluster;
import io.quorate.bench.system.ServerNetwork;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Three nodes with one shard. */
public final class OneShardCluster implements KeyValueCluster {
    private static final Logger log = LoggerFactory.getLogger(OneShardCluster.class);
    public static final ShardId SHARD = new ShardId("bench");
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    /** A voter that lags by at most this many entries has caught up. The replicas are not asked at the same instant. */
    private static final long CLOSE_ENTRIES = 2_000;

    private final NodeProcesses nodes;
    private final ClusterAdmin admin;
    private final QuorateClient client;
    private final ShardsTarget target;

    private OneShardCluster(ClusterAdmin admin, NodeProcesses nodes) {
        this.nodes = nodes;
        this.admin = admin;
        this.client = nodes.client(SERVERS, TIMEOUT);
        this.target = new ShardsTarget(List.of(client.shard(SHARD)));
    }

    /** @param application {@code kv}, {@code none}, {@code memory} or the ledger's name */
    public static OneShardCluster start(
            ProcessCluster processes, List<String> jvmArgs, String settings, Consensus consensus, String application)
            throws IOException, InterruptedException {
        return start(processes, ServerNetwork.LOOPBACK, jvmArgs, settings, consensus, application);
    }

    public static OneShardCluster start(
            ProcessCluster processes,
            ServerNetwork network,
            List<String> jvmArgs,
            String settings,
            Consensus consensus,
            String application)
            throws IOException, InterruptedException {
        NodeProcesses nodes = new NodeProcesses(
                processes,
                SERVERS,
                jvmArgs,
                settings,
                node -> (application.equals(KvApplication.NAME) ? node : StatelessNode.insteadOf(node))
                        .withLauncher(network.launcher(NodeProcesses.number(node.name()) - 1)));
        nodes.reachAt(node -> network.host(node - 1), network.clientTls());
        for (int node = 1; node <= SERVERS; node++) {
            nodes.launch(node, network.nodeSettings(node - 1));
        }
        for (int node = 1; node <= SERVERS; node++) {
            nodes.awaitListening(node);
        }
        ClusterAdmin admin = nodes.admin(SERVERS, TIMEOUT, log::info);
        try {
            admin.init(SERVERS);
            admin.typed().createShard(SHARD, application, List.of(), SERVERS, consensus);
            return new OneShardCluster(admin, nodes);
        } catch (RuntimeException e) {
            admin.close();
            throw e;
        }
    }

    @Override
    public CompletableFuture<Void> put(long key, byte[] value) {
        return target.put(key, value);
    }

    @Override
    public CompletableFuture<byte[]> get(long key) {
        return target.get(key);
    }

    @Override
    public int leader() {
        return NodeProcesses.number(admin.typed().leader(SHARD).node().value()) - 1;
    }

    @Override
    public void transferTo(int server) {
        try {
            transferOrFail(server);
        } catch (AdminException e) {
            log.warn("the transfer failed: {}", e.getMessage());
        }
    }

    public void transferOrFail(int server) {
        admin.typed().transferLeadership(SHARD, new NodeId(NodeProcesses.name(server + 1)));
    }

    public ShardClient shard() {
        return target.shards().get(0);
    }

    public NodeProcesses nodes() {
        return nodes;
    }

    @Override
    public boolean hasCaughtUp() {
        try {
            long wanted = admin.typed().leader(SHARD).appliedLsn() - CLOSE_ENTRIES;
            Stream<ReplicaStatus> replicas =
                    admin.typed().status().stream().flatMap(node -> node.replica(SHARD).stream());
            return replicas.filter(replica -> replica.appliedLsn() >= wanted).count() == SERVERS;
        } catch (AdminException notNow) {
            return false;
        }
    }

    @Override
    public void close() {
        try (admin) {
            client.close();
        }
    }
}
