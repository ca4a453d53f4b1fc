package io.quorate.bench.command;

import io.quorate.bench.quorate.ClusterDeployment;
import io.quorate.bench.quorate.Deployment;
import io.quorate.bench.quorate.LocalDeployment;
import io.quorate.bench.workload.GeneratedLoad;
import io.quorate.cli.command.support.ClusterOptions;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** The options that say where the measured shard runs. A mixin. */
final class BenchDeployment {
    @Option(
            names = "--replicas",
            paramLabel = "N",
            defaultValue = "3",
            converter = Converters.Count.class,
            description = "How many local nodes to start or, with --server, how many replicas the scratch shard has."
                    + " Default: ${DEFAULT-VALUE} nodes.")
    private int replicas;

    @Option(
            names = "--node-setting",
            paramLabel = "KEY=VALUE",
            description =
                    "A key of the local nodes' configuration file, such as memory=1GiB; may be repeated. Default: none.")
    private Map<String, String> nodeSettings = Map.of();

    @Option(
            names = "--shard",
            paramLabel = "SHARD",
            description =
                    "With --server, write to this existing shard. Without --server, local nodes are measured, even if"
                            + " QUORATE_SERVER is set. Default: a scratch shard, which is removed.")
    private ShardId shard;

    @Option(names = "--yes", description = "Do not ask before writing to the shard that --shard names.")
    private boolean confirmed;

    @Mixin
    private ClusterOptions cluster;

    private Optional<ClusterDeployment> used = Optional.empty();

    /** Keeps QUORATE_SERVER from being parsed. The address is never used, because only an explicit --server selects a cluster. */
    static final class IgnoreServerVariable implements IDefaultValueProvider {
        @Override
        public String defaultValue(ArgSpec argument) {
            return argument instanceof OptionSpec option && option.longestName().equals("--server")
                    ? "127.0.0.1:1"
                    : null;
        }
    }

    int replicas() {
        return replicas;
    }

    Deployment local(Optional<GeneratedLoad> load) {
        return new LocalDeployment(replicas, nodeSettings, load.flatMap(GeneratedLoad::applicationJar));
    }

    Deployment onCluster(Optional<ShardDescriptor> named, ReportOutput output) {
        used = Optional.of(new ClusterDeployment(cluster, named, replicas, output::progress));
        return used.get();
    }

    /** Returns the shard that the user named, once it has proved suitable and the user has confirmed. */
    Optional<ShardDescriptor> confirmedShard(String application, ReportOutput output) {
        if (shard == null) {
            return Optional.empty();
        }
        if (shard.equals(ShardId.METADATA)) {
            throw new CommandFailure(
                    ExitCode.USAGE, "shard " + shard + " is the cluster's own, and cannot be measured");
        }
        ShardDescriptor found = cluster.find(output::progress, shard);
        if (!found.application().equals(application)) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "shard " + shard + " has application '" + found.application() + "', but the workload is for '"
                            + application + "'");
        }
        if (found.consensus().isMultiMaster()) {
            throw new CommandFailure(ExitCode.USAGE, "shard " + shard + " uses gossip; --shard needs Raft or Paxos");
        }
        output.confirmation()
                .require(
                        confirmed,
                        "the benchmark writes to shard " + shard + ", may overwrite its data, and undoes nothing");
        return Optional.of(found);
    }

    boolean hasLeftovers() {
        return used.filter(ClusterDeployment::hasLeftovers).isPresent();
    }
}
