package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.failover.operations.SplitOptions;
import io.quorate.failover.operations.handover.ShardSplit;
import io.quorate.failover.operations.kinds.SplitKind;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Splits a shard. */
@Command(
        name = "split",
        description = {
            "Divides the keys of a Raft or Paxos shard between two new shards, while it serves.",
            "",
            "The halves get the shard's engine and nodes. Clients of its routes wait briefly, and then use the halves. From feature level 10, the cluster finishes it without this command."
        },
        footer = "  quorate shards split users-1 --at m --into users-2,users-3 --yes")
public final class ShardsSplitCommand extends HandOverCommand {
    @Option(
            names = "--into",
            paramLabel = "SHARD",
            split = ",",
            description = "Names of the two halves. Default: SHARD-a,SHARD-b")
    private List<ShardId> halves = List.of();

    @Option(
            names = "--at",
            paramLabel = "KEY",
            converter = Converters.Text.class,
            description =
                    "The second half's first key, as text or 0x00ff. Numbers are compared as text. Default: none, for a hash route.")
    private String boundary;

    @Option(
            names = "--archive",
            paramLabel = "PLACE",
            converter = Converters.Place.class,
            description = "For an archived shard: each half is archived to PLACE/NAME. Default: none.")
    private String archives;

    @Override
    public void run() {
        if (!halves.isEmpty() && (halves.size() != 2 || halves.get(0).equals(halves.get(1)))) {
            throw new CommandFailure(ExitCode.USAGE, "--into needs two different names, not " + halves);
        }
        if (boundary != null && boundary.matches("-?[0-9]+")) {
            output().progress(
                            "keys are compared as text, even numbers, so 10 and 100 come before 2; to spread them evenly, use a hash route");
        }
        confirm("shard " + shard() + " takes no more writes, and only clients that use a route find its halves;"
                + " roles on this shard alone do not cover them");
        SplitOptions options = new SplitOptions(
                shard(),
                halves,
                Optional.ofNullable(boundary),
                Optional.ofNullable(archives).map(ArchiveOptions::forNodes),
                maxPauseMillis());
        withAdmin(admin -> {
                    InThisProcess own = new InThisProcess(
                            progress -> SplitKind.result(
                                    new ShardSplit(admin, shard(), progress).run(SplitKind.request(options))),
                            progress -> new ShardSplit(admin, shard(), progress).abort());
                    return execute(admin, SplitOptions.KIND, options, Optional.empty(), own);
                })
                .run();
    }
}
