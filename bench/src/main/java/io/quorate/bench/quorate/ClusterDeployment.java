package io.quorate.bench.quorate;

import io.quorate.bench.system.LaunchSettings;
import io.quorate.cli.command.support.ClusterOptions;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** A user's running cluster. Each run gets a new scratch shard, unless the user has named a shard. */
public final class ClusterDeployment implements Deployment {
    private final ClusterOptions cluster;
    private final Optional<ShardDescriptor> named;
    private final int replicas;
    private final Consumer<String> progress;
    private final List<ScratchShard> scratchShards = new ArrayList<>();

    /** @param named an existing shard, to which the user has agreed to write */
    public ClusterDeployment(
            ClusterOptions cluster, Optional<ShardDescriptor> named, int replicas, Consumer<String> progress) {
        this.cluster = cluster;
        this.named = named;
        this.replicas = replicas;
        this.progress = progress;
    }

    @Override
    public Map<String, String> settings() {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("server", String.join(",", cluster.servers()));
        settings.put(
                "replicas",
                Integer.toString(named.map(shard -> shard.peers().size()).orElse(replicas)));
        named.ifPresent(shard -> settings.put("shard", shard.shard().value()));
        return settings;
    }

    @Override
    public boolean isLocal() {
        return false;
    }

    @Override
    public Shards open(LaunchSettings launch, QuorateSetup setup, Consensus consensus, String application) {
        if (named.isPresent()) {
            return connect(named.get(), () -> {});
        }
        ScratchShard scratch = new ScratchShard(cluster, progress);
        scratchShards.add(scratch);
        try {
            ShardDescriptor shard = scratch.create(application, replicas, consensus);
            int placed = shard.peers().size();
            if (placed < replicas) {
                throw new CommandFailure(
                        ExitCode.REFUSED,
                        "the cluster can place only " + placed + " of " + replicas + " replicas; pass --replicas "
                                + placed);
            }
            return connect(shard, scratch::close);
        } catch (RuntimeException e) {
            scratch.close();
            throw e;
        }
    }

    /** Whether the removal of a scratch shard failed. The user has then been told how to remove it. */
    public boolean hasLeftovers() {
        return scratchShards.stream().anyMatch(ScratchShard::mayExist);
    }

    private Shards connect(ShardDescriptor shard, Runnable cleanup) {
        return new Shards(
                List.of(shard.shard()),
                List.of(cluster.clientConfig(shard, cluster.timeout())),
                cluster.openAdmin(shard, progress),
                List.of(),
                cleanup);
    }
}
