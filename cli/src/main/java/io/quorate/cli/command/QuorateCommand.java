package io.quorate.cli.command;

import io.quorate.cli.command.certs.CertsCommand;
import io.quorate.cli.command.cluster.DebugCommand;
import io.quorate.cli.command.cluster.FailoverCommand;
import io.quorate.cli.command.cluster.InitCommand;
import io.quorate.cli.command.cluster.LeaderCommand;
import io.quorate.cli.command.cluster.MembersCommand;
import io.quorate.cli.command.cluster.NodeCommand;
import io.quorate.cli.command.cluster.NodesCommand;
import io.quorate.cli.command.cluster.OperationsCommand;
import io.quorate.cli.command.cluster.PeersCommand;
import io.quorate.cli.command.cluster.RepairCommand;
import io.quorate.cli.command.cluster.ShardsCommand;
import io.quorate.cli.command.cluster.SnapshotCommand;
import io.quorate.cli.command.cluster.StatusCommand;
import io.quorate.cli.command.cluster.TopologyCommand;
import io.quorate.cli.command.cluster.VerifyCommand;
import io.quorate.cli.command.data.AppCommand;
import io.quorate.cli.command.data.ConflictsCommand;
import io.quorate.cli.command.data.CrdtCommand;
import io.quorate.cli.command.data.KvCommand;
import io.quorate.cli.command.data.LogCommand;
import io.quorate.cli.command.data.MirrorCommand;
import io.quorate.cli.command.data.SlotsCommand;
import io.quorate.cli.command.data.TablesCommand;
import io.quorate.cli.command.raid.RaidCommand;
import io.quorate.cli.command.recovery.ArchiveCommand;
import io.quorate.cli.command.recovery.BackupCommand;
import io.quorate.cli.command.recovery.LossesCommand;
import io.quorate.cli.command.recovery.RecoverCommand;
import io.quorate.cli.command.recovery.RestoreCommand;
import io.quorate.cli.command.recovery.SalvageCommand;
import io.quorate.cli.command.recovery.StandbyCommand;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.wal.WalCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import picocli.CommandLine.Command;

/** The root: teaches, and has no action of its own. */
@Command(
        name = "quorate",
        description = {
            "Replicates a write-ahead log over machines and applies it to your state machine.",
            "",
            "A cluster is a set of nodes (processes). It serves shards, each a log with copies on some of the nodes, of which"
                    + " one leads. A write is acknowledged when a majority has it on disk."
        },
        versionProvider = Version.class,
        footer = {
            "  quorate demo",
            "  quorate dev",
            "  quorate status",
            "",
            "'quorate COMMAND --help' describes a command. Options may also come before the command. With --json, it"
                    + " prints one JSON object, even for an error."
        })
final class QuorateCommand extends CommandGroup {
    /** In the order of the help. They are not in the annotation, because picocli would then build them all at every start. */
    private static final List<Class<?>> SUBCOMMANDS = List.of(
            NodeCommand.class,
            InitCommand.class,
            StatusCommand.class,
            VerifyCommand.class,
            RepairCommand.class,
            NodesCommand.class,
            MembersCommand.class,
            ShardsCommand.class,
            PeersCommand.class,
            TopologyCommand.class,
            LeaderCommand.class,
            FailoverCommand.class,
            OperationsCommand.class,
            KvCommand.class,
            CrdtCommand.class,
            ConflictsCommand.class,
            LogCommand.class,
            AppCommand.class,
            TablesCommand.class,
            SnapshotCommand.class,
            SlotsCommand.class,
            StandbyCommand.class,
            MirrorCommand.class,
            BackupCommand.class,
            ArchiveCommand.class,
            RestoreCommand.class,
            RecoverCommand.class,
            SalvageCommand.class,
            LossesCommand.class,
            RaidCommand.class,
            WalCommand.class,
            DebugCommand.class,
            DevCommand.class,
            CertsCommand.class,
            DemoCommand.class);

    /** Returns the command that the first argument names, or all commands if it names none or the completion, which lists them. */
    static List<Class<?>> subcommandsFor(String... args) {
        return named(SUBCOMMANDS, args).orElseGet(() -> {
            // Other jars add commands, as quorate-bench does. Built-in commands skip the search, which opens every jar.
            List<Class<?>> all = new ArrayList<>(SUBCOMMANDS);
            all.addAll(addedCommands());
            Optional<List<Class<?>>> added = named(all, args);
            all.add(CompletionCommand.class);
            return added.orElse(all);
        });
    }

    /** A command that extends another takes its place. */
    private static List<Class<?>> addedCommands() {
        List<Class<?>> found = ServiceLoader.load(CommandGroup.class, QuorateCommand.class.getClassLoader()).stream()
                .<Class<?>>map(ServiceLoader.Provider::type)
                .toList();
        return found.stream()
                .filter(type -> found.stream().noneMatch(other -> other.getSuperclass() == type))
                .toList();
    }

    private static Optional<List<Class<?>>> named(List<Class<?>> commands, String... args) {
        return commands.stream()
                .filter(command -> args.length > 0
                        && command.getAnnotation(Command.class).name().equals(args[0]))
                .findFirst()
                .map(command -> List.of(command));
    }
}
