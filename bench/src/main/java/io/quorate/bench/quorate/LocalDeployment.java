package io.quorate.bench.quorate;

import io.quorate.bench.system.LaunchSettings;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.StringNode;

/**
 * Node processes on this machine, each with a replica of the shards {@code bench}, {@code bench-2} and so on.
 *
 * @param nodeSettings keys of the nodes' configuration file, with values in YAML
 */
public record LocalDeployment(int replicas, Map<String, String> nodeSettings, Optional<Path> applicationJar)
        implements Deployment {
    public static final LocalDeployment DEFAULT = new LocalDeployment(Quorate.SERVERS, Map.of(), Optional.empty());

    private static final Logger log = LoggerFactory.getLogger(LocalDeployment.class);
    private static final int MAX_REPLICAS = 7;
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(180);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    /** Shards that are created at a time. */
    private static final int CREATORS = 16;

    public LocalDeployment {
        if (replicas < 1 || replicas > MAX_REPLICAS) {
            throw new IllegalArgumentException("--replicas not in 1.." + MAX_REPLICAS + ": " + replicas);
        }
        nodeSettings = Map.copyOf(nodeSettings);
    }

    @Override
    public Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>();
        if (replicas != Quorate.SERVERS) {
            settings.put("replicas", Integer.toString(replicas));
        }
        nodeSettings.forEach((key, value) -> settings.put("node." + key, value));
        return settings;
    }

    @Override
    public boolean isLocal() {
        return true;
    }

    @Override
    public Shards open(LaunchSettings launch, QuorateSetup setup, Consensus consensus, String application)
            throws IOException, InterruptedException {
        NodeProcesses nodes = launch.nodes(replicas, configuration(setup));
        try {
            nodes.launchAll(replicas);
            try (ClusterAdmin admin = admin(nodes)) {
                admin.init(Math.min(replicas, Quorate.SERVERS));
            }
            createShards(nodes, setup, consensus, application);
            List<String> addresses = nodes.addresses(replicas);
            Stream<ClientConfig> clients = consensus.isMultiMaster()
                    ? addresses.stream().map(ClientConfig::of)
                    : Stream.of(ClientConfig.of(addresses.toArray(String[]::new)));
            return new Shards(
                    setup.shardIds(),
                    clients.map(client -> client.withTimeout(REQUEST_TIMEOUT)).toList(),
                    admin(nodes),
                    RunningQuorate.serversOf(nodes, replicas),
                    nodes::close);
        } catch (IOException | InterruptedException | RuntimeException e) {
            nodes.close();
            throw e;
        }
    }

    /** Returns the lines that all nodes share. The user's settings are checked here, so that a mistake starts no process. */
    private String configuration(QuorateSetup setup) {
        StringBuilder lines = new StringBuilder(NodeSettings.lines(nodeSettings));
        lines.append("preset: " + setup.preset() + "\n");
        applicationJar.ifPresent(jar -> lines.append(
                "applications: [" + StringNode.valueOf(jar.toAbsolutePath().toString()) + "]\n"));
        if (!nodeSettings.isEmpty()) {
            NodeSettings.check(lines.toString());
        }
        return lines.toString();
    }

    /** Creates several at a time, because each waits for its first election. */
    private void createShards(NodeProcesses nodes, QuorateSetup setup, Consensus consensus, String application) {
        Consumer<ShardId> create = shard -> {
            try (ClusterAdmin admin = admin(nodes)) {
                admin.typed().createShard(shard, application, List.of(), replicas, consensus);
                if (setup.slot()) {
                    admin.typed().changeSlot(shard, SlotCommand.of(SlotCommand.Operation.CREATE, "unread"));
                }
            }
        };
        ExecutorService creators = Executors.newFixedThreadPool(CREATORS);
        try {
            CompletableFuture.allOf(setup.shardIds().stream()
                            .map(shard -> CompletableFuture.runAsync(() -> create.accept(shard), creators))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } finally {
            creators.shutdownNow();
        }
    }

    private ClusterAdmin admin(NodeProcesses nodes) {
        return nodes.admin(replicas, ADMIN_TIMEOUT, log::info);
    }
}
