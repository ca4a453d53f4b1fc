package io.quorate.bench.command;

import io.quorate.bench.measure.BenchResult;
import io.quorate.bench.raid.TierBenchmark;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.StripeOptions;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Old log on its way to stripes. */
@Command(
        name = "tier",
        description = {
            "Measures how fast a shard's leader moves sealed segments of its log to stripes, as after 'quorate raid tier'.",
            "",
            "Starts as many node processes as a stripe has chunks, and first writes the log of all rounds to three of them, 64 MiB for each"
                    + " segment: that takes most of the time, and some four times its size on disk. The nodes share this machine and its"
                    + " disk, so the disk is measured in turn: alone, and while the segments are read."
        },
        footer = {"  quorate bench tier", "  quorate bench tier --redundancy raid5:2+1 --value-bytes 65536 --json"})
final class BenchTierCommand extends MeasuringCommand {
    private static final int MOST_VALUE_BYTES = 1 << 20;

    @Mixin
    private StripeOptions stripes;

    @Option(
            names = "--segments",
            paramLabel = "N",
            defaultValue = "10",
            converter = Converters.Count.class,
            description = "The segments to move in each round; a leader throttles a backlog of four or fewer. Default:"
                    + " ${DEFAULT-VALUE} segments.")
    private int segments;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            converter = Converters.Count.class,
            description = "How often; the median counts. Default: ${DEFAULT-VALUE} rounds.")
    private int rounds;

    @Option(
            names = "--warmup",
            paramLabel = "TIME",
            defaultValue = "180s",
            converter = Converters.TimeOrNone.class,
            description = "How long files are striped first; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @Option(
            names = "--warmup-rounds",
            paramLabel = "N",
            defaultValue = "3",
            converter = Converters.Count.class,
            description = "Warm-up rounds, which are shown but not counted. Default: ${DEFAULT-VALUE} rounds.")
    private int practice;

    @Option(
            names = "--value-bytes",
            paramLabel = "BYTES",
            defaultValue = "256",
            converter = Converters.Size.class,
            description = "Bytes of each entry. Default: ${DEFAULT-VALUE} bytes")
    private int valueBytes;

    @Mixin
    private BenchNodes nodes;

    @Override
    protected BenchResult measure() throws IOException, InterruptedException {
        if (stripes.form().redundancy().failuresSurvived() == 0) {
            throw new CommandFailure(ExitCode.USAGE, "--redundancy: log is not kept without redundancy");
        }
        if (valueBytes > MOST_VALUE_BYTES) {
            throw new CommandFailure(ExitCode.USAGE, "--value-bytes: " + MOST_VALUE_BYTES + " at most");
        }
        TierBenchmark benchmark = new TierBenchmark(
                stripes.form(),
                new TierBenchmark.Extent(segments, warmup, practice, rounds, valueBytes),
                output::progress);
        return benchmark.run(nodes.launch("tier"));
    }
}
