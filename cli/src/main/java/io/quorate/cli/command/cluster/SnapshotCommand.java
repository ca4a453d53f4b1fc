package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.CommandFailure;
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
                "Exits with 7 if a member failed, with 5 if all did. With --purge, it exits with 7 if any member may keep a deleted row."
            },
            footer = "  quorate snapshot take orders")
    public static final class Take extends OnShards {
        @Option(
                names = "--purge",
                description =
                        "Also remove deleted rows, the earlier log and the stored results of commands from the members' disks.")
        private boolean purge;

        @Option(
                names = "--discard-journals",
                description =
                        "With --purge, also delete the journals of messages, which repair a shard that goes back.")
        private boolean discardJournals;

        @Override
        public void run() {
            if (discardJournals && !purge) {
                throw new CommandFailure(ExitCode.USAGE, "--discard-journals needs --purge");
            }
            Map<String, ReplicaResult<Logged>> taken =
                    ask(admin -> purge ? admin.purge(shard(), discardJournals) : admin.checkpoint(shard()));
            StringBuilder text = new StringBuilder();
            taken.forEach((node, answer) -> text.append(String.format(
                    Locale.ROOT,
                    "%-10s %s%n",
                    node,
                    answer.reply()
                            .map(at -> "lsn " + at.lsn())
                            .or(answer::error)
                            .orElseThrow())));
            taken.values().stream()
                    .flatMap(answer -> answer.reply().stream())
                    .flatMap(at -> at.warnings().stream())
                    .distinct()
                    .forEach(output()::note);
            printResult(
                    Map.of("shard", shard(), "nodes", EachReplica.json(taken)),
                    text.toString().stripTrailing());
            ExitCode code = code(taken.values());
            exitWith(purge && code != ExitCode.OK ? ExitCode.PARTLY : code);
        }

        public static ExitCode code(Collection<ReplicaResult<Logged>> answers) {
            long failed = answers.stream()
                    .filter(answer -> answer.error().isPresent())
                    .count();
            return failed == 0 ? ExitCode.OK : failed < answers.size() ? ExitCode.PARTLY : ExitCode.UNAVAILABLE;
        }
    }
}
