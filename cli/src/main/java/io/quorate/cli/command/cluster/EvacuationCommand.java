package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Failures;
import io.quorate.cli.command.support.Following;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.failover.operations.DrainOptions;
import io.quorate.failover.operations.ReplaceOptions;
import io.quorate.failover.procedure.calls.PolicyCalls;
import io.quorate.failover.procedure.calls.StoredPolicy;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.EvacuationReport;
import io.quorate.statemachine.node.NodeEvacuation;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that move everything off a node. */
abstract class EvacuationCommand extends OnCluster implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "NODE", description = "Name of the node to empty; it may be dead or alive.")
    private NodeId node;

    @Option(names = "--dry-run", description = "Show what would move, and change nothing.")
    private boolean dryRun;

    @Mixin
    private Following following;

    private record Result(
            NodeId node,
            boolean dryRun,
            boolean complete,
            boolean removed,
            long chunkBytes,
            List<EvacuationReport.Move> moves,
            List<ShardId> chunkShards,
            List<String> problems) {}

    abstract EvacuationReport run(ClusterAdmin admin, NodeEvacuation evacuation);

    /** Returns the operation that does the same in the cluster. */
    abstract Following.Request request(NodeId old);

    /** Describes a node that is still part of the cluster after a complete run. */
    abstract String outcome();

    @Override
    public Integer call() {
        following.checkDryRun(dryRun);
        return withAdmin(this::evacuate).map(this::print).orElse(ExitCode.OK.status());
    }

    private Optional<EvacuationReport> evacuate(ClusterAdmin admin) {
        NodeEvacuation evacuation = NodeEvacuation.of(admin, node);
        return dryRun
                ? Optional.of(run(admin, evacuation.dryRun()))
                : following.run(
                        admin,
                        output(),
                        request(node),
                        result -> result.reportAs(EvacuationReport.class),
                        () -> run(admin, evacuation));
    }

    private int print(EvacuationReport report) {
        printResult(json(report), text(report));
        return (report.isComplete() ? ExitCode.OK : ExitCode.PARTLY).status();
    }

    private Result json(EvacuationReport it) {
        List<String> problems = it.problems().stream().map(Failures::plain).toList();
        return new Result(
                node, dryRun, it.isComplete(), it.removed(), it.chunkBytes(), it.moves(), it.chunkShards(), problems);
    }

    private String text(EvacuationReport report) {
        List<String> lines = new ArrayList<>();
        report.moves()
                .forEach(move -> lines.add(
                        "shard " + move.shard() + ": " + move.role().name().toLowerCase(Locale.ROOT)
                                + (dryRun ? " would move to " : " moved to ") + move.target()));
        if (!report.chunkShards().isEmpty()) {
            lines.add("chunks of "
                    + report.chunkShards().stream().map(ShardId::value).collect(Collectors.joining(", "))
                    + (dryRun ? " would move" : ": " + Amount.size(report.chunkBytes()) + " written"));
        }
        report.problems().forEach(problem -> lines.add(Failures.plain(problem)));
        if (dryRun) {
            lines.add("dry run: nothing was changed");
        } else if (report.isComplete()) {
            lines.add("node " + node + " " + (report.removed() ? "is removed from the cluster" : outcome()));
        } else {
            lines.add("not finished; repeat the command when these problems are solved");
        }
        return String.join("\n", lines);
    }

    /** Moves everything to one new node. */
    @Command(
            name = "replace",
            description = {
                "Gives a new node the place of an old one in every shard, and removes the old one permanently.",
                "",
                "The new node catches up before it votes, and also receives the chunks of striped files. It needs a name and an address of"
                        + " its own, or both of the old node and an empty data directory. Each shard needs a leader.",
                "",
                "Exits with 7 if something could not move; repeat the command to continue. The timeout counts from the last progress."
            },
            footer = {"  quorate nodes replace n3 10.0.0.7:7001", "  quorate nodes replace n3 10.0.0.7:7001 --dry-run"})
    static final class Replace extends EvacuationCommand {
        @Parameters(
                index = "1",
                paramLabel = "HOST:PORT",
                converter = Converters.Address.class,
                description = "Where the new node listens.")
        private String address;

        @Override
        EvacuationReport run(ClusterAdmin admin, NodeEvacuation evacuation) {
            return evacuation.replaceWith(address);
        }

        @Override
        Following.Request request(NodeId old) {
            return Following.Request.of(ReplaceOptions.KIND, new ReplaceOptions(old, address), Map.of("node", old));
        }

        @Override
        String outcome() {
            return "at " + address + " is a member of all its shards";
        }
    }

    /** Spreads everything over the other nodes. */
    @Command(
            name = "drain",
            description = {
                "Moves all replicas and chunks of a node to the other nodes.",
                "",
                "Each replica goes to a spare, or else the least loaded node, that keeps its shard's zones apart. The node stays in the"
                        + " cluster, and gets no chunks or replacements until 'quorate nodes chunks NODE normal'.",
                "",
                "Exits with 7 if something could not move; repeat the command to continue. The timeout counts from the last progress."
            },
            footer = {"  quorate nodes drain n3 --dry-run", "  quorate nodes drain n3"})
    static final class Drain extends EvacuationCommand {
        @Override
        EvacuationReport run(ClusterAdmin admin, NodeEvacuation evacuation) {
            StoredPolicy policy = new PolicyCalls(admin).current();
            return evacuation.drain(policy.spares(), policy.maintenance());
        }

        @Override
        Following.Request request(NodeId old) {
            return Following.Request.of(DrainOptions.KIND, new DrainOptions(old), Map.of("node", old));
        }

        @Override
        String outcome() {
            return "is drained; 'quorate nodes remove' takes it out of the cluster";
        }
    }
}
