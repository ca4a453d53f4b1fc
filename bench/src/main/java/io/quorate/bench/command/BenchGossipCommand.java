package io.quorate.bench.command;

import io.quorate.bench.measure.BenchResult;
import io.quorate.bench.quorate.GossipBenchmark;
import io.quorate.cli.command.support.Converters;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Convergence of a multi-master shard. */
@Command(
        name = "gossip",
        description = {
            "Measures how soon the writes of a gossip shard are visible everywhere, and how fast a returning replica catches up.",
            "",
            "Writes to three node processes at once, first as fast as they answer, then at half that rate while probes are timed. Then"
                    + " it kills one node, writes a backlog to the other two, and starts the node again."
        },
        footer = {"  quorate bench gossip", "  quorate bench gossip --entries 100000 --duration 5s --json"})
final class BenchGossipCommand extends MeasuringCommand {
    @Option(
            names = "--entries",
            paramLabel = "N",
            defaultValue = "1000000",
            converter = Converters.LargeCount.class,
            description = "The size of the backlog. Default: ${DEFAULT-VALUE} entries")
    private int entries;

    @Option(
            names = "--value-bytes",
            paramLabel = "BYTES",
            defaultValue = "256",
            converter = Converters.Size.class,
            description = "Bytes of each value. Default: ${DEFAULT-VALUE} bytes")
    private int valueBytes;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "15s",
            converter = Converters.Time.class,
            description = "How long the warm-up and each of the two loads last. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Mixin
    private BenchNodes nodes;

    @Override
    protected BenchResult measure() throws IOException, InterruptedException {
        GossipBenchmark benchmark = new GossipBenchmark(entries, valueBytes, duration, output::progress);
        return benchmark.run(nodes.launch("gossip"));
    }
}
