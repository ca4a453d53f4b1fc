package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.statemachine.cluster.metadata.SkipInfo;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Skips an entry that the application cannot apply. */
@Command(
        name = "skip",
        description = {
            "Makes all replicas of a shard skip one entry that their application cannot apply.",
            "",
            "A replica whose apply function throws halts at that entry, and 'quorate status' shows its"
                    + " LSN. If you can, fix the application and restart. Otherwise this command lets the shard continue: the"
                    + " entry keeps its LSN, its writer is told that it was skipped, and the state does not change.",
            "",
            "Refused if a member has applied the entry; rebuild the halted replicas from the others instead (peers"
                    + " remove, then peers add). A skip cannot be undone.",
            "",
            "Also refused if a member does not answer, so start it. It cannot be removed first, because halted"
                    + " replicas elect no leader. If it is permanently lost, name it with --without: the others, which must be a"
                    + " majority, continue and remove it from the shard."
        },
        footer = {
            "  quorate shards skip orders --lsn 4711 --yes",
            "  quorate shards skip orders --lsn 4711 --without n3 --yes"
        })
final class ShardsSkipCommand extends OnCluster implements Runnable {
    @Parameters(paramLabel = "SHARD", description = "Its name.")
    private ShardId shard;

    @Option(
            names = "--lsn",
            paramLabel = "LSN",
            required = true,
            converter = Converters.Position.class,
            description = "LSN of the entry, as 'quorate status' names it.")
    private Lsn lsn;

    @Option(
            names = "--without",
            paramLabel = "NODE",
            split = ",",
            description =
                    "Members that are permanently lost and need not agree. If one of them had applied the entry and told a client so,"
                            + " that is lost. Default: none")
    private List<NodeId> without = List.of();

    @Option(
            names = "--primary-lost",
            description = "Let a standby skip the entry, although its primary has applied it. That write is lost.")
    private boolean primaryLost;

    @Option(names = "--yes", description = "Do not ask before discarding the entry.")
    private boolean confirmed;

    @Override
    public void run() {
        Confirmation.of(output()).require(confirmed, loss());
        SkipInfo record = ask(admin -> primaryLost
                ? admin.skipEntryOfLostPrimary(shard, lsn, Set.copyOf(without))
                : admin.skipEntry(shard, lsn, Set.copyOf(without)));
        printResult(record, "entry " + lsn + " of shard " + shard + " is skipped on all replicas");
    }

    private String loss() {
        String entry = "what entry " + lsn + " of shard " + shard + " says will be lost";
        return without.isEmpty()
                ? entry
                : entry + ", even if " + join(without, " or ") + " applied it and acknowledged that; "
                        + join(without, " and ")
                        + " will be no member any more, and must not come back with the present disk";
    }

    private static String join(List<NodeId> nodes, String delimiter) {
        return nodes.stream().map(NodeId::value).collect(Collectors.joining(delimiter));
    }
}
