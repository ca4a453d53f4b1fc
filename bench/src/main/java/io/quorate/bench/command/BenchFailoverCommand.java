package io.quorate.bench.command;

import io.quorate.bench.failover.Disturbance;
import io.quorate.bench.failover.FailoverBenchmark;
import io.quorate.bench.failover.FailoverComparison;
import io.quorate.bench.failover.FailoverReport;
import io.quorate.bench.measure.BenchResult;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.node.Preset;
import io.quorate.topology.Consensus;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Gaps without acknowledgements. */
@Command(
        name = "failover",
        description = {
            "Measures how long writers wait when the leader is killed, stopped, or asked to hand over.",
            "",
            "One client appends 1,000 times a second. Each round begins when all voters have caught up; its gap is the longest time"
                    + " between two acknowledgements."
        },
        footer = {
            "  quorate bench failover --disturbance kill --rounds 20",
            "  quorate bench failover --consensus raft,paxos",
            "  quorate bench failover --disturbance transfer --json"
        })
final class BenchFailoverCommand extends MeasuringCommand {
    @Option(
            names = "--disturbance",
            paramLabel = "KIND",
            defaultValue = "kill",
            description = "kill: -9, then a restart; stop: SIGSTOP for as long as the gap lasts; transfer: planned."
                    + " Default: ${DEFAULT-VALUE}.")
    private Disturbance disturbance;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "20",
            converter = Converters.Count.class,
            description = "How often, up to 10000. Default: ${DEFAULT-VALUE} rounds.")
    private int rounds;

    @Option(
            names = "--preset",
            paramLabel = "NAME",
            defaultValue = "lan",
            description = "Settings of the nodes: lan or many-shards. Default: ${DEFAULT-VALUE}.")
    private Preset preset;

    @Option(
            names = "--warmup",
            paramLabel = "TIME",
            defaultValue = "20s",
            converter = Converters.TimeOrNone.class,
            description =
                    "How long to write before the first round; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @Option(
            names = "--calm",
            paramLabel = "TIME",
            defaultValue = "3s",
            converter = Converters.TimeOrNone.class,
            description = "How long to write before each round; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration calm;

    @Mixin
    private BenchEngines engines;

    @Mixin
    private BenchNodes nodes;

    @Override
    protected BenchResult measure() throws IOException, InterruptedException {
        FailoverBenchmark benchmark =
                checked("", () -> new FailoverBenchmark(disturbance, rounds, warmup, calm, preset, output::progress));
        List<Consensus> measured = engines.withLeader();
        if (measured.size() == 1) {
            return benchmark.run(measured.get(0), nodes.launch("failover"));
        }
        Map<String, FailoverReport> reports = new LinkedHashMap<>();
        for (Consensus engine : measured) {
            output.progress("measuring " + engine);
            reports.put(engine.engine(), benchmark.run(engine, nodes.launch("failover-" + engine.engine())));
        }
        return new FailoverComparison(reports);
    }
}
