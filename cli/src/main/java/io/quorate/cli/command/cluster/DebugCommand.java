package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.server.support.DebugBundle;
import io.quorate.server.support.LogLevel;
import io.quorate.server.support.LogLevels;
import io.quorate.server.support.NodeGap;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.topology.NodeId;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.node.ObjectNode;

/** Helps to diagnose a cluster. */
@Command(
        name = "debug",
        description = "Collects a debug bundle, and changes the log level of running nodes.",
        footer = "  quorate debug bundle --save bundle.zip",
        subcommands = {DebugCommand.Bundle.class, DebugCommand.Level.class})
public final class DebugCommand extends CommandGroup {
    private static int exitStatus(List<NodeGap> gaps) {
        return (gaps.isEmpty() ? ExitCode.OK : ExitCode.PARTLY).status();
    }

    @Command(
            name = "bundle",
            description = {
                "Collects the status, settings, recent log, metrics and threads of all nodes into a ZIP archive.",
                "",
                "The archive holds at most 64 MiB, and no keys, tokens or user data. It needs the role operator, but no majority."
                        + " Exits with 7 if a node gave less than that, and names the node."
            },
            footer = "  quorate debug bundle --save bundle.zip")
    static final class Bundle extends OnCluster implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Option(names = "--save", paramLabel = "FILE", description = "The new file. Default: quorate-debug-TIME.zip.")
        private Path file;

        @Override
        public Integer call() throws IOException {
            Path target = file != null
                    ? file
                    : Path.of("quorate-debug-" + Instant.now().getEpochSecond() + ".zip");
            if (Files.exists(target)) {
                throw new ParameterException(spec.commandLine(), "--save: '" + target + "' exists; name a new file");
            }
            Path directory = target.toAbsolutePath().getParent();
            if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
                throw new ParameterException(
                        spec.commandLine(), "--save: " + directory + " is not a writable directory");
            }
            DebugBundle bundle = withAdmin(admin -> DebugBundle.collect(admin, output()::progress));
            try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.CREATE_NEW)) {
                bundle.writeTo(out);
            }
            DebugBundle.Summary summary = bundle.summary();
            List<String> lines =
                    new ArrayList<>(List.of("saved " + target + " with " + String.join(", ", summary.nodes())));
            summary.gaps().forEach(gap -> lines.add("incomplete: " + gap.describe()));
            summary.omittedLines().keySet().forEach(name -> lines.add("cut at the size limit: " + name));
            output().print(
                            AdminJson.<ObjectNode>write(summary).put("file", target.toString()),
                            String.join(System.lineSeparator(), lines));
            return exitStatus(summary.gaps());
        }
    }

    @Command(
            name = "log-level",
            description = {
                "Shows or sets the log level of running nodes.",
                "",
                "A node returns to the level in its file when it restarts. Exits with 7 if a node did not answer or cannot do this."
            },
            footer = {"  quorate debug log-level", "  quorate debug log-level debug --nodes n2"})
    static final class Level extends OnCluster implements Callable<Integer> {
        @Parameters(
                paramLabel = "LEVEL",
                arity = "0..1",
                converter = LevelName.class,
                description = "error, warn, info or debug.")
        private LogLevel level;

        @Option(names = "--nodes", paramLabel = "NODE", split = ",", description = "Only these nodes. Default: all.")
        private List<NodeId> nodes = List.of();

        @Override
        public Integer call() {
            LogLevels result = withAdmin(admin -> LogLevels.of(admin, Set.copyOf(nodes), Optional.ofNullable(level)));
            List<String> lines = new ArrayList<>();
            result.levels().forEach((node, inForce) -> lines.add(node + "  " + inForce));
            result.gaps().forEach(gap -> lines.add(gap.describe()));
            printResult(result, String.join(System.lineSeparator(), lines));
            return exitStatus(result.gaps());
        }
    }

    static final class LevelName implements ITypeConverter<LogLevel> {
        @Override
        public LogLevel convert(String text) {
            try {
                return LogLevel.parse(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }
}
