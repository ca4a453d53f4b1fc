package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.failover.recovery.ClusterRecovery;
import io.quorate.failover.recovery.RecoveryResult;
import io.quorate.failover.recovery.plan.RecoveryPlan;
import io.quorate.topology.NodeId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Continues without nodes that are permanently lost. */
@Command(
        name = "recover",
        description = {
            "Makes the cluster writable again after a majority of its nodes is permanently lost.",
            "",
            "It shows what each survivor has, and asks. A shard that lost its majority then continues with all that is in the survivors'"
                    + " logs. Writes that reached only lost nodes are lost, even if they were acknowledged. The lost nodes are removed from"
                    + " all shards and from the cluster, and can never rejoin. If their disks still exist, start them instead."
                    + " If no survivor has the metadata, it is rebuilt from what the survivors serve.",
            "",
            "Keep all survivors running; no leader is needed. It is refused if a lost node answers, or another node does not. After a"
                    + " failure or a crash, repeat it. The exit code is 7 if a shard has no survivor or could not be recovered."
        },
        footer = {"  quorate recover --lost n2,n3 --dry-run", "  quorate recover --lost n2,n3 --yes"})
public final class RecoverCommand extends OnCluster implements Callable<Integer> {
    @Option(
            names = "--lost",
            paramLabel = "NODE",
            split = ",",
            required = true,
            description = "All nodes that are permanently lost.")
    private List<NodeId> lost;

    @Option(names = "--dry-run", description = "Show the plan, and change nothing.")
    private boolean dryRun;

    @Option(names = "--yes", description = "Do not ask whether writes may be lost.")
    private boolean confirmed;

    @Override
    public Integer call() {
        return withAdmin(admin -> run(new ClusterRecovery(admin, output()::progress)))
                .status();
    }

    private ExitCode run(ClusterRecovery recovery) {
        RecoveryPlan plan = recovery.plan(Set.copyOf(lost));
        if (dryRun) {
            printResult(
                    RecoveryReport.json(plan),
                    RecoveryReport.text(plan) + "\nThis was a dry run; nothing was changed.");
            return ExitCode.OK;
        }
        if (!output().json()) {
            output().line(RecoveryReport.text(plan));
        }
        Confirmation.of(output())
                .require(
                        confirmed,
                        "the nodes " + plan.named() + " can never rejoin, and writes that only they have will be lost");
        RecoveryResult result = recovery.recover(plan);
        printResult(RecoveryReport.json(result), RecoveryReport.text(result));
        return result.isComplete() ? ExitCode.OK : ExitCode.PARTLY;
    }
}
