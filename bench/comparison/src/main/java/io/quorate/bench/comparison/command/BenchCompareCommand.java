package io.quorate.bench.comparison.command;

import io.quorate.bench.Benchmark;
import io.quorate.bench.command.BenchNodes;
import io.quorate.bench.command.ReportOutput;
import io.quorate.bench.comparison.peer.PeerServers;
import io.quorate.bench.comparison.report.ColdStartPlot;
import io.quorate.bench.comparison.report.ComparePage;
import io.quorate.bench.comparison.report.CompareTables;
import io.quorate.bench.comparison.report.LedgerReport;
import io.quorate.bench.comparison.trial.CompareConditions;
import io.quorate.bench.comparison.trial.ComparePhase;
import io.quorate.bench.comparison.trial.ComparePlan;
import io.quorate.bench.comparison.trial.CompareResult;
import io.quorate.bench.comparison.trial.CompareTrial;
import io.quorate.bench.comparison.trial.ComparedState;
import io.quorate.bench.comparison.trial.ComparedSystem;
import io.quorate.bench.comparison.trial.LedgerComparison;
import io.quorate.bench.comparison.trial.LedgerPlan;
import io.quorate.bench.comparison.trial.LedgerResult;
import io.quorate.bench.comparison.trial.RunningLedgers;
import io.quorate.bench.comparison.trial.TrialResult;
import io.quorate.bench.quorate.NodeSettings;
import io.quorate.bench.workload.KeyDistribution;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Quorate's engines against other systems. */
@Command(
        name = "compare",
        description = {
            "Compares Raft and Paxos shards with SOFAJRaft and etcd, under the same load.",
            "",
            "For each system and state machine, three new servers go through the phases in about three minutes. The report states what still"
                    + " differs between the systems. The command fails if a system does not finish, loses an acknowledged write, or reads a wrong value.",
            "",
            "With --ledger, each system instead holds a ledger of that size, and transfers between its accounts are measured. The systems are"
                    + " filled once and then take turns, so all nine servers need memory and disk at once. A wrong final sum fails the command.",
            "",
            "SOFAJRaft is not part of the distribution. Build its server in a source tree with '"
                    + BenchCompareCommand.BUILD + "'. etcd is taken from the PATH."
        },
        sortOptions = false,
        footer = {
            "  quorate bench compare --json compare.json --html compare.html",
            "  quorate bench compare --ledger 2GiB --rounds 3 --distributions uniform,zipfian --until-compacted 10m",
            "  quorate bench compare --state-machines rocksdb --phases cold --cold 180s --svg cold.svg",
            "  quorate bench compare --systems raft,sofajraft --state-machines rocksdb --phases cold,one",
            "  quorate bench compare --state-machines rocksdb --phases cold,warm,256,one,reads,idle --rounds 3"
        })
final class BenchCompareCommand implements Callable<Integer> {
    static final String BUILD = "mvn -Ppeers -pl bench/peers compile";

    private static final List<ComparedSystem> DEFAULT_SYSTEMS =
            List.of(ComparedSystem.RAFT, ComparedSystem.PAXOS, ComparedSystem.SOFAJRAFT, ComparedSystem.ETCD);

    private static final List<String> LEDGER_OPTIONS =
            List.of("--warmup", "--lead-in", "--distributions", "--until-compacted", "--node-setting", "--tables");
    private static final List<String> PHASE_OPTIONS = List.of(
            "--state-machines",
            "--phases",
            "--cold",
            "--warmup-max",
            "--steady-compiling",
            "--settle",
            "--keys",
            "--transfers",
            "--kills",
            "--kill-interval",
            "--tls",
            "--round-trip",
            "--svg");

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--systems",
            paramLabel = "NAME",
            split = ",",
            description =
                    "The systems, in order: raft, paxos, sofajraft, etcd, raft-grpc (Raft with frames: false). Default: the first four, if installed.")
    private List<ComparedSystem> systems = new ArrayList<>();

    @Option(
            names = "--state-machines",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "rocksdb,none",
            description =
                    "What entries are applied to: rocksdb, none or memory (raft and paxos only). etcd has its own store, and runs only beside rocksdb. Default: ${DEFAULT-VALUE}.")
    private List<ComparedState> stateMachines;

    @Option(
            names = "--phases",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "cold,256,64,one,transfers,kills",
            description =
                    "The phases, which always run in this order: cold (64 outstanding), warm (waits for the JIT compilers, and again before each later load),"
                            + " 256 and 64 (outstanding), one (blocking writer), reads (linearizable), transfers, kills, idle (on new servers). Default: ${DEFAULT-VALUE}.")
    private List<ComparePhase> phases;

    @Option(
            names = "--cold",
            paramLabel = "TIME",
            defaultValue = "70s",
            converter = Converters.Time.class,
            description = "How long the cold phase lasts; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration cold;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "15s",
            converter = Converters.Time.class,
            description =
                    "How long each later load, the idle measurement and each window of --ledger last; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--warmup-max",
            paramLabel = "TIME",
            defaultValue = "300s",
            converter = Converters.Time.class,
            description =
                    "The limit of each warm-up of the phase warm; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration warmupMax;

    @Option(
            names = "--steady-compiling",
            paramLabel = "CORES",
            defaultValue = "0.10",
            converter = Converters.Fraction.class,
            description =
                    "The CPU that all JIT compilers together may use in a warm system, up to 1 core. Default: ${DEFAULT-VALUE} cores.")
    private double steadyCompiling;

    @Option(
            names = "--settle",
            paramLabel = "TIME",
            defaultValue = "70s",
            converter = Converters.TimeOrNone.class,
            description =
                    "How long the phase idle waits before it measures; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration settle;

    @Option(
            names = "--keys",
            paramLabel = "N",
            defaultValue = "1000000",
            converter = Converters.LargeCount.class,
            description = "The number of keys that writes are spread over. Default: ${DEFAULT-VALUE} keys.")
    private int keys;

    @Option(
            names = "--transfers",
            paramLabel = "N",
            defaultValue = "9",
            converter = Converters.Count.class,
            description = "The number of planned transfers. Default: ${DEFAULT-VALUE} transfers.")
    private int transfers;

    @Option(
            names = "--kills",
            paramLabel = "N",
            defaultValue = "5",
            converter = Converters.Count.class,
            description = "The number of leader kills. Default: ${DEFAULT-VALUE} kills.")
    private int kills;

    @Option(
            names = "--kill-interval",
            paramLabel = "TIME",
            defaultValue = "9s",
            converter = Converters.Time.class,
            description = "The time from one kill to the next; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration killInterval;

    @Option(
            names = "--peer-election-timeout",
            paramLabel = "TIME",
            defaultValue = "1s",
            converter = Converters.Time.class,
            description =
                    "The election timeout of SOFAJRaft and etcd, from 100ms to 30s; a bare number is seconds. Default: ${DEFAULT-VALUE}, as in both.")
    private Duration peerElection;

    @Option(
            names = "--tls",
            description = "Use mutual TLS between the servers, and to the client. SOFAJRaft cannot take part.")
    private boolean tls;

    @Option(
            names = "--round-trip",
            paramLabel = "TIME",
            defaultValue = "0s",
            converter = Converters.TimeOrNone.class,
            description =
                    "The round-trip time between the servers, up to 200ms; a bare number is seconds. It needs root, Python 3 and iproute2, and SOFAJRaft cannot take part. Default: ${DEFAULT-VALUE}.")
    private Duration roundTrip;

    @Option(
            names = "--peer-build",
            paramLabel = "DIR",
            converter = Converters.Directory.class,
            description = "Where the SOFAJRaft server was built. Default: bench/peers/target in the source tree.")
    private Path peers = Path.of(System.getenv().getOrDefault("QUORATE_HOME", ""), "bench", "peers", "target");

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "1",
            converter = Converters.Count.class,
            description =
                    "How often the systems are measured in turn. The report gives the medians. Default: ${DEFAULT-VALUE} round.")
    private int rounds;

    @Option(
            names = "--svg",
            paramLabel = "FILE",
            converter = Converters.OutputFile.class,
            description =
                    "Plot the cold phase's throughput with the first state machine to this file. Default: none is written.")
    private Path svgFile;

    @Option(
            names = "--ledger",
            paramLabel = "SIZE",
            converter = Converters.StateSize.class,
            description =
                    "Measure a ledger with this much state on each server, such as 2GiB, on raft, paxos and sofajraft. Default: the phases run instead.")
    private Long ledgerBytes;

    @Option(
            names = "--warmup",
            paramLabel = "TIME",
            defaultValue = "60s",
            converter = Converters.Time.class,
            description =
                    "With --ledger, the unmeasured load after the fill; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @Option(
            names = "--lead-in",
            paramLabel = "TIME",
            defaultValue = "5s",
            converter = Converters.Time.class,
            description =
                    "With --ledger, the unmeasured load before each window; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration leadIn;

    @Option(
            names = "--distributions",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "uniform",
            description =
                    "With --ledger, how accounts are chosen: uniform or zipfian. Each has its own rounds, after one fill. Default: ${DEFAULT-VALUE}.")
    private List<KeyDistribution> distributions;

    @Option(
            names = "--until-compacted",
            paramLabel = "TIME",
            defaultValue = "0s",
            converter = Converters.TimeOrNone.class,
            description =
                    "With --ledger, extend the warm-up and each distribution's last window to the end of a compaction cycle, but to at most this"
                            + " length; a bare number is seconds. Default: ${DEFAULT-VALUE}, which extends nothing.")
    private Duration untilCompacted;

    @Option(
            names = "--tables",
            description =
                    "With --ledger, Quorate runs it on typed tables. Without --node-setting, JSON and one caller follow.")
    private boolean tables;

    @Option(
            names = "--node-setting",
            paramLabel = "KEY=VALUE",
            description =
                    "With --ledger, a configuration key of Quorate's nodes; may be repeated. SOFAJRaft's store gets the same memory. Default: none.")
    private Map<String, String> nodeSettings = Map.of();

    @Mixin
    private ReportOutput output;

    @Mixin
    private BenchNodes nodes;

    @Option(
            names = "--quorate-jvm-arg",
            paramLabel = "ARG",
            converter = Converters.Text.class,
            description = "Like --jvm-arg, but not for SOFAJRaft; may be repeated. Default: none.")
    private List<String> quorateJvmArgs = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        refuseIf(
                peerElection.toMillis() < 100 || peerElection.toMillis() > 30_000,
                "--peer-election-timeout must be from 100ms to 30s, but is " + peerElection.toMillis() + "ms");
        refuseIf(systems.contains(ComparedSystem.POSTGRESQL), "--systems: only 'bench figures' measures postgresql");
        if (ledgerBytes != null) {
            return compareLedgers();
        }
        refuseOptions(LEDGER_OPTIONS, " needs --ledger");
        refuseIf(phases.isEmpty() || stateMachines.isEmpty(), "--phases and --state-machines each need a name");
        refuseIf(
                systems.contains(ComparedSystem.ETCD) && !stateMachines.contains(ComparedState.ROCKSDB),
                "etcd cannot run without its store: add rocksdb to --state-machines");
        refuseIf(
                systems.contains(ComparedSystem.SOFAJRAFT)
                        && stateMachines.stream().noneMatch(ComparedSystem.SOFAJRAFT::supports),
                "only raft and paxos run with memory: add rocksdb or none to --state-machines");
        refuseIf(
                svgFile != null && !phases.contains(ComparePhase.COLD),
                "--svg plots the cold phase: add cold to --phases");
        refuseIf(
                phases.contains(ComparePhase.READS) && stateMachines.stream().noneMatch(ComparePhase.READS::runsWith),
                "the state machine none has nothing to read: add rocksdb to --state-machines");
        refuseIf(
                warmupMax.toMillis() < 1000, "--warmup-max must be at least 1s, but is " + warmupMax.toMillis() + "ms");
        refuseIf(
                roundTrip.toMillis() > 200,
                "--round-trip must be at most 200ms, but is " + roundTrip.toMillis() + "ms");
        CompareResult result = compare();
        try {
            output.print(CompareTables.text(result), Output.toJson(result), () -> ComparePage.html(result));
        } finally {
            if (svgFile != null) {
                Files.writeString(svgFile, ColdStartPlot.svg(result));
            }
        }
        return (result.problems().isEmpty() ? ExitCode.OK : ExitCode.FAILED).status();
    }

    private int compareLedgers() throws IOException, InterruptedException {
        refuseOptions(PHASE_OPTIONS, " does not apply to --ledger");
        refuseIf(distributions.isEmpty(), "--distributions needs a name");
        refuseIf(!LedgerComparison.SYSTEMS.containsAll(systems), "--ledger runs only on raft, paxos and sofajraft");
        List<ComparedSystem> chosen = systems.isEmpty()
                ? LedgerComparison.SYSTEMS
                : systems.stream().distinct().toList();
        refuseIf(
                chosen.contains(ComparedSystem.SOFAJRAFT) && !PeerServers.jraftHasLedger(peers),
                "there is no up-to-date SOFAJRaft server in " + peers + "; build it with '" + BUILD
                        + "', or pass --systems raft,paxos");
        LedgerPlan plan = new LedgerPlan(
                ledgerBytes,
                rounds,
                warmup.toMillis(),
                leadIn.toMillis(),
                duration.toMillis(),
                peerElection.toMillis(),
                nodes.arguments(),
                quorateJvmArgs,
                peers.toAbsolutePath().toString(),
                distributions.stream().distinct().toList(),
                untilCompacted.toMillis(),
                nodeSettings,
                NodeSettings.memoryBytes(nodeSettings, nodes.arguments()),
                tables);
        LedgerResult result;
        try (RunningLedgers ledgers = RunningLedgers.of(
                plan,
                Optional.empty(),
                system -> nodes.launch(system + "-ledger").processes(),
                output::progress)) {
            LedgerComparison comparison = new LedgerComparison(plan, chosen, plan.callerLoads(), ledgers);
            result = LedgerComparison.run(List.of(comparison), machine()).getFirst();
        }
        output.print(LedgerReport.text(result), Output.toJson(result), () -> LedgerReport.html(result));
        return (result.problems().isEmpty() ? ExitCode.OK : ExitCode.FAILED).status();
    }

    private CompareResult compare() throws IOException, InterruptedException {
        ComparePlan plan = new ComparePlan(
                phases,
                keys,
                cold.toMillis(),
                duration.toMillis(),
                warmupMax.toMillis(),
                steadyCompiling,
                settle.toMillis(),
                transfers,
                kills,
                killInterval.toMillis(),
                peerElection.toMillis(),
                nodes.arguments(),
                quorateJvmArgs,
                peers.toAbsolutePath().toString(),
                tls,
                roundTrip.toMillis());
        Map<ComparedSystem, String> missing = missing();
        missing.forEach((system, reason) -> refuseIf(systems.contains(system), "--systems: " + reason));
        List<ComparedSystem> chosen = (systems.isEmpty() ? DEFAULT_SYSTEMS : systems)
                .stream()
                        .distinct()
                        .filter(system -> !missing.containsKey(system))
                        .toList();
        List<String> conditions = new ArrayList<>(CompareConditions.of(plan, chosen));
        if (systems.isEmpty()) {
            missing.values().forEach(output::progress);
            missing.values().forEach(reason -> conditions.add("Left out: " + reason + "."));
        }
        if (rounds > 1) {
            conditions.add(
                    "Rounds: the systems ran " + rounds
                            + " times in turn, on new servers. Each figure is the median of the rounds (the upper one of an even number),"
                            + " including the longest gap, and ratios divide those medians. Errors and lost writes are totals.");
        }
        String startedAt = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        List<List<TrialResult>> results = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            results.add(runRound(plan, chosen, round));
        }
        return new CompareResult(startedAt, machine(), plan, results, conditions);
    }

    private List<TrialResult> runRound(ComparePlan plan, List<ComparedSystem> chosen, int round)
            throws IOException, InterruptedException {
        String suffix = "";
        if (rounds > 1) {
            output.progress("round " + round + " of " + rounds);
            suffix = "-round" + round;
        }
        List<TrialResult> trials = new ArrayList<>();
        for (ComparedState state : new LinkedHashSet<>(stateMachines)) {
            for (ComparedSystem system : chosen) {
                if (system.supports(state) && !plan.phasesWith(state).isEmpty()) {
                    String directory =
                            nodes.directory(system + "-" + state + suffix).toString();
                    CompareTrial trial = new CompareTrial(
                            system, state, plan, /* windows= */ 1, /* leadInMillis= */ 0, directory, nodes.keep());
                    trials.addAll(
                            CompareTrial.run(List.of(trial), output::progress).getFirst());
                }
            }
        }
        return trials;
    }

    private Map<ComparedSystem, String> missing() throws IOException {
        Map<ComparedSystem, String> missing = new EnumMap<>(ComparedSystem.class);
        if (tls || roundTrip.toMillis() > 0) {
            missing.put(ComparedSystem.SOFAJRAFT, "SOFAJRaft is measured only without --tls and --round-trip");
        } else if (PeerServers.jraftVersion(peers).isEmpty()) {
            missing.put(
                    ComparedSystem.SOFAJRAFT,
                    "there is no SOFAJRaft server in " + peers + "; build it with '" + BUILD + "'");
        }
        if (PeerServers.etcdVersion().isEmpty()) {
            missing.put(ComparedSystem.ETCD, "there is no etcd on the PATH");
        }
        return missing;
    }

    private String machine() throws IOException {
        return Benchmark.machine() + ", " + Benchmark.storage(nodes.directory());
    }

    private void refuseOptions(List<String> options, String reason) {
        options.forEach(
                option -> refuseIf(spec.commandLine().getParseResult().hasMatchedOption(option), option + reason));
    }

    private void refuseIf(boolean wrong, String message) {
        if (wrong) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }
}
