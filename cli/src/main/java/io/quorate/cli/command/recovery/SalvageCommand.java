package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.ClusterOptions;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Failures;
import io.quorate.cli.command.support.Output;
import io.quorate.failover.operations.salvage.SalvageSource;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists, reads and deletes the replicas that nodes have set aside. */
@Command(
        name = "salvage",
        description = {
            "Reads writes out of replicas that were set aside.",
            "",
            "A node sets a replica aside, instead of deleting it, if it must not serve but may hold writes that the cluster lacks."
                    + " The cluster is degraded until the replica is discarded. Discard it only after you have written again what its shard lacks."
        },
        footer = "  quorate salvage list",
        subcommands = {
            SalvageCommand.ListAll.class,
            SalvageCommand.Read.class,
            SalvageRebuildCommand.class,
            SalvageCommand.Discard.class
        })
public final class SalvageCommand extends CommandGroup {
    /** The options that choose a source. */
    abstract static class OnSource implements Runnable {
        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output output;

        @Option(
                names = "--data-directory",
                paramLabel = "DIR",
                description = "The data directory of a node, which need not run. Default: ask the cluster")
        private Path dataDirectory;

        abstract void run(SalvageSource source, Output out) throws IOException;

        @Override
        public final void run() {
            if (dataDirectory == null) {
                cluster.admin(output::progress, admin -> use(SalvageSource.of(admin, output::progress)));
            } else {
                use(SalvageSource.in(dataDirectory)
                        .orElseThrow(() -> new CommandFailure(
                                ExitCode.USAGE,
                                "--data-directory: " + dataDirectory
                                        + " is not the data directory of a node, or cannot be read")));
            }
        }

        private SalvageSource use(SalvageSource source) {
            try {
                run(source, output);
                return source;
            } catch (IOException e) {
                throw new CommandFailure(ExitCode.FAILED, Failures.text(e), e);
            }
        }
    }

    @Command(
            name = "list",
            description = "Lists the replicas that were set aside, each with its id and the reason.",
            footer = {"  quorate salvage list", "  quorate salvage list --data-directory /var/lib/quorate"})
    static final class ListAll extends OnSource {
        @Override
        void run(SalvageSource source, Output out) {
            List<SetAsideReplica> all = source.list();
            String text = all.stream().map(ListAll::describe).collect(Collectors.joining());
            out.print(Map.of("replicas", all), all.isEmpty() ? "no replica is set aside" : text + advice(all));
        }

        /** Each may be the last copy of a write, so this never advises deleting one. */
        private static String advice(List<SetAsideReplica> all) {
            return "save each with 'quorate salvage read ID --save FILE', and write again what its shard lacks; "
                    + (all.stream().allMatch(replica -> replica.unread().isEmpty())
                            ? "keep it until then (see 'quorate salvage --help')"
                            : "keep those that cannot be read completely, unless the shard or other copies have what they skip");
        }

        private static String describe(SetAsideReplica replica) {
            return String.format(
                    Locale.ROOT,
                    "%s  shard %s (%s, generation %s) on %s, up to lsn %s%n  %s%n",
                    replica.id(),
                    replica.shard().name(),
                    replica.shard().engine(),
                    replica.shard().generation(),
                    replica.node(),
                    replica.lastLsn(),
                    replica.reason()
                            + (replica.unread().isEmpty()
                                    ? ""
                                    : "; it cannot be read completely: " + replica.unread()));
        }
    }

    @Command(
            name = "read",
            description = {
                "Saves the writes of a set-aside replica to a new file.",
                "",
                "For a Raft or Paxos replica, the file has a line of JSON for each key of its state, and then one for each entry after its"
                        + " last checkpoint. For a gossip replica, it is an export that 'quorate kv load' reads. Damaged entries are skipped.",
                "",
                "Exits with 7 if a part of the replica's log could not be read."
            },
            footer = "  quorate salvage read orders-n2-5f3a9c01 --save orders.jsonl")
    static final class Read extends OnSource {
        @Parameters(paramLabel = "ID", description = "The id that 'quorate salvage list' prints.")
        private String id;

        @Option(
                names = "--save",
                paramLabel = "FILE",
                required = true,
                converter = Converters.OutputFile.class,
                description = "The file, which must not exist.")
        private Path file;

        @Override
        void run(SalvageSource source, Output out) throws IOException {
            if (Files.exists(file)) {
                throw new CommandFailure(ExitCode.REFUSED, "--save: " + file + " exists, and is not replaced");
            }
            SetAsideReplica replica = source.find(id);
            source.save(replica, file);
            String saved = "saved " + id + " to " + file;
            if (!replica.unread().isEmpty()) {
                throw new CommandFailure(
                        ExitCode.PARTLY,
                        saved + ", but not completely: " + replica.unread()
                                + "; read the shard's other set-aside replicas too");
            }
            out.print(Map.of("replica", replica, "file", file.toString()), saved);
        }
    }

    @Command(
            name = "discard",
            description = "Deletes a set-aside replica permanently, and its report in the status.",
            footer = "  quorate salvage discard orders-n2-5f3a9c01 --yes")
    static final class Discard extends OnSource {
        @Parameters(paramLabel = "ID", description = "The id that 'quorate salvage list' prints.")
        private String id;

        @Option(names = "--yes", description = "Do not ask whether its writes may be lost.")
        private boolean confirmed;

        @Override
        void run(SalvageSource source, Output out) throws IOException {
            SetAsideReplica replica = source.find(id);
            Confirmation.of(out)
                    .require(confirmed, "this deletes " + id + ", which may be the last copy of acknowledged writes");
            source.discard(replica).ifPresent(out::note);
            out.print(Map.of("discarded", id), id + " is discarded");
        }
    }
}
