package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.failover.recovery.RecoveryResult;
import io.quorate.failover.recovery.ShardRebuild;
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
            "Rebuilds a Raft or Paxos shard that has no majority because its replicas are damaged.",
            "",
            "It combines the intact parts of all replicas' logs, up to the first entry that none can read. The shard continues with"
                    + " that in a new generation, as after 'quorate recover', but no node is removed. A replica with further writes"
                    + " stays set aside. All nodes must run. After a failure or a crash, repeat it.",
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
        return withAdmin(admin -> run(new ShardRebuild(admin, output()::progress)))
                .status();
    }

    private ExitCode run(ShardRebuild rebuild) {
        ShardRebuild.Plan plan = rebuild.plan(shard);
        NodeId source = plan.shard().shard().peers().get(0).id().node();
        List<String> warnings = plan.shard().warnings();
        String text = "shard " + shard + " continues from the state on " + source
                + (plan.leftOut() == 0
                        ? " and the whole combined log"
                        : " and the combined log, without its last " + plan.leftOut()
                                + " entries: no replica can read the first of them")
                + warnings.stream().map(warning -> "\n  " + warning).collect(Collectors.joining());
        if (dryRun) {
            printResult(
                    new Json(shard, true, source, plan.leftOut(), warnings, Optional.empty()),
                    text + "\nThis was a dry run; nothing was changed.");
            return ExitCode.OK;
        }
        if (!output().json()) {
            output().line(text);
        }
        Confirmation.of(output())
                .require(
                        confirmed,
                        "shard " + shard + " begins a new generation, without writes that no replica can read");
        RecoveryResult result = rebuild.run(plan);
        Optional<String> failure = Optional.ofNullable(result.failures().get(shard));
        printResult(
                new Json(shard, false, source, plan.leftOut(), warnings, failure),
                failure.map(why -> "shard " + shard + " is not done: " + why + "; repeat this")
                        .orElse("shard " + shard
                                + " serves again; 'quorate salvage list' names any replica with further writes"));
        return failure.isEmpty() && plan.leftOut() == 0 ? ExitCode.OK : ExitCode.PARTLY;
    }
}
