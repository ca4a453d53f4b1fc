package io.quorate.cli.bench.quorate;

import io.quorate.cli.bench.system.LaunchSettings;
import io.quorate.cli.bench.system.RunningSystem;
import io.quorate.cli.bench.system.SystemUnderTest;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Three node processes, and shards {@code bench}, {@code bench-2} ... that apply to the key-value machine. */
public final class Quorate implements SystemUnderTest {
    private static final Logger log = LoggerFactory.getLogger(Quorate.class);
    static final int SERVERS = 3;
    private static final Duration PATIENCE = Duration.ofSeconds(180);
    /** Shards that are created at a time. */
    private static final int CREATORS = 16;

    private final QuorateSetup setup;

    private final Consensus consensus;

    /** With Raft. */
    public Quorate(QuorateSetup setup) {
        this(setup, Consensus.RAFT);
    }

    public Quorate(QuorateSetup setup, Consensus consensus) {
        this.setup = setup;
        this.consensus = consensus;
    }

    @Override
    public String name() {
        return consensus.equals(Consensus.RAFT) ? "quorate" : "quorate-" + consensus.engine();
    }

    @Override
    public String description() {
        String how = setup.equals(QuorateSetup.DEFAULT) && consensus.equals(Consensus.RAFT)
                ? "product defaults"
                : settings().entrySet().stream()
                        .map(setting -> setting.getKey() + " " + setting.getValue())
                        .collect(Collectors.joining(", "));
        return "Quorate, " + how + ", key-value machine applying to RocksDB, 1,000,000 keys (100,000 for reads)";
    }

    @Override
    public Map<String, String> settings() {
        Map<String, String> settings = new LinkedHashMap<>(setup.byName());
        if (!consensus.equals(Consensus.RAFT)) {
            settings.put("consensus", consensus.engine());
            settings.putAll(consensus.options());
        }
        if (consensus.isMultiMaster()) {
            settings.put("consistency", "eventual");
            settings.put("concern", "one");
            settings.put("writers", "spread over all replicas");
        }
        return settings;
    }

    @Override
    public RunningSystem start(LaunchSettings settings) throws IOException, InterruptedException {
        NodeProcesses nodes = settings.nodes(SERVERS, "preset: " + setup.preset() + "\n");
        try {
            nodes.launchAll(SERVERS);
            ClusterAdmin admin = nodes.admin(SERVERS, PATIENCE, log::info);
            admin.init(SERVERS);
            createShards(nodes.addresses(SERVERS));
            return new RunningQuorate(nodes, SERVERS, admin, setup, consensus.isMultiMaster());
        } catch (IOException | InterruptedException | RuntimeException e) {
            nodes.close();
            throw e;
        }
    }

    /** Several at a time: each waits for its first election. */
    private void createShards(List<String> addresses) {
        ExecutorService creators = Executors.newFixedThreadPool(CREATORS);
        try {
            CompletableFuture.allOf(setup.shardIds().stream()
                            .map(shard -> CompletableFuture.runAsync(() -> createShard(addresses, shard), creators))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } finally {
            creators.shutdownNow();
        }
    }

    private void createShard(List<String> addresses, ShardId shard) {
        try (ClusterAdmin admin = new ClusterAdmin(addresses, Optional.empty(), PATIENCE, log::info)) {
            admin.typed().createShard(shard, "kv", List.of(), SERVERS, consensus);
            if (setup.slot()) {
                admin.typed().changeSlot(shard, SlotCommand.of(SlotCommand.Operation.CREATE, "unread"));
            }
        }
    }
}
