package io.quorate.bench.command;

import io.quorate.bench.measure.BenchResult;
import io.quorate.bench.wal.WalBenchmark;
import io.quorate.cli.command.support.Converters;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The log in segment files. */
@Command(
        name = "wal",
        description = {
            "Measures the log in segment files on this machine's disk: durable appends, reads, and how long opening takes.",
            "",
            "Appends are compared with a bare loop that makes the same writes and fsyncs, in turn with them."
        },
        footer = {"  quorate bench wal", "  quorate bench wal --writers 64 --value-bytes 1024 --json"})
final class BenchWalCommand extends MeasuringCommand {
    @Option(
            names = "--writers",
            paramLabel = "N",
            converter = Converters.Count.class,
            description = "Threads that append. Default: one for each processor.")
    private int writers = Runtime.getRuntime().availableProcessors();

    @Option(
            names = "--value-bytes",
            paramLabel = "BYTES",
            defaultValue = "256",
            converter = Converters.Size.class,
            description = "Size of an entry's payload. Default: ${DEFAULT-VALUE} bytes.")
    private int valueBytes;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "5s",
            converter = Converters.Time.class,
            description = "How long to append in each round, and the bare loop likewise; a bare number is seconds."
                    + " Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            converter = Converters.Count.class,
            description =
                    "How often each thing is measured, after a round that does not count. Default: ${DEFAULT-VALUE}"
                            + " rounds.")
    private int rounds;

    @Option(
            names = "--log-mib",
            paramLabel = "MIB",
            defaultValue = "1024",
            converter = Converters.Count.class,
            description = "Size of the log that is read and opened. Default: ${DEFAULT-VALUE} MiB.")
    private int logMib;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = ".",
            converter = Converters.Directory.class,
            description = "Where a directory for the files is made. Default: the working directory.")
    private Path directory;

    @Override
    protected BenchResult measure() throws IOException, InterruptedException {
        WalBenchmark benchmark =
                new WalBenchmark(writers, valueBytes, duration, rounds, (long) logMib << 20, output::progress);
        Path files = directory
                .toAbsolutePath()
                .resolve("bench-wal-" + ProcessHandle.current().pid());
        return benchmark.run(files);
    }
}
