package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.failover.recovery.GossipRebuild;
import io.quorate.failover.recovery.ShardRebuild;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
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

    /**
     * A plan of either engine.
     *
     * @param run returns what is not done
     */
    private record Offer(
            NodeId source, long leftOut, List<String> warnings, String effect, Supplier<Optional<String>> run) {}

    @Override
    public Integer call() {
        return withAdmin(admin -> run(
                        admin.find(shard).consensus().isMultiMaster()
                                ? offer(new GossipRebuild(admin, output()::progress))
                                : offer(new ShardRebuild(admin, output()::progress))))
                .status();
    }

    private Offer offer(ShardRebuild rebuild) {
        ShardRebuild.Plan plan = rebuild.plan(shard);
        return new Offer(
                plan.shard().shard().peers().get(0).id().node(),
                plan.leftOut(),
                plan.shard().warnings(),
                "begins a new generation,",
                () -> Optional.ofNullable(rebuild.run(plan).failures().get(shard))
                        .map(why -> why + "; repeat this"));
    }

    private Offer offer(GossipRebuild rebuild) {
        GossipRebuild.Plan plan = rebuild.plan(shard);
        return new Offer(
                plan.source().id().node(), plan.leftOut(), plan.warnings(), "continues", () -> rebuild.run(plan)
                        .map(why -> why + "; run 'quorate repair'"));
    }

    private ExitCode run(Offer offer) {
        String text = "shard " + shard + " continues from the state on " + offer.source
                + (offer.leftOut == 0
                        ? " and the whole combined log"
                        : " and the combined log, without its last " + offer.leftOut
                                + " entries: no replica can read the first of them")
                + offer.warnings.stream().map(warning -> "\n  " + warning).collect(Collectors.joining());
        if (dryRun) {
            printResult(
                    new Json(shard, true, offer.source, offer.leftOut, offer.warnings, Optional.empty()),
                    text + "\nThis was a dry run; nothing was changed.");
            return ExitCode.OK;
        }
        if (!output().json()) {
            output().line(text);
        }
        Confirmation.of(output())
                .require(confirmed, "shard " + shard + " " + offer.effect + " without writes that no replica can read");
        Optional<String> failure = offer.run.get();
        printResult(
                new Json(shard, false, offer.source, offer.leftOut, offer.warnings, failure),
                failure.map(why -> "shard " + shard + " is not done: " + why)
                        .orElse("shard " + shard
                                + " serves again; 'quorate salvage list' names any replica with further writes"));
        return failure.isEmpty() && offer.leftOut == 0 ? ExitCode.OK : ExitCode.PARTLY;
    }
}
