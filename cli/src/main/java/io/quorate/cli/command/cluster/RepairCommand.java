package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Following;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.cli.command.support.OnShards;
import io.quorate.failover.operations.RepairOptions;
import io.quorate.failover.operations.RepairReport;
import io.quorate.failover.operations.kinds.RepairProcedure;
import io.quorate.failover.procedure.LocalRun;
import io.quorate.failover.procedure.Memo;
import io.quorate.statemachine.cluster.admin.RouteShards;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Refills damaged and missing replicas. */
@Command(
        name = "repair",
        description = {
            "Refills damaged and missing replicas, wiped nodes, missing voters and lost chunks.",
            "",
            "Each replica leaves its shard and joins it as a new member, while the shard serves. The damaged files are deleted only if"
                    + " the shard proves to have all their writes. Otherwise, and for a closed gossip replica, they stay set aside for"
                    + " 'quorate salvage'.",
            "",
            "Exits with 7 if something could not be checked or repaired."
        },
        footer = {"  quorate repair", "  quorate repair orders --node n2", "  quorate repair --scrub --dry-run"})
public final class RepairCommand extends OnCluster implements Callable<Integer> {
    @Parameters(
            paramLabel = "SHARD",
            arity = "0..1",
            description = OnShards.NAME + " Default: all shards, and wiped nodes.")
    private ShardId shard;

    @Option(names = "--node", paramLabel = "NODE", description = "Repair only this node. Default: all nodes")
    private NodeId node;

    @Option(
            names = "--scrub",
            description = "Also read all checkpoints, closed log segments and chunks, at full speed.")
    private boolean scrub;

    @Option(names = "--dry-run", description = "Only show what needs a repair.")
    private boolean dryRun;

    @Mixin
    private Following following;

    private record Repair(
            String kind, NodeId node, Optional<ShardId> shard, String reason, boolean repaired, String detail) {}

    private record Json(boolean dryRun, boolean complete, List<Repair> repairs, List<String> problems) {}

    @Override
    public Integer call() {
        following.checkDryRun(dryRun);
        List<RepairReport> reports = withAdmin(admin -> chosen(admin).stream()
                .flatMap(each -> repair(admin, each).stream())
                .toList());
        return reports.isEmpty() ? ExitCode.OK.status() : print(reports);
    }

    /** Returns the shard of each repair; an empty one stands for all. */
    private List<Optional<ShardId>> chosen(ClusterAdmin admin) {
        if (shard == null) {
            return List.of(Optional.empty());
        }
        List<ShardId> shards = RouteShards.named(NodeModules.calls(admin), shard);
        if (shards.size() > 1 && following.detaches()) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--detach starts one repair: " + RouteShards.notAShard(shard, shards));
        }
        return shards.stream().map(Optional::of).toList();
    }

    private Optional<RepairReport> repair(ClusterAdmin admin, Optional<ShardId> chosen) {
        RepairOptions options = new RepairOptions(chosen, Optional.ofNullable(node), scrub);
        Supplier<RepairReport> here = () -> LocalRun.run(
                new RepairProcedure(admin, options, dryRun, Memo.inMemory(), output()::progress), output()::progress);
        if (dryRun) {
            return Optional.of(here.get());
        }
        try {
            return following.run(
                    admin,
                    output(),
                    Following.Request.of(RepairOptions.KIND, options, Map.of()),
                    result -> result.reportAs(RepairReport.class),
                    here);
        } catch (AdminException e) {
            // The steps make their own access checks, and a repair that finds nothing to do needs no operator.
            if (following.detaches() || admin.mayHaveChanged() || e.kind() != AdminError.PERMISSION_DENIED) {
                throw e;
            }
            return Optional.of(here.get());
        }
    }

    private int print(List<RepairReport> reports) {
        List<String> problems =
                reports.stream().flatMap(it -> it.problems().stream()).toList();
        boolean complete = reports.stream().allMatch(RepairReport::complete);
        List<Repair> repairs = new ArrayList<>();
        List<String> lines = new ArrayList<>(problems);
        for (RepairReport.Repair it :
                reports.stream().flatMap(report -> report.repairs().stream()).toList()) {
            repairs.add(new Repair(it.kind(), it.node(), it.shard(), it.reason(), it.repaired(), it.detail()));
            lines.add(it.subject() + ": " + (dryRun || it.repaired() ? "" : "not repaired: ") + it.detail());
        }
        printResult(
                new Json(dryRun, complete, repairs, problems),
                lines.isEmpty() ? "nothing needs a repair" : String.join(System.lineSeparator(), lines));
        return (complete ? ExitCode.OK : ExitCode.PARTLY).status();
    }
}
