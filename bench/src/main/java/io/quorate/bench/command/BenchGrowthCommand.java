package io.quorate.bench.command;

import io.quorate.bench.measure.BenchResult;
import io.quorate.bench.quorate.GrowthBenchmark;
import io.quorate.bench.quorate.GrowthReport;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.node.Preset;
import io.quorate.topology.Consensus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What more keys or more shards cost. */
@Command(
        name = "growth",
        description = {
            "Measures the time per append, memory and restart time as keys or shards grow.",
            "",
            "Each step writes all keys to three nodes, and overwrites random ones with 256 outstanding. After a checkpoint, it measures the idle"
                    + " nodes, and kills and restarts one. It needs Linux, the JDK's jcmd, and about 2 GB of disk for each million keys."
        },
        footer = {
            "  quorate bench growth --consensus raft,paxos",
            "  quorate bench growth --consensus paxos --shards 100,1000 --keys 100000 --preset many-shards"
        })
final class BenchGrowthCommand extends MeasuringCommand {
    @Option(
            names = "--keys",
            paramLabel = "N",
            split = ",",
            defaultValue = "1000000,10000000",
            converter = Converters.LargeCount.class,
            description =
                    "The number of keys at each step, or one number for all steps. Default: ${DEFAULT-VALUE} keys.")
    private List<Integer> keys;

    @Option(
            names = "--shards",
            paramLabel = "N",
            split = ",",
            defaultValue = "1",
            converter = Converters.Count.class,
            description =
                    "The number of shards at each step, or one number for all steps. Default: ${DEFAULT-VALUE} shard.")
    private List<Integer> shards;

    @Option(
            names = "--preset",
            paramLabel = "NAME",
            defaultValue = "lan",
            description = "Settings of the nodes: lan or many-shards. Default: ${DEFAULT-VALUE}.")
    private Preset preset;

    @Option(
            names = "--warmup",
            paramLabel = "TIME",
            defaultValue = "60s",
            converter = Converters.TimeOrNone.class,
            description = "The load before each measurement; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "30s",
            converter = Converters.Time.class,
            description = "How long each measurement lasts; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Mixin
    private BenchEngines engines;

    @Mixin
    private BenchNodes nodes;

    @Override
    protected BenchResult measure() throws IOException, InterruptedException {
        var sizes = checked("--shards and --keys: ", () -> GrowthBenchmark.Size.steps(shards, keys));
        GrowthBenchmark benchmark = new GrowthBenchmark(sizes, preset, warmup, duration, output::progress);
        List<GrowthReport.Step> steps = new ArrayList<>();
        for (Consensus engine : engines.withLeader()) {
            steps.addAll(benchmark.run(engine, nodes.launch("growth-" + engine.engine())));
        }
        return new GrowthReport(steps);
    }
}
