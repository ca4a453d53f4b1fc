package io.quorate.cli.command;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.DataFiles;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.demo.RaidDemo;
import io.quorate.cli.demo.RaidReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The demonstration of striped files. */
@Command(
        name = "raid",
        description = {
            "Shows striped files, with real processes on this machine.",
            "",
            "Starts six nodes, stripes a file over them with two parity chunks in each stripe, kills two nodes with -9 and erases their disks,"
                    + " reads the file all the same, rebuilds what was lost on two spares, and checks every chunk. Exits with 0 only if"
                    + " all is equal."
        },
        footer = {"  quorate demo raid", "  quorate demo raid --input backup.tar --json"})
final class DemoRaidCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private Output output;

    @Option(
            names = "--input",
            paramLabel = "FILE",
            description = "What to stripe. Default: the modules of the Java that runs this, some 100 MB.")
    private Path input;

    @Mixin
    private DemoPlace place;

    @Mixin
    private DemoTimeout timeout;

    @Override
    public Integer call() throws IOException, InterruptedException {
        place.check();
        Path file = input != null ? input : Path.of(System.getProperty("java.home"), "lib", "modules");
        Converters.readable(spec, "--input", file);
        if (DataFiles.isStream(file)) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--input: " + file + " is a pipe or a device, and the demo reads its file twice");
        }
        RaidReport report = place.run(new RaidDemo(file, timeout.watch(output)));
        output.print(report, text(report));
        return report.equal() ? ExitCode.OK.status() : ExitCode.FAILED.status();
    }

    private static String text(RaidReport report) {
        StringBuilder text = new StringBuilder();
        text.append(String.format(
                Locale.ROOT, "file           %s as %s%n", Amount.size(report.bytes()), report.redundancy()));
        text.append(
                String.format(Locale.ROOT, "killed         %s, disks erased%n", String.join(", ", report.killed())));
        text.append(String.format(
                Locale.ROOT, "read then      %s%n", report.readWithoutThem() ? "byte for byte" : "NOT EQUAL"));
        text.append(String.format(
                Locale.ROOT,
                "rebuilt        %s on %s%n",
                Amount.size(report.rebuiltBytes()),
                String.join(", ", report.spares())));
        text.append(String.format(Locale.ROOT, "scrubbed       %d chunks intact%n", report.chunks()));
        report.findings().forEach(finding -> text.append(String.format(Locale.ROOT, "found          %s%n", finding)));
        text.append(String.format(Locale.ROOT, "on disk        %.3f times the file%n", report.storageFactor()));
        return text.append(report.equal() ? "all equal" : "NOT EQUAL: a bug; --keep leaves the nodes' logs")
                .toString();
    }
}
