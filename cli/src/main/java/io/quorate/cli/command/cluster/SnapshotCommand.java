package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnShards;
import io.quorate.statemachine.cluster.admin.EachReplica;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Logged;
import io.quorate.statemachine.cluster.protocol.AdminReplies.ReplicaResult;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Snapshots of a shard. */
@Command(
        name = "snapshot",
        description = "Makes a shard's state durable, so that the consensus log up to it can be deleted.",
        footer = "  quorate snapshot take orders",
        subcommands = SnapshotCommand.Take.class)
public final class SnapshotCommand extends CommandGroup {
    /** Takes one. */
    @Command(
            name = "take",
            description = {
                "Writes a checkpoint on every member of a shard that can be reached, and prints the LSN of each.",
                "",
                "Earlier segments of the consensus log are deleted, except for the open one and a tail from which a"
                        + " lagging member can catch up: the last 10,000 consensus entries or 64 MiB, whichever is less"
                        + " (many-shards: 1,000 or 4 MiB), and eight times as much while a member lacks them.",
                "",
                "Exits with 7 if a member failed, with 5 if all did."
            },
            footer = "  quorate snapshot take orders")
    public static final class Take extends OnShards {
        @Option(
                names = "--purge",
                description = "Also remove deleted rows and the whole earlier log from the disks. Only for Raft.")
        private boolean purge;

        @Override
        public void run() {
            Map<String, ReplicaResult<Logged>> taken =
                    ask(admin -> purge ? admin.purge(shard()) : admin.checkpoint(shard()));
            StringBuilder text = new StringBuilder();
            taken.forEach((node, answer) -> text.append(String.format(
                    Locale.ROOT,
                    "%-10s %s%n",
                    node,
                    answer.reply()
                            .map(at -> "lsn " + at.lsn())
                            .or(answer::error)
                            .orElseThrow())));
            printResult(
                    Map.of("shard", shard(), "nodes", EachReplica.json(taken)),
                    text.toString().stripTrailing());
            exitWith(code(taken.values()));
        }

        public static ExitCode code(Collection<ReplicaResult<Logged>> answers) {
            long failed = answers.stream()
                    .filter(answer -> answer.error().isPresent())
                    .count();
            return failed == 0 ? ExitCode.OK : failed < answers.size() ? ExitCode.PARTLY : ExitCode.UNAVAILABLE;
        }
    }
}
