package io.quorate.bench.command;

import io.quorate.bench.measure.BenchResult;
import io.quorate.bench.raid.RaidBenchmark;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.StripeOptions;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Striped files. */
@Command(
        name = "raid",
        description = {
            "Measures how fast files are striped over nodes, read, read without some of the nodes, and rebuilt.",
            "",
            "Starts a node process for each chunk of a stripe, and spares. They share one disk, whose own speed is"
                    + " measured for comparison. The last phase appends to a shard with and without a concurrent rebuild."
        },
        footer = {"  quorate bench raid", "  quorate bench raid --redundancy raid1:3 --file-mib 200 --json"})
final class BenchRaidCommand extends MeasuringCommand {
    @Mixin
    private StripeOptions stripes;

    @Option(
            names = "--file-mib",
            paramLabel = "N",
            defaultValue = "512",
            converter = Converters.Count.class,
            description = "Size of the file. Default: ${DEFAULT-VALUE} MiB.")
    private int fileMib;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "3",
            converter = Converters.Count.class,
            description = "How often it is written and read; the median counts. Default: ${DEFAULT-VALUE} rounds.")
    private int rounds;

    @Option(
            names = "--warmup",
            paramLabel = "TIME",
            defaultValue = "60s",
            converter = Converters.TimeOrNone.class,
            description =
                    "How long to write and read, and later to append, before the first round; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @Option(
            names = "--max-rate",
            paramLabel = "SIZE",
            defaultValue = "20MiB",
            converter = Converters.Pace.class,
            description =
                    "The bytes per second of the rebuild that runs concurrently with appends. Default: ${DEFAULT-VALUE}")
    private long bytesPerSecond;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "10s",
            converter = Converters.Time.class,
            description =
                    "How long to append before and after each rebuild; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Mixin
    private BenchNodes nodes;

    @Override
    protected BenchResult measure() throws IOException, InterruptedException {
        RaidBenchmark benchmark = new RaidBenchmark(
                stripes.form(),
                new RaidBenchmark.Extent((long) fileMib << 20, rounds, warmup, bytesPerSecond, duration),
                output::progress);
        return benchmark.run(nodes.launch("raid"));
    }
}
