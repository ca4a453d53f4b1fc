package io.quorate.cli.command;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.EngineOptions;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.demo.Demo;
import io.quorate.cli.demo.DemoInputs;
import io.quorate.cli.demo.DemoReport;
import io.quorate.cli.demo.GossipDemo;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The demonstration. */
@Command(
        name = "demo",
        description = {
            "Demonstrates replication, failover and a membership change, with real processes on this machine.",
            "",
            "Starts three nodes in a fresh directory, feeds them a file line by line, kills the leader with -9 in the middle, starts it"
                    + " again, adds a fourth peer, removes one, and compares every voter with what was acknowledged, byte for byte."
                    + " Exits with 0 only if all is equal.",
            "",
            "With --consensus gossip it writes to five nodes at once, cuts one off, wipes another, and compares their digests."
        },
        commandListHeading = "%nOther demonstrations:%n",
        footer = {
            "  quorate demo",
            "  quorate demo --input /var/log/syslog --json",
            "  quorate demo --consensus paxos",
            "  quorate demo --consensus gossip",
            "  quorate demo --keep --directory /tmp/demo",
            "  quorate demo raid",
            "  quorate demo failover"
        },
        subcommands = {DemoRaidCommand.class, DemoFailoverCommand.class})
final class DemoCommand implements Callable<Integer> {
    /** Keeps the default run short as the project grows. */
    private static final int DEFAULT_LINES = 100_000;

    @Spec
    private CommandSpec spec;

    @Mixin
    private Output output;

    @Option(
            names = "--input",
            paramLabel = "FILE",
            description =
                    "What to feed, a line an entry. Default: 100,000 lines of the project's sources and documents,"
                            + " or the manual where there are no sources.")
    private Path input;

    @Mixin
    private DemoPlace place;

    @Mixin
    private EngineOptions engine;

    @Mixin
    private DemoTimeout timeout;

    @Override
    public Integer call() throws IOException, InterruptedException {
        place.check();
        if (engine.consensus().isMultiMaster()) {
            return gossip();
        }
        Demo demo = new Demo(entries(), engine.consensus(), timeout.watch(output));
        DemoReport report = place.run(demo);
        output.print(report, text(report));
        return report.equal() ? ExitCode.OK.status() : ExitCode.FAILED.status();
    }

    private int gossip() throws IOException, InterruptedException {
        if (input != null || !engine.consensus().options().isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--input and --coding do not go with --consensus gossip");
        }

        GossipDemo.Report report = place.run(new GossipDemo(timeout.watch(output)));
        output.print(report, report.text());
        return report.equal() ? ExitCode.OK.status() : ExitCode.FAILED.status();
    }

    private List<Bytes> entries() throws IOException {
        if (input != null) {
            Converters.readable(spec, "--input", input);
        }
        List<Bytes> entries = input != null
                ? DemoInputs.ofFile(input)
                : DemoInputs.ofProject(projectRoot(System.getenv("QUORATE_HOME"))).stream()
                        .limit(DEFAULT_LINES)
                        .toList();
        if (entries.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--input: the file is empty");
        }
        return entries;
    }

    /** @param home what the script that starts us says where it lies; null if something else started us */
    static Path projectRoot(String home) {
        if (home == null || !Files.isDirectory(Path.of(home))) {
            throw new CommandFailure(ExitCode.USAGE, "not started by the quorate script: name a file with --input");
        }
        // The distribution has the manual but no sources, and may have nodes' data beside it.
        return Files.exists(Path.of(home, "quorate.jar")) ? Path.of(home, "docs") : Path.of(home);
    }

    private static String text(DemoReport report) {
        StringBuilder text = new StringBuilder();
        text.append(String.format(Locale.ROOT, "sent           %d%n", report.sent()));
        text.append(String.format(Locale.ROOT, "acknowledged   %d%n", report.acknowledged()));
        text.append(String.format(Locale.ROOT, "found          %d on every voter, byte for byte%n", report.found()));
        text.append(String.format(
                Locale.ROOT, "longest gap    %d ms between acknowledgements%n", report.longestGapMillis()));
        text.append(String.format(
                Locale.ROOT,
                "killed         %s, after %d acknowledged (exit status %d)%n",
                report.killed().node(),
                report.killed().acknowledged(),
                report.killed().exitStatus()));
        text.append(String.format(Locale.ROOT, "added          %s    removed %s%n", report.added(), report.removed()));
        for (DemoReport.Voter voter : report.voters()) {
            text.append(String.format(
                    Locale.ROOT,
                    "%-14s lsn %d, %d entries, sha256 %s%n",
                    voter.node(),
                    voter.lsn(),
                    voter.entries(),
                    voter.digest()));
        }
        return text.append(report.equal() ? "all equal" : "NOT EQUAL: a bug; --keep leaves the nodes' logs")
                .toString();
    }
}
