package io.quorate.bench.comparison.command;

import static io.quorate.bench.comparison.trial.ComparedSystem.PAXOS;
import static io.quorate.bench.comparison.trial.ComparedSystem.POSTGRESQL;
import static io.quorate.bench.comparison.trial.ComparedSystem.RAFT;
import static io.quorate.bench.comparison.trial.ComparedSystem.SOFAJRAFT;

import io.quorate.bench.Benchmark;
import io.quorate.bench.command.BenchNodes;
import io.quorate.bench.command.MeasuringCommand;
import io.quorate.bench.comparison.peer.PeerServers;
import io.quorate.bench.comparison.peer.PostgresInstall;
import io.quorate.bench.comparison.report.CompareTables;
import io.quorate.bench.comparison.report.HeadlinePlot;
import io.quorate.bench.comparison.report.HeadlineReport;
import io.quorate.bench.comparison.report.LedgerReport;
import io.quorate.bench.comparison.trial.CallerLoad;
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
import io.quorate.bench.measure.BenchResult;
import io.quorate.bench.quorate.NodeSettings;
import io.quorate.bench.workload.KeyDistribution;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.Output;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs the comparisons of {@link BenchCompareCommand} and PostgreSQL, with times that fit an hour on two cores. */
@Command(
        name = "figures",
        description = {
            "Measures the headline figures, and writes their table and plot.",
            "",
            "It measures the ledger on tables, with default memory, with JSON and one caller, and with half of the ledger's size; then appends without a state machine,"
                    + " one writer, linearizable reads and five kills of the leader. The systems of each row take turns. That takes about an hour on two cores. The files"
                    + " are written after each part.",
            "",
            "The command fails if a system does not finish, loses an acknowledged write, reads a wrong value, or has a wrong sum."
        },
        footer = {
            "  quorate bench figures",
            "  quorate bench figures --systems raft,paxos --ledger 16MiB --rounds 1 --time-scale 0.1"
        })
final class BenchFiguresCommand extends MeasuringCommand {
    private static final long PEER_ELECTION_MILLIS = 1000;
    private static final long LEAST_MEMORY_MIB = 32;
    private static final int KILLS = 5;

    @Spec
    private CommandSpec command;

    @Option(
            names = "--systems",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "raft,paxos,sofajraft,etcd,postgresql",
            description = "The systems, which must be installed. Default: ${DEFAULT-VALUE}.")
    private List<ComparedSystem> systems;

    @Option(
            names = "--ledger",
            paramLabel = "SIZE",
            defaultValue = "1GiB",
            converter = Converters.StateSize.class,
            description = "The ledger's size. Default: ${DEFAULT-VALUE}.")
    private long ledgerBytes;

    @Option(
            names = "--distributions",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "uniform",
            description =
                    "How the ledger's accounts are chosen: uniform or zipfian. PostgreSQL runs only uniform. Default: ${DEFAULT-VALUE}.")
    private List<KeyDistribution> distributions;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "3",
            converter = Converters.Count.class,
            description = "How often each load is measured. Default: ${DEFAULT-VALUE} rounds.")
    private int rounds;

    @Option(
            names = "--time-scale",
            paramLabel = "FACTOR",
            defaultValue = "1",
            converter = Converters.Rate.class,
            description = "Multiplies the length of every warm-up and window. Default: ${DEFAULT-VALUE}.")
    private double timeScale;

    @Option(
            names = "--report-dir",
            paramLabel = "DIR",
            defaultValue = ".",
            converter = Converters.Directory.class,
            description = "Where the files figures* are written or replaced. Default: the working directory.")
    private Path reports;

    @Option(
            names = "--peer-build",
            paramLabel = "DIR",
            converter = Converters.Directory.class,
            description = "Where SOFAJRaft's server was built. Default: bench/peers/target.")
    private Path peers = Path.of(System.getenv().getOrDefault("QUORATE_HOME", ""), "bench", "peers", "target");

    @Option(
            names = "--postgres-bin",
            paramLabel = "DIR",
            converter = Converters.Directory.class,
            description = "Where PostgreSQL's programs are. Default: on the PATH, or else in /usr/lib/postgresql.")
    private Path postgresBin;

    @Mixin
    private BenchNodes nodes;

    private String setup;
    private HeadlineReport report;

    @Override
    protected BenchResult measure() throws IOException, InterruptedException {
        systems = systems.stream().distinct().toList();
        if (systems.isEmpty() || distributions.isEmpty()) {
            throw new ParameterException(command.commandLine(), "--systems and --distributions each need a name");
        }
        Optional<PostgresInstall> postgres = PostgresInstall.find(Optional.ofNullable(postgresBin));
        List<String> versions = peerVersions(postgres);
        LedgerPlan roomy = ledgerPlan(Map.of(), /* tables= */ true, distributions);
        setup = setup(versions, roomy);
        publish(HeadlineReport.empty(now() + ": " + setup, systems));

        measurePairs(roomy, postgres);
        measureWithHalfTheMemory();
        measurePhases("-appends", ComparedState.NONE, ComparePhase.WARM, ComparePhase.WARM_256);
        measurePhases(
                "-phases",
                ComparedState.ROCKSDB,
                ComparePhase.WARM,
                ComparePhase.ONE,
                ComparePhase.READS,
                ComparePhase.KILLS);
        return report;
    }

    private List<ComparedSystem> chosen(ComparedSystem... able) {
        return systems.stream().filter(List.of(able)::contains).toList();
    }

    /** With default memory, the servers of a third system would displace the page cache. So Raft stays up, and meets the others one by one. */
    private void measurePairs(LedgerPlan roomy, Optional<PostgresInstall> postgres)
            throws IOException, InterruptedException {
        List<ComparedSystem> others = Stream.of(SOFAJRAFT, POSTGRESQL, PAXOS)
                .filter(systems::contains)
                .toList();
        try (RunningLedgers ledgers = ledgers("-ledger-default", roomy, postgres)) {
            for (ComparedSystem other : others.isEmpty() ? chosen(RAFT) : others) {
                List<ComparedSystem> pair = chosen(RAFT, other);
                LedgerPlan plan = other == POSTGRESQL
                        ? ledgerPlan(Map.of(), /* tables= */ true, List.of(KeyDistribution.UNIFORM))
                        : roomy;
                // SOFAJRaft cannot take these loads, so Raft takes them beside it only if there is no other pair.
                List<CallerLoad> callers = other == SOFAJRAFT && others.size() > 1 ? List.of() : plan.callerLoads();
                LedgerResult result = LedgerComparison.run(
                                List.of(new LedgerComparison(plan, pair, callers, ledgers)), setup)
                        .getFirst();
                write("-ledger-default" + (other == POSTGRESQL || other == PAXOS ? "-" + other : ""), result);
                if (result.postgresql().isPresent()) {
                    write("-postgresql.json", Output.toJson(result.postgresql().get()));
                }
                publish(report.with(result, pair));
            }
        }
    }

    /** All systems take turns, including Raft on bytes. */
    private void measureWithHalfTheMemory() throws IOException, InterruptedException {
        List<ComparedSystem> able = chosen(RAFT, PAXOS, SOFAJRAFT);
        if (able.isEmpty()) {
            return;
        }
        Map<String, String> half = Map.of("memory", Math.max(LEAST_MEMORY_MIB, (ledgerBytes / 2) >> 20) + "MiB");
        LedgerPlan tables = ledgerPlan(half, /* tables= */ true, distributions);
        LedgerPlan bytes = ledgerPlan(half, /* tables= */ false, distributions);
        try (RunningLedgers onTables = ledgers("-ledger", tables, Optional.empty());
                RunningLedgers onBytes = ledgers("-ledger-bytes", bytes, Optional.empty())) {
            List<LedgerResult> results = LedgerComparison.run(
                    List.of(
                            new LedgerComparison(tables, able, List.of(), onTables),
                            new LedgerComparison(bytes, chosen(RAFT), List.of(), onBytes)),
                    setup);
            write("-ledger", results.getFirst());
            publish(report.with(results.getFirst()));
            if (systems.contains(RAFT)) {
                write("-ledger-bytes", results.getLast());
                publish(report.with(results.getLast()));
            }
        }
    }

    /** @param suffix ends the names of the servers' directories */
    private RunningLedgers ledgers(String suffix, LedgerPlan plan, Optional<PostgresInstall> postgres) {
        return RunningLedgers.of(
                plan,
                postgres,
                system -> nodes.launch(system + suffix).processes(),
                line -> output.note(suffix.substring(1) + ", " + line));
    }

    /** A system has all its rounds on the same servers, because their warm-up takes much longer than the rounds. */
    private void measurePhases(String suffix, ComparedState state, ComparePhase... phases)
            throws IOException, InterruptedException {
        List<ComparedSystem> able =
                systems.stream().filter(system -> system.supports(state)).toList();
        if (able.isEmpty()) {
            return;
        }
        String startedAt = now();
        ComparePlan plan = phasePlan(List.of(phases));
        long leadInMillis = scaledMillis(2);
        List<CompareTrial> trials = able.stream()
                .map(system -> new CompareTrial(
                        system,
                        state,
                        plan,
                        rounds,
                        leadInMillis,
                        nodes.directory(system + suffix).toString(),
                        nodes.keep()))
                .toList();
        List<List<TrialResult>> bySystem = CompareTrial.run(trials, output::note);
        List<List<TrialResult>> byRound = IntStream.range(0, rounds)
                .mapToObj(round ->
                        bySystem.stream().map(windows -> windows.get(round)).toList())
                .toList();
        List<String> conditions = new ArrayList<>(CompareConditions.of(plan, able));
        conditions.add(CompareConditions.ofTurns(leadInMillis));
        CompareResult result = new CompareResult(startedAt, setup, plan, byRound, conditions);
        write(suffix + ".json", Output.toJson(result));
        write(suffix + ".txt", CompareTables.text(result));
        publish(report.with(result));
    }

    private ComparePlan phasePlan(List<ComparePhase> phases) {
        return new ComparePlan(
                phases,
                /* keys= */ 1_000_000,
                /* coldMillis= */ 0,
                /* warmMillis= */ scaledMillis(4),
                /* warmupMaxMillis= */ scaledMillis(70),
                /* steadyCompiling= */ 0.10,
                /* settleMillis= */ 0,
                /* transfers= */ 0,
                KILLS,
                /* killIntervalMillis= */ scaledMillis(9),
                PEER_ELECTION_MILLIS,
                jvmArgs(),
                List.of(),
                peers.toAbsolutePath().toString(),
                /* tls= */ false,
                /* roundTripMillis= */ 0);
    }

    private LedgerPlan ledgerPlan(Map<String, String> settings, boolean tables, List<KeyDistribution> keys)
            throws IOException {
        return new LedgerPlan(
                ledgerBytes,
                rounds,
                /* warmupMillis= */ scaledMillis(40),
                /* leadInMillis= */ scaledMillis(3),
                /* windowMillis= */ scaledMillis(10),
                PEER_ELECTION_MILLIS,
                jvmArgs(),
                List.of(),
                peers.toAbsolutePath().toString(),
                keys.stream().distinct().toList(),
                /* untilCompactedMillis= */ scaledMillis(70),
                settings,
                NodeSettings.memoryBytes(settings, jvmArgs()),
                tables);
    }

    private static String now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private long scaledMillis(int seconds) {
        return Math.max(100, Math.round(seconds * timeScale * 1000));
    }

    /** The launcher gives this command the inlining options of a node, and every server that is a JVM inherits them. */
    private List<String> jvmArgs() {
        Stream<String> inlining = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.matches("-XX:\\w*Inline\\w*=\\d+"));
        return Stream.concat(inlining, nodes.arguments().stream()).toList();
    }

    /** Returns the versions of the chosen peers, or names all that are missing. */
    private List<String> peerVersions(Optional<PostgresInstall> postgres) throws IOException, InterruptedException {
        List<String> versions = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        if (systems.contains(SOFAJRAFT)) {
            if (PeerServers.jraftHasLedger(peers)) {
                versions.add("SOFAJRaft " + PeerServers.jraftVersion(peers).orElseThrow());
            } else {
                missing.add("there is no up-to-date SOFAJRaft server in " + peers + " (build it with '"
                        + BenchCompareCommand.BUILD + "')");
            }
        }
        if (systems.contains(ComparedSystem.ETCD)) {
            PeerServers.etcdVersion()
                    .ifPresentOrElse(
                            version -> versions.add("etcd " + version),
                            () -> missing.add(
                                    "there is no etcd on the PATH (install Debian's etcd-server or conda-forge's etcd)"));
        }
        if (systems.contains(POSTGRESQL) && postgres.isEmpty()) {
            missing.add(
                    "there is no PostgreSQL with pgbench (install Debian's or conda-forge's postgresql, or correct --postgres-bin)");
        } else if (systems.contains(POSTGRESQL)) {
            try {
                versions.add("PostgreSQL " + postgres.get().versionIn(nodes.directory()));
            } catch (IOException e) {
                missing.add(e.getMessage());
            }
        }
        if (!missing.isEmpty()) {
            throw new ParameterException(
                    command.commandLine(), String.join(", and ", missing) + "; --systems can leave a system out");
        }
        return versions;
    }

    private String setup(List<String> peerVersions, LedgerPlan roomy) throws IOException {
        List<String> parts = new ArrayList<>(List.of(command.root().version()));
        parts.addAll(peerVersions);
        kernelField("cpuinfo", "model name").ifPresent(parts::add);
        kernelField("meminfo", "MemTotal")
                .map(total -> Math.round(Double.parseDouble(total.split(" ")[0]) / (1 << 20)) + " GiB of memory")
                .ifPresent(parts::add);
        parts.add(Benchmark.machine());
        parts.add(Benchmark.storage(nodes.directory()));
        return String.join(", ", parts) + ". Every server's JVM has `" + String.join(" ", jvmArgs())
                + "`. The ledger has " + (ledgerBytes >> 20) + " MiB, and a store's default memory is "
                + (roomy.memoryBytes() >> 20) + " MiB.";
    }

    private static Optional<String> kernelField(String file, String name) throws IOException {
        Path path = Path.of("/proc", file);
        List<String> lines = Files.exists(path) ? Files.readAllLines(path) : List.of();
        return lines.stream()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst();
    }

    private void publish(HeadlineReport next) throws IOException {
        report = next;
        write(".md", report.text());
        write(".svg", HeadlinePlot.svg(report));
    }

    private void write(String suffix, LedgerResult result) throws IOException {
        write(suffix + ".json", Output.toJson(result));
        write(suffix + ".txt", LedgerReport.text(result));
    }

    private void write(String suffix, String content) throws IOException {
        Files.writeString(reports.resolve("figures" + suffix), content + "\n");
    }
}
