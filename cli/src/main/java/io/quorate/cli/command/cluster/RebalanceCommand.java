package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Failures;
import io.quorate.cli.command.support.Following;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.failover.FailoverAdmin;
import io.quorate.failover.RebalanceReport;
import io.quorate.failover.operations.RebalanceOptions;
import io.quorate.failover.plan.ReplicaMove;
import io.quorate.statemachine.node.ClusterAdmin;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Evens out the nodes' replicas. */
@Command(
        name = "rebalance",
        description = {
            "Spreads the shards' voters over all nodes by number and size, and keeps their zones apart.",
            "",
            "One replica moves at a time. The shard meta, witnesses, observers and chunks stay. Spares, drained nodes, nodes in maintenance"
                    + " and nodes with only witnesses or observers are left out.",
            "",
            "Exits with 7 if something could not move; repeat the command to continue. The timeout counts from the last progress."
        },
        footer = {"  quorate nodes rebalance --dry-run", "  quorate nodes rebalance"})
final class RebalanceCommand extends OnCluster implements Callable<Integer> {

    @Option(names = "--dry-run", description = "Show what would move, and change nothing.")
    private boolean dryRun;

    @Mixin
    private Following following;

    private record Result(boolean dryRun, boolean complete, List<ReplicaMove> moves, List<String> problems) {}

    @Override
    public Integer call() {
        following.checkDryRun(dryRun);
        return withAdmin(this::run).map(this::print).orElse(ExitCode.OK.status());
    }

    private Optional<RebalanceReport> run(ClusterAdmin admin) {
        Supplier<RebalanceReport> here = () -> FailoverAdmin.of(admin).rebalance(dryRun, output()::progress);
        Following.Request request = Following.Request.of(RebalanceOptions.KIND, new RebalanceOptions(), Map.of());
        return dryRun
                ? Optional.of(here.get())
                : following.run(admin, output(), request, result -> result.reportAs(RebalanceReport.class), here);
    }

    private int print(RebalanceReport report) {
        List<String> problems = report.problems().stream().map(Failures::plain).toList();
        List<String> lines = new ArrayList<>();
        for (ReplicaMove move : report.moves()) {
            lines.add("shard " + move.shard() + " (" + Amount.size(move.sizeBytes())
                    + (dryRun ? ") would move from " : ") moved from ") + move.from() + " to " + move.to());
        }
        lines.addAll(problems);
        if (dryRun) {
            lines.add("dry run: nothing was changed");
        } else {
            lines.add(
                    report.isComplete()
                            ? "the nodes are as balanced as their zones and roles allow"
                            : "not finished; repeat the command when these problems are solved");
        }
        printResult(new Result(dryRun, report.isComplete(), report.moves(), problems), String.join("\n", lines));
        return (report.isComplete() ? ExitCode.OK : ExitCode.PARTLY).status();
    }
}
