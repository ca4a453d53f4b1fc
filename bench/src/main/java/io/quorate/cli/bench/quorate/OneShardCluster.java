package io.quorate.cli.bench.quorate;

import io.quorate.cli.bench.system.KeyValueCluster;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Three nodes with the default settings and one shard. */
public final class OneShardCluster implements KeyValueCluster {
    private static final Logger log = LoggerFactory.getLogger(OneShardCluster.class);
    private static final ShardId SHARD = new ShardId("bench");
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final ClusterAdmin admin;
    private final QuorateClient client;
    private final ShardsTarget target;

    private OneShardCluster(ClusterAdmin admin, List<String> addresses) {
        this.admin = admin;
        this.client = QuorateClient.create(
                ClientConfig.of(addresses.toArray(String[]::new)).withTimeout(TIMEOUT));
        this.target = new ShardsTarget(List.of(client.shard(SHARD)));
    }

    /** @param application {@code kv}, {@code none} or {@code memory} */
    public static KeyValueCluster start(
            ProcessCluster processes, List<String> jvmArgs, Consensus consensus, String application)
            throws IOException, InterruptedException {
        NodeProcesses nodes = new NodeProcesses(
                processes,
                SERVERS,
                jvmArgs,
                "",
                application.equals(KvApplication.NAME) ? UnaryOperator.identity() : StatelessNode::insteadOf);
        nodes.launchAll(SERVERS);
        ClusterAdmin admin = new ClusterAdmin(nodes.addresses(SERVERS), Optional.empty(), TIMEOUT, log::info);
        try {
            admin.init(SERVERS);
            admin.createShard(SHARD, application, List.of(), SERVERS, consensus);
            return new OneShardCluster(admin, nodes.addresses(SERVERS));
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
        return NodeProcesses.number(admin.leader(SHARD).path("self").asText().split("\\.")[0]) - 1;
    }

    @Override
    public void transferTo(int server) {
        try {
            admin.transferLeadership(SHARD, new NodeId(NodeProcesses.name(server + 1)));
        } catch (AdminException e) {
            log.warn("the transfer failed: {}", e.getMessage());
        }
    }

    @Override
    public void close() {
        try (admin) {
            client.close();
        }
    }
}
