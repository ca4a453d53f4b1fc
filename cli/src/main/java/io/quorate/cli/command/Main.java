package io.quorate.cli.command;

import io.quorate.cli.command.cluster.EarlyStart;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Commands;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ErrorReport;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.StandardOutput;
import io.quorate.cli.logging.NodeOutputs;
import io.quorate.cli.text.ProcessArguments;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Entry point of {@code quorate}. */
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        Locale.setDefault(Locale.ROOT); // Numbers are printed with ASCII digits in any locale.
        System.setErr(new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8));
        if (runsNode(List.of(args))) {
            NodeOutputs.install();
        }
        System.exit(run(args));
    }

    private static boolean runsNode(List<String> args) {
        Optional<String> command =
                args.stream().filter(word -> !word.startsWith("-")).findFirst();
        return command.equals(Optional.of("node")) && !args.contains("--check");
    }

    private static int run(String[] decoded) {
        String[] args;
        try {
            args = ProcessArguments.asUtf8(decoded);
        } catch (IllegalArgumentException e) {
            CommandLine root = commandLineOfProcess(decoded);
            ErrorReport.report(root, Commands.wantsJson(root, List.of(decoded)), ExitCode.USAGE, e.getMessage());
            return ExitCode.USAGE.status();
        }
        Optional<EarlyStart> node = EarlyStart.of(args);
        CommandLine root = commandLineOfProcess(decoded);
        node.ifPresent(started -> started.handTo(root));
        return root.execute(args);
    }

    private static CommandLine commandLineOfProcess(String[] arguments) {
        return commandLineFor(arguments)
                .setOut(StandardOutput.ofProcess())
                .setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8));
    }

    /** The whole command tree, writing to this process' standard output and error. */
    public static CommandLine commandLine() {
        return commandLineFor();
    }

    /** The part of the tree that these arguments need, which is much faster to build. */
    public static CommandLine commandLineFor(String... arguments) {
        CommandLine root = new CommandLine(new QuorateCommand()) {
            @Override
            public int execute(String... args) {
                return super.execute(LeadingOptions.behindTheirCommand(this, args));
            }
        };
        QuorateCommand.subcommandsFor(arguments).forEach(root::addSubcommand);
        addHelp(root.getCommandSpec());
        Converters.register(root);
        ErrorReport errors = new ErrorReport();
        root.setParameterExceptionHandler(errors);
        root.setExecutionExceptionHandler(errors);
        root.setCaseInsensitiveEnumValuesAllowed(true);
        root.setExpandAtFiles(false); // A key or value may begin with @.
        root.setUsageHelpAutoWidth(true);
        Map<String, String> codes = new LinkedHashMap<>();
        for (ExitCode code : ExitCode.values()) {
            codes.put(" " + code.status(), code.meaning());
        }
        root.getCommandSpec()
                .usageMessage()
                .exitCodeListHeading("%nExit codes:%n")
                .exitCodeList(codes);
        return root;
    }

    /** The same, writing elsewhere. */
    public static CommandLine commandLine(PrintWriter out, PrintWriter err) {
        return commandLine().setOut(out).setErr(err);
    }

    /** Gives every command the help options and the same headings. */
    private static void addHelp(CommandSpec command) {
        if (!command.mixinStandardHelpOptions()) {
            command.mixinStandardHelpOptions(true);
        }
        UsageMessageSpec usage = command.usageMessage().optionListHeading("%nOptions:%n");
        if (usage.footer().length > 0) {
            usage.footerHeading("%nExamples:%n");
        }
        if (command.userObject() instanceof CommandGroup) {
            usage.synopsisSubcommandLabel("COMMAND").commandListHeading("%nCommands:%n");
        }
        command.subcommands().values().forEach(below -> addHelp(below.getCommandSpec()));
    }
}
