package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.failover.recovery.SalvageAdmin;
import io.quorate.failover.recovery.SalvagePlan;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Rebuilds a shard from the intact parts of its damaged replicas. */
@Command(
        name = "rebuild",
        description = {
            "Rebuilds a shard that cannot be repaired because too many of its replicas are damaged.",
            "",
            "It combines the intact parts of all replicas' logs, up to the first entry that none can read. A Raft or Paxos shard"
                    + " continues with that in a new generation, as after 'quorate recover', but no node is removed; all nodes must run."
                    + " A replica with further writes stays set aside, as do all of a gossip shard. After a failure or a crash, repeat it.",
            "",
            "Exits with 7 if entries are left out, or the shard is not done."
        },
        footer = {"  quorate salvage rebuild orders --dry-run", "  quorate salvage rebuild orders --yes"})
final class SalvageRebuildCommand extends OnCluster implements Callable<Integer> {

    @Parameters(paramLabel = "SHARD", description = "Its name.")
    private ShardId shard;

    @Option(names = "--dry-run", description = "Show the plan, and change nothing.")
    private boolean dryRun;

    @Option(names = "--yes", description = "Do not ask whether writes may be lost.")
    private boolean confirmed;

    private record Json(
            ShardId shard,
            boolean dryRun,
            NodeId source,
            long leftOutEntries,
            List<String> warnings,
            Optional<String> failure) {}

    @Override
    public Integer call() {
        return withAdmin(admin -> run(SalvageAdmin.of(admin, output()::progress).planRebuild(shard)))
                .status();
    }

    private ExitCode run(SalvagePlan plan) {
        String text = "shard " + shard + " continues from the state on " + plan.source()
                + (plan.leftOutEntries() == 0
                        ? " and the whole combined log"
                        : " and the combined log, without its last " + plan.leftOutEntries()
                                + " entries: no replica can read the first of them")
                + plan.warnings().stream().map(warning -> "\n  " + warning).collect(Collectors.joining());
        if (dryRun) {
            printResult(
                    new Json(shard, true, plan.source(), plan.leftOutEntries(), plan.warnings(), Optional.empty()),
                    text + "\nThis was a dry run; nothing was changed.");
            return ExitCode.OK;
        }
        if (!output().json()) {
            output().line(text);
        }
        Confirmation.of(output())
                .require(
                        confirmed,
                        "shard " + shard + " " + (plan.beginsGeneration() ? "begins a new generation," : "continues")
                                + " without writes that no replica can read");
        Optional<String> failure = plan.run();
        printResult(
                new Json(shard, false, plan.source(), plan.leftOutEntries(), plan.warnings(), failure),
                failure.map(why -> "shard " + shard + " is not done: " + why)
                        .orElse("shard " + shard
                                + " serves again; 'quorate salvage list' names any replica with further writes"));
        return failure.isEmpty() && plan.leftOutEntries() == 0 ? ExitCode.OK : ExitCode.PARTLY;
    }
}
