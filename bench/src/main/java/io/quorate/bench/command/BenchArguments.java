package io.quorate.bench.command;

import io.quorate.bench.BenchOptions;
import io.quorate.bench.BenchSystems;
import io.quorate.bench.Benchmark;
import io.quorate.bench.load.LoadMode;
import io.quorate.bench.load.OperationKind;
import io.quorate.bench.load.Workload;
import io.quorate.bench.measure.MeasurementPlan;
import io.quorate.bench.measure.SteadyRule;
import io.quorate.bench.quorate.Deployment;
import io.quorate.bench.quorate.Quorate;
import io.quorate.bench.quorate.QuorateSetup;
import io.quorate.bench.system.SystemUnderTest;
import io.quorate.bench.workload.GeneratedLoad;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.node.DurationText;
import io.quorate.cli.node.Preset;
import io.quorate.cli.setting.Keywords;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.ReadConsistency;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Options of the benchmarks, and the step from them to {@link BenchOptions}. A mixin. */
public final class BenchArguments {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(35);
    private static final int BASELINE_ROUNDS = 2;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--clients",
            defaultValue = "64",
            converter = Converters.Count.class,
            description = "Writers or readers. Default: ${DEFAULT-VALUE} clients.")
    private int clients;

    @Option(
            names = "--outstanding",
            defaultValue = "1",
            converter = Converters.Count.class,
            description = "Operations that each client has open at once. Default: ${DEFAULT-VALUE} operation.")
    private int outstanding;

    @Option(
            names = "--connections",
            defaultValue = "1",
            converter = Converters.Count.class,
            description = "The number of connections that the clients share. Default: ${DEFAULT-VALUE} connection.")
    private int connections;

    @Option(
            names = "--value-bytes",
            defaultValue = "256",
            converter = Converters.Size.class,
            description = "Size of an entry's value. Default: ${DEFAULT-VALUE} bytes.")
    private int valueBytes;

    @Option(
            names = "--mode",
            defaultValue = "closed",
            description =
                    "closed: the next operation begins when one was answered; blocking: the same with a waiting thread for"
                            + " each; open: at --rate, latency counted from when an operation was due. Default: ${DEFAULT-VALUE}.")
    private LoadMode mode;

    @Option(
            names = "--rate",
            converter = Converters.Rate.class,
            description = "Arrivals per second, with --mode open, which needs it. Default: none.")
    private Double rate;

    @Option(
            names = "--duration",
            defaultValue = "20s",
            converter = Converters.Time.class,
            description = "How long to measure; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--practice",
            defaultValue = "0s",
            converter = Converters.TimeOrNone.class,
            description =
                    "How long 64 clients load each system first, so that its code is compiled by the time that a few are"
                            + " measured; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration practice;

    @Option(
            names = "--warmup-min",
            defaultValue = "5s",
            converter = Converters.TimeOrNone.class,
            description = "How long to warm up at least; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration minWarmup;

    @Option(
            names = "--warmup-max",
            defaultValue = "180s",
            converter = Converters.TimeOrNone.class,
            description =
                    "The longest warm-up, after which even an unsteady load is measured; a bare number is seconds. Default:"
                            + " ${DEFAULT-VALUE}.")
    private Duration maxWarmup;

    @Option(
            names = "--steady-windows",
            defaultValue = "5",
            converter = Converters.Count.class,
            description =
                    "How many two-second windows must agree for the load to count as steady. Default: ${DEFAULT-VALUE}"
                            + " windows.")
    private int steadyWindows;

    @Option(
            names = "--steady-spread",
            defaultValue = "0.10",
            converter = Converters.Fraction.class,
            description =
                    "Relative spread of their throughput that counts as agreement, up to 1. Default: ${DEFAULT-VALUE} of the mean.")
    private double steadySpread;

    @Option(
            names = "--steady-compiling",
            defaultValue = "0.10",
            converter = Converters.Fraction.class,
            description =
                    "The CPU that all JIT compilers together may use in these windows, up to 1 core. Default: ${DEFAULT-VALUE}"
                            + " cores.")
    private double steadyCompiling;

    @Option(
            names = "--system",
            paramLabel = "NAME",
            defaultValue = "quorate",
            converter = SystemConverter.class,
            description =
                    "What to measure: quorate, ratis-defaults or ratis-tuned; 'quorate bench --help' says what they are."
                            + " Default: ${DEFAULT-VALUE}.")
    private SystemUnderTest system;

    @Option(
            names = "--shards",
            defaultValue = "1",
            converter = Converters.Count.class,
            description =
                    "Shards of quorate over which the load is spread, up to 1000; rates are those of all together."
                            + " Default: ${DEFAULT-VALUE} shard.")
    private int shards;

    @Option(
            names = "--preset",
            paramLabel = "NAME",
            defaultValue = "lan",
            description =
                    "Settings of quorate's nodes: lan, or many-shards for dozens of them. Default: ${DEFAULT-VALUE}.")
    private Preset preset;

    @Option(
            names = "--slot",
            description =
                    "Give each shard of quorate a replication slot that is never read: its nodes keep all entries for it.")
    private boolean slot;

    @Option(
            names = "--baseline",
            description = "Measure ratis-defaults and ratis-tuned in turn with it, and print the ratios.")
    private boolean baseline;

    @Option(
            names = "--rounds",
            converter = Converters.Count.class,
            description = "How often each system is measured, up to 1000. Default: 1 round, or " + BASELINE_ROUNDS
                    + " with --baseline or several engines.")
    private Integer rounds;

    @Option(
            names = "--baseline-pack",
            defaultValue = "1",
            converter = Converters.Count.class,
            description = "Entries packed into each append of bare Ratis. Default: ${DEFAULT-VALUE} entry.")
    private int baselinePack;

    @Option(
            names = "--baseline-clients",
            converter = Converters.Count.class,
            description = "Clients of bare Ratis, one outstanding each. Default: the same clients and outstanding.")
    private Integer baselineClients;

    @Option(
            names = "--pack",
            defaultValue = "1",
            converter = Converters.Count.class,
            description = "Entries packed into one value by the caller. Default: ${DEFAULT-VALUE} entry.")
    private int pack;

    @Mixin
    private ReportOutput output;

    @Mixin
    private BenchEngines engines;

    @Mixin
    private BenchNodes nodes;

    @Mixin
    private BenchWorkload generated;

    @Mixin
    private BenchDeployment deployment;

    /** Measures, prints the result, and returns the exit status. */
    int measure(OperationKind kind, ReadConsistency consistency, ReadPreference preference)
            throws IOException, InterruptedException {
        try {
            Benchmark.Outcome outcome = new Benchmark(options(kind, consistency, preference), output::progress).run();
            output.print(outcome.text(), outcome.json(), outcome::html);
            return (deployment.hasLeftovers() ? ExitCode.PARTLY : ExitCode.OK).status();
        } finally {
            generated.close();
        }
    }

    public BenchOptions options(OperationKind kind, ReadConsistency consistency, ReadPreference preference) {
        check();
        checkCombinations();
        refuse(
                deployment.replicas() == 1 && preference == ReadPreference.SECONDARY,
                "--read-from secondary needs more than one replica");
        try {
            QuorateSetup setup = new QuorateSetup(shards, preset, consistency, preference, slot);
            boolean quorate = system.name().equals(BenchSystems.quorate().name());
            refuse(
                    !quorate && !setup.equals(QuorateSetup.DEFAULT),
                    "--shards, --preset, --slot, --consistency and --read-from go with --system quorate");
            List<Consensus> measured = kind == OperationKind.APPEND && !slot ? engines.all() : engines.withLeader();
            refuse(!quorate && !measured.equals(List.of(Consensus.RAFT)), "--consensus goes with --system quorate");
            Optional<GeneratedLoad> load = generated.load();
            int bytes =
                    load.map(chosen -> Math.max(1, chosen.sampleBytes(kind))).orElse(valueBytes);
            Workload workload = new Workload(kind, mode, clients, outstanding, connections, bytes, pack, arrivals());
            List<SystemUnderTest> systems = quorate ? systems(setup, measured, load) : List.of(system);
            return new BenchOptions(
                    systems.get(0),
                    systems.subList(1, systems.size()),
                    workload,
                    baseline ? Optional.of(baselineWorkload(workload)) : Optional.empty(),
                    rounds != null ? rounds : baseline || measured.size() > 1 ? BASELINE_ROUNDS : 1,
                    plan(),
                    nodes.directory(),
                    nodes.keep(),
                    nodes.arguments());
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private List<SystemUnderTest> systems(QuorateSetup setup, List<Consensus> measured, Optional<GeneratedLoad> load) {
        refuse(
                (given("--server") || load.isPresent()) && measured.stream().anyMatch(Consensus::isMultiMaster),
                "--workload and --server need --consensus raft or paxos");
        Optional<ShardDescriptor> named = deployment.confirmedShard(Quorate.application(load), output);
        Deployment where = given("--server") ? deployment.onCluster(named, output) : deployment.local(load);
        return named.map(shard -> List.of(shard.consensus())).orElse(measured).stream()
                .<SystemUnderTest>map(engine -> new Quorate(setup, engine, where, load))
                .toList();
    }

    /** Refuses each option that would have no effect. */
    private void checkCombinations() {
        requireFor("--server", "--shard", "--timeout", "--tls-ca", "--tls-cert", "--tls-key", "--token-file");
        requireFor("--workload", "--param");
        exclude(
                "--server",
                "--baseline",
                "--shards",
                "--slot",
                "--preset",
                "--node-setting",
                "--heap",
                "--jvm-arg",
                "--dir",
                "--keep");
        exclude("--workload", "--baseline", "--shards", "--value-bytes", "--pack");
        exclude("--shard", "--replicas", "--consensus", "--coding");
        exclude("--replicas", "--baseline");
        boolean quorate = system.name().equals(BenchSystems.quorate().name());
        for (String option : List.of("--server", "--workload", "--replicas", "--node-setting")) {
            refuse(!quorate && given(option), option + " goes with --system quorate");
        }
    }

    private void requireFor(String required, String... options) {
        for (String option : options) {
            refuse(given(option) && !given(required), option + " needs " + required + " on the command line");
        }
    }

    private void exclude(String option, String... others) {
        for (String other : others) {
            refuse(given(option) && given(other), other + " cannot be combined with " + option);
        }
    }

    private boolean given(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    /** What options say together; each by itself was checked before. */
    private void check() {
        refuse(connections > clients, "--connections " + connections + " is more than --clients " + clients);
        refuse(mode == LoadMode.OPEN && rate == null, "--mode open needs --rate: an open loop needs a rate above 0");
        refuse(
                mode != LoadMode.OPEN && rate != null,
                "--rate goes with --mode open: only an open loop needs a rate above 0");
        refuse(
                minWarmup.compareTo(maxWarmup) > 0,
                "--warmup-min " + DurationText.format(minWarmup) + " is more than --warmup-max "
                        + DurationText.format(maxWarmup));
    }

    private void refuse(boolean wrong, String message) {
        if (wrong) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    private double arrivals() {
        return rate == null ? 0 : rate;
    }

    private Workload baselineWorkload(Workload workload) {
        if (baselineClients == null) {
            return workload.packed(baselinePack);
        }
        int few = Math.min(connections, baselineClients);
        return new Workload(workload.kind(), mode, baselineClients, 1, few, valueBytes, baselinePack, arrivals());
    }

    private MeasurementPlan plan() {
        return new MeasurementPlan(
                INTERVAL,
                new SteadyRule(steadyWindows, 2, steadySpread, steadyCompiling),
                practice,
                minWarmup,
                maxWarmup,
                duration,
                DRAIN_TIMEOUT);
    }

    /** Reads the name of a system. */
    static final class SystemConverter implements ITypeConverter<SystemUnderTest> {
        @Override
        public SystemUnderTest convert(String text) {
            try {
                return BenchSystems.named(Keywords.normalize(text));
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }
}
