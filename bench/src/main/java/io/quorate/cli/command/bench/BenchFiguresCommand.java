package io.quorate.cli.command.bench;

import io.quorate.cli.bench.Benchmark;
import io.quorate.cli.bench.compare.CompareConditions;
import io.quorate.cli.bench.compare.ComparePhase;
import io.quorate.cli.bench.compare.ComparePlan;
import io.quorate.cli.bench.compare.CompareResult;
import io.quorate.cli.bench.compare.CompareTrial;
import io.quorate.cli.bench.compare.ComparedState;
import io.quorate.cli.bench.compare.ComparedSystem;
import io.quorate.cli.bench.compare.LedgerComparison;
import io.quorate.cli.bench.compare.LedgerPlan;
import io.quorate.cli.bench.compare.LedgerResult;
import io.quorate.cli.bench.compare.TrialResult;
import io.quorate.cli.bench.measure.BenchResult;
import io.quorate.cli.bench.peer.PeerServers;
import io.quorate.cli.bench.quorate.NodeSettings;
import io.quorate.cli.bench.report.CompareTables;
import io.quorate.cli.bench.report.HeadlinePlot;
import io.quorate.cli.bench.report.HeadlineReport;
import io.quorate.cli.bench.report.LedgerReport;
import io.quorate.cli.bench.workload.KeyDistribution;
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
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs both comparisons of {@link BenchCompareCommand}, with times that fit a little over half an hour on two cores. */
@Command(
        name = "figures",
        description = {
            "Measures the headline figures, and writes their tables and plot.",
            "",
            "It runs 'bench compare' twice: for one writer, linearizable reads and a leader's kill, and then for the ledger. That takes"
                    + " 35 to 40 minutes on two cores. The files are written after each round of the first part, and after the second.",
            "",
            "The command fails if a system does not finish, loses an acknowledged write, or reads a wrong value."
        },
        footer = {
            "  quorate bench figures",
            "  quorate bench figures --systems raft,paxos --ledger 16MiB --rounds 1 --time-scale 0.1"
        })
final class BenchFiguresCommand extends MeasuringCommand {
    private static final long PEER_ELECTION_MILLIS = 1000;
    private static final long LEAST_MEMORY_MIB = 32;

    @Spec
    private CommandSpec command;

    @Option(
            names = "--systems",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "raft,paxos,sofajraft,etcd",
            description = "The systems, which must be installed. Default: ${DEFAULT-VALUE}.")
    private List<ComparedSystem> systems;

    @Option(
            names = "--ledger",
            paramLabel = "SIZE",
            defaultValue = "1GiB",
            converter = Converters.StateSize.class,
            description = "The ledger's size. Each store gets half as much memory. Default: ${DEFAULT-VALUE}.")
    private long ledgerBytes;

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

    @Mixin
    private BenchNodes nodes;

    @Override
    BenchResult measure() throws IOException, InterruptedException {
        systems = systems.stream().distinct().toList();
        if (systems.isEmpty()) {
            throw new ParameterException(command.commandLine(), "--systems needs a name");
        }
        String setup = setup(peerVersions());
        LedgerPlan ledgerPlan = ledgerPlan();
        ComparePlan plan = phasePlan();
        List<String> conditions = CompareConditions.of(plan, systems);
        String startedAt = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        HeadlineReport empty = write(HeadlineReport.empty(startedAt + ": " + setup, systems));
        HeadlineReport report = empty;
        List<List<TrialResult>> results = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            results.add(runRound(plan, round));
            CompareResult phases = new CompareResult(startedAt, setup, plan, List.copyOf(results), conditions);
            write("-phases.json", Output.toJson(phases));
            write("-phases.txt", CompareTables.text(phases));
            report = write(empty.with(phases));
        }
        List<ComparedSystem> withLedger =
                systems.stream().filter(LedgerComparison.SYSTEMS::contains).toList();
        if (withLedger.isEmpty()) {
            return report;
        }
        LedgerResult ledger = new LedgerComparison(ledgerPlan, output::note)
                .run(withLedger, system -> nodes.launch(system + "-ledger").processes(), setup);
        write("-ledger.json", Output.toJson(ledger));
        write("-ledger.txt", LedgerReport.text(ledger));
        return write(report.with(ledger));
    }

    private List<TrialResult> runRound(ComparePlan plan, int round) throws IOException, InterruptedException {
        output.note("round " + round + " of " + rounds);
        List<TrialResult> trials = new ArrayList<>();
        for (ComparedSystem system : systems) {
            String directory = nodes.directory(system + "-round" + round).toString();
            trials.add(
                    new CompareTrial(system, ComparedState.ROCKSDB, plan, directory, nodes.keep()).run(output::note));
        }
        return trials;
    }

    /** A round has one kill, because the gap after a second would include the first server's restart. */
    private ComparePlan phasePlan() {
        return new ComparePlan(
                List.of(ComparePhase.WARM, ComparePhase.ONE, ComparePhase.READS, ComparePhase.KILLS),
                /* keys= */ 1_000_000,
                /* coldMillis= */ 0,
                /* warmMillis= */ scaledMillis(5),
                /* warmupMaxMillis= */ scaledMillis(12),
                /* steadyCompiling= */ 0.10,
                /* settleMillis= */ 0,
                /* transfers= */ 0,
                /* kills= */ 1,
                /* killIntervalMillis= */ scaledMillis(4),
                PEER_ELECTION_MILLIS,
                jvmArgs(),
                List.of(),
                peers.toAbsolutePath().toString(),
                /* tls= */ false,
                /* roundTripMillis= */ 0);
    }

    /** With a large machine's default memory, the ledger would fit Quorate's cache, and SOFAJRaft's memtables would put off its compactions. */
    private LedgerPlan ledgerPlan() throws IOException {
        Map<String, String> settings = Map.of("memory", Math.max(LEAST_MEMORY_MIB, (ledgerBytes / 2) >> 20) + "MiB");
        return new LedgerPlan(
                ledgerBytes,
                rounds,
                /* warmupMillis= */ scaledMillis(40),
                /* leadInMillis= */ scaledMillis(3),
                /* windowMillis= */ scaledMillis(15),
                PEER_ELECTION_MILLIS,
                jvmArgs(),
                List.of(),
                peers.toAbsolutePath().toString(),
                List.of(KeyDistribution.UNIFORM, KeyDistribution.ZIPFIAN),
                /* untilCompactedMillis= */ scaledMillis(70),
                settings,
                NodeSettings.memoryBytes(settings, jvmArgs()));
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
    private List<String> peerVersions() throws IOException {
        List<String> versions = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        if (systems.contains(ComparedSystem.SOFAJRAFT)) {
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
                            () -> missing.add("there is no etcd on the PATH"));
        }
        if (!missing.isEmpty()) {
            throw new ParameterException(
                    command.commandLine(), String.join(", and ", missing) + "; --systems can leave a system out");
        }
        return versions;
    }

    private String setup(List<String> peerVersions) throws IOException {
        List<String> parts = new ArrayList<>(List.of(command.root().version()));
        parts.addAll(peerVersions);
        kernelField("cpuinfo", "model name").ifPresent(parts::add);
        kernelField("meminfo", "MemTotal")
                .map(total -> Math.round(Double.parseDouble(total.split(" ")[0]) / (1 << 20)) + " GiB of memory")
                .ifPresent(parts::add);
        parts.add(Benchmark.machine());
        parts.add(Benchmark.storage(nodes.directory()));
        return String.join(", ", parts) + ". Every server's JVM has `" + String.join(" ", jvmArgs()) + "`.";
    }

    private static Optional<String> kernelField(String file, String name) throws IOException {
        Path path = Path.of("/proc", file);
        List<String> lines = Files.exists(path) ? Files.readAllLines(path) : List.of();
        return lines.stream()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst();
    }

    private HeadlineReport write(HeadlineReport report) throws IOException {
        write(".md", report.text());
        write(".svg", HeadlinePlot.svg(report));
        return report;
    }

    private void write(String suffix, String content) throws IOException {
        Files.writeString(reports.resolve("figures" + suffix), content + "\n");
    }
}
