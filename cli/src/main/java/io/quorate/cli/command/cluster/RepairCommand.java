package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Following;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.failover.operations.RepairOptions;
import io.quorate.failover.operations.RepairReport;
import io.quorate.failover.operations.kinds.RepairProcedure;
import io.quorate.failover.procedure.LocalRun;
import io.quorate.failover.procedure.Memo;
import io.quorate.statemachine.node.ClusterAdmin;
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
    @Parameters(paramLabel = "SHARD", arity = "0..1", description = "Its name. Default: all shards, and wiped nodes.")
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
        return withAdmin(this::repair).map(this::print).orElse(ExitCode.OK.status());
    }

    private Optional<RepairReport> repair(ClusterAdmin admin) {
        RepairOptions options = new RepairOptions(Optional.ofNullable(shard), Optional.ofNullable(node), scrub);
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

    private int print(RepairReport report) {
        List<Repair> repairs = new ArrayList<>();
        List<String> lines = new ArrayList<>(report.problems());
        for (RepairReport.Repair it : report.repairs()) {
            repairs.add(new Repair(it.kind(), it.node(), it.shard(), it.reason(), it.repaired(), it.detail()));
            lines.add(it.subject() + ": " + (dryRun || it.repaired() ? "" : "not repaired: ") + it.detail());
        }
        printResult(
                new Json(dryRun, report.complete(), repairs, report.problems()),
                lines.isEmpty() ? "nothing needs a repair" : String.join(System.lineSeparator(), lines));
        return (report.complete() ? ExitCode.OK : ExitCode.PARTLY).status();
    }
}
