package io.quorate.bench.command;

import io.quorate.bench.measure.BenchResult;
import io.quorate.bench.quorate.IdleBenchmark;
import io.quorate.bench.quorate.IdleReport;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.node.Preset;
import io.quorate.topology.Consensus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The cost of shards that serve no requests. */
@Command(
        name = "idle",
        description = {
            "Measures the CPU, memory, threads and open files of three nodes with idle shards.",
            "",
            "Adds shards with one key each in steps, and measures after each step. At the end it writes to every shard, and fails if one does not"
                    + " commit. It needs Linux and the JDK's jcmd."
        },
        footer = {
            "  quorate bench idle --consensus raft,paxos",
            "  quorate bench idle --consensus paxos --shards 1,100,1000 --json"
        })
final class BenchIdleCommand extends MeasuringCommand {
    @Option(
            names = "--shards",
            paramLabel = "N",
            split = ",",
            defaultValue = "1,100",
            converter = Converters.Count.class,
            description = "The number of shards at each step, rising up to 10000. Default: ${DEFAULT-VALUE} shards.")
    private List<Integer> shards;

    @Option(
            names = "--preset",
            paramLabel = "NAME",
            defaultValue = "many-shards",
            description = "Settings of the nodes: lan or many-shards. Default: ${DEFAULT-VALUE}.")
    private Preset preset;

    @Option(
            names = "--settle",
            paramLabel = "TIME",
            defaultValue = "30s",
            converter = Converters.TimeOrNone.class,
            description =
                    "How long to wait before each measurement; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration settle;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "10s",
            converter = Converters.Time.class,
            description = "How long each measurement lasts; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--restart",
            description = "At the end, kill all nodes and then one, and measure how soon the shards take writes again.")
    private boolean restart;

    @Mixin
    private BenchEngines engines;

    @Mixin
    private BenchNodes nodes;

    @Override
    protected BenchResult measure() throws IOException, InterruptedException {
        IdleBenchmark benchmark =
                checked("--shards: ", () -> new IdleBenchmark(shards, preset, settle, duration, output::progress));
        IdleReport report = new IdleReport(List.of(), List.of(), List.of());
        for (Consensus engine : engines.withLeader()) {
            report = report.and(benchmark.run(engine, nodes.launch("idle-" + engine.engine()), restart));
        }
        return report;
    }
}
