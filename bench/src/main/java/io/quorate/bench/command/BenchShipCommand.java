package io.quorate.bench.command;

import io.quorate.bench.measure.BenchResult;
import io.quorate.bench.ship.ShipBenchmark;
import io.quorate.cli.command.support.BatchOptions;
import io.quorate.cli.command.support.Converters;
import io.quorate.wal.ship.Compression;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shipping to a standby. */
@Command(
        name = "ship",
        description = {
            "Measures how fast a standby receives and applies a log, and how fast that is restored from an archive.",
            "",
            "A shard runs in one node process and its standby in another. The standby first receives a backlog, then"
                    + " follows the shard under full load. Both nodes share this machine with the load generator."
        },
        footer = {"  quorate bench ship", "  quorate bench ship --entries 20000 --value-bytes 65536 --json"})
final class BenchShipCommand extends MeasuringCommand {
    @Option(
            names = "--entries",
            paramLabel = "N",
            defaultValue = "1000000",
            converter = Converters.LargeCount.class,
            description = "The backlog when the standby is attached. Default: ${DEFAULT-VALUE} entries")
    private int entries;

    @Option(
            names = "--value-bytes",
            paramLabel = "BYTES",
            defaultValue = "256",
            converter = Converters.Size.class,
            description = "Bytes of each entry. Default: ${DEFAULT-VALUE} bytes")
    private int valueBytes;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "3",
            converter = Converters.Count.class,
            description = "How often a new standby receives them; the median counts. Default: ${DEFAULT-VALUE} rounds.")
    private int rounds;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "10s",
            converter = Converters.Time.class,
            description =
                    "How long the shard is written to in the end; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--compress",
            paramLabel = "HOW",
            defaultValue = "none",
            description = "none, lz4 or zstd. Default: ${DEFAULT-VALUE}")
    private Compression compression;

    @Mixin
    private BatchOptions batches;

    @Mixin
    private BenchNodes nodes;

    @Override
    protected BenchResult measure() throws IOException, InterruptedException {
        ShipBenchmark benchmark = new ShipBenchmark(
                new ShipBenchmark.Load(entries, valueBytes, rounds, duration, compression, batches.batching()),
                output::progress);
        return benchmark.run(nodes.launch("ship"));
    }
}
