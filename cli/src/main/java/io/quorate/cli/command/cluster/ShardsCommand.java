package io.quorate.cli.command.cluster;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quorate.cli.command.recovery.ShardsSplitCommand;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.ConflictOptions;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.EngineOptions;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.cli.command.support.PlacementOptions;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.LogVersions;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shards of the cluster. */
@Command(
        name = "shards",
        description = {
            "Lists, creates, upgrades, splits, trims, configures and removes shards, and lets halted ones go on.",
            "",
            "A shard is a replicated log with an application, such as 'kv' (keys and values) or 'log' (entries under"
                    + " their LSN)."
        },
        footer = {
            "  quorate shards create orders --application kv",
            "  quorate shards list",
            "  quorate shards upgrade orders --dry-run",
            "  quorate shards remove orders --yes"
        },
        subcommands = {
            ShardsCommand.ListShards.class,
            ShardsCommand.Create.class,
            ShardsUpgradeCommand.class,
            ShardsSplitCommand.class,
            ShardsClaimCommand.class,
            ShardsTrimCommand.class,
            ShardsIdempotencyCommand.class,
            ShardsSkipCommand.class,
            ShardsReconcileCommand.class,
            ShardsRemoveCommand.class
        })
public final class ShardsCommand extends CommandGroup {
    /** Names of the nodes that have a shard, each behind a space. */
    private static String members(ShardInfo record) {
        return record.descriptor().peers().stream()
                .map(peer -> " " + peer.id().node())
                .collect(Collectors.joining());
    }

    /** Lists. */
    @Command(
            name = "list",
            description =
                    "Lists the shards, their applications and the versions in force, states, engines and members.",
            footer = "  quorate shards list --json")
    static final class ListShards extends OnCluster implements Runnable {
        private record Row(@JsonUnwrapped ShardInfo record, Optional<LogVersions> versions, String consensus) {}

        @Override
        public void run() {
            List<Row> shards = withAdmin(ListShards::withVersions);
            StringBuilder text = new StringBuilder();
            for (Row row : shards) {
                ShardDescriptor descriptor = row.record().descriptor();
                text.append(String.format(
                        Locale.ROOT,
                        "%-20s %-8s version %-4s generation %-4d %-9s %-6s on%s%n",
                        descriptor.shard(),
                        descriptor.application(),
                        row.versions()
                                .map(its -> String.valueOf(its.applyVersion()))
                                .orElse("?"),
                        descriptor.generation().value(),
                        row.record().state(),
                        descriptor.consensus(),
                        members(row.record())));
            }
            printResult(Map.of("shards", shards), text.toString().stripTrailing());
        }

        /** The versions in force are the leaders' to tell; a shard without a leader has none here. */
        private static List<Row> withVersions(ClusterAdmin admin) {
            Map<ShardId, Optional<LogVersions>> versions = new HashMap<>();
            admin.typed().status().stream()
                    .flatMap(node -> node.shards().stream())
                    .filter(ReplicaStatus::knowsMembers)
                    .forEach(replica -> versions.put(replica.shard(), replica.versions()));
            return admin.typed().shards().stream()
                    .map(record -> new Row(
                            record,
                            versions.getOrDefault(record.descriptor().shard(), Optional.empty()),
                            record.descriptor().consensus().engine()))
                    .toList();
        }
    }

    /** Creates. */
    @Command(
            name = "create",
            description = {
                "Creates a shard and waits until it has a leader.",
                "",
                "Goes on where an interrupted creation stopped; a no-op for a shard that exists with the same application and engine."
            },
            footer = {
                "  quorate shards create orders --application kv",
                "  quorate shards create audit --application log --nodes n1,n2,n3",
                "  quorate shards create ledger --consensus paxos",
                "  quorate shards create carts --consensus gossip --conflicts siblings"
            })
    static final class Create extends OnCluster implements Runnable {
        @Parameters(paramLabel = "SHARD", description = "Name: lower-case letters, digits, dashes.")
        private ShardId shard;

        @Option(
                names = "--application",
                paramLabel = "NAME",
                defaultValue = "kv",
                converter = Converters.Text.class,
                description = "kv, log, or another application that the nodes have loaded. Default: ${DEFAULT-VALUE}")
        private String application;

        @Mixin
        private PlacementOptions placement;

        @Mixin
        private EngineOptions engine;

        @Mixin
        private ConflictOptions conflicts;

        @Override
        public void run() {
            Consensus consensus = conflicts.apply(engine.consensus());
            ShardInfo created = ask(
                    admin -> admin.createShard(shard, application, placement.nodes(), placement.replicas(), consensus));
            boolean existed = created.state() == ShardInfo.State.ACTIVE;
            printResult(created, "shard " + shard + (existed ? " exists already, on" + members(created) : " is ready"));
        }
    }
}
