package io.quorate.bench.comparison.trial;

import io.quorate.bench.comparison.peer.PeerServers;
import io.quorate.bench.failover.LeaderChanges;
import io.quorate.bench.load.LoadClock;
import io.quorate.bench.load.LoadOperation;
import io.quorate.bench.load.RepeatableRequests;
import io.quorate.bench.load.SystemLoadClock;
import io.quorate.bench.measure.CpuMeter;
import io.quorate.bench.measure.ProcessCpu;
import io.quorate.bench.measure.PutFigures;
import io.quorate.bench.measure.PutLoad;
import io.quorate.bench.quorate.NodeFootprint;
import io.quorate.bench.quorate.OneShardCluster;
import io.quorate.bench.system.KeyValueCluster;
import io.quorate.bench.system.ServerNetwork;
import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.topology.Consensus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Starts the servers of a trial, and takes them through the phases. Every system waits for its turn at the same steps, so their windows alternate. */
final class TrialRunner {
    /** With fewer cores, HotSpot has one thread for each compiler and never ends it, so its CPU time need not be polled. */
    private static final int CORES_WITH_TRANSIENT_COMPILERS = 4;

    private final CompareTrial trial;
    private final ComparePlan plan;
    private final List<ComparePhase> phases;
    private final GeneratorJvm.Turns turns;
    private final Consumer<String> progress;
    private final List<Window> windows;
    private final Map<ComparePhase, WarmUp.Result> warmUps = new EnumMap<>(ComparePhase.class);
    private final Map<ComparePhase, LeaderChanges.Gaps> gaps = new EnumMap<>(ComparePhase.class);
    private final List<String> failures = new ArrayList<>();
    private List<IdleServer> idle = List.of();
    private LeaderChanges.ReadBack readBack = new LeaderChanges.ReadBack(0, 0);

    private record Servers(ProcessCluster processes, KeyValueCluster cluster, PutLoad load, LoadClock clock) {}

    private record Window(Map<ComparePhase, PutFigures> loads, Map<ComparePhase, ReplicaCpu> replicaCpu) {}

    private interface Work {
        void run(Servers servers) throws IOException, InterruptedException;
    }

    TrialRunner(CompareTrial trial, GeneratorJvm.Turns turns, Consumer<String> progress) {
        this.trial = trial;
        this.plan = trial.plan();
        this.phases = plan.phasesWith(trial.stateMachine());
        this.turns = turns;
        this.progress = progress;
        this.windows = Stream.generate(
                        () -> new Window(new EnumMap<>(ComparePhase.class), new EnumMap<>(ComparePhase.class)))
                .limit(trial.windows())
                .toList();
    }

    List<TrialResult> run() throws InterruptedException {
        if (!phases.equals(List.of(ComparePhase.IDLE))) {
            onNewServers(trial.directory(), servers -> {
                load(servers);
                disturb(servers);
            });
        }
        if (phases.contains(ComparePhase.IDLE)) {
            onNewServers(trial.directory() + "-idle", this::idle);
        }
        Window first = windows.get(0);
        TrialResult whole = new TrialResult(
                trial.system(),
                trial.stateMachine(),
                first.loads(),
                first.replicaCpu(),
                warmUps,
                gaps,
                idle,
                readBack,
                failures);
        Stream<TrialResult> later = windows.stream()
                .skip(1)
                .map(window -> TrialResult.ofLoads(
                        trial.system(), trial.stateMachine(), window.loads(), window.replicaCpu(), List.of()));
        return Stream.concat(Stream.of(whole), later).toList();
    }

    private void onNewServers(String directory, Work work) throws InterruptedException {
        turns.awaitNext();
        progress.accept("starting three servers");
        try (ProcessCluster processes = ProcessCluster.open(Path.of(directory), trial.keep());
                SystemLoadClock clock = new SystemLoadClock();
                KeyValueCluster cluster = start(processes)) {
            progress.accept(processes.processes().get(cluster.leader()) + " leads " + processes.processes());
            writeOnce(cluster);
            work.run(new Servers(processes, cluster, new PutLoad(processes, clock), clock));
            // Removing the files would disturb the last window of the next system.
            turns.awaitNext();
            for (ChildProcess server : processes.processes()) {
                server.exitStatus()
                        .ifPresent(status -> failures.add("server " + server + " ended with status " + status));
            }
        } catch (IOException | RuntimeException e) {
            failures.add(Objects.requireNonNullElse(e.getMessage(), e.toString()));
        }
    }

    private KeyValueCluster start(ProcessCluster processes) throws IOException, InterruptedException {
        ServerNetwork plain = new ServerNetwork(plan.roundTripMillis() > 0, Optional.empty(), List.of());
        ServerNetwork network = plan.tls() ? plain.withTls(processes.directory().resolve("tls")) : plain;
        PeerServers peers = new PeerServers(processes, network, plan.peerElectionMillis());
        return switch (trial.system()) {
            case RAFT, PAXOS -> quorate(processes, network, trial.system(), "");
            case RAFT_GRPC -> quorate(processes, network, ComparedSystem.RAFT, "frames: false\n");
            case SOFAJRAFT ->
                peers.jraft(
                        Path.of(plan.peers()),
                        plan.jvmArgs(),
                        trial.stateMachine().toString());
            case ETCD -> peers.etcd();
            case POSTGRESQL -> throw new IllegalArgumentException("PostgreSQL runs only the ledger");
        };
    }

    private KeyValueCluster quorate(
            ProcessCluster processes, ServerNetwork network, ComparedSystem engine, String settings)
            throws IOException, InterruptedException {
        return OneShardCluster.start(
                processes,
                network,
                plan.nodeJvmArgs(),
                settings,
                new Consensus(engine.toString(), Map.of()),
                trial.stateMachine() == ComparedState.ROCKSDB
                        ? KvApplication.NAME
                        : trial.stateMachine().toString());
    }

    private static void writeOnce(KeyValueCluster cluster) throws InterruptedException {
        RepeatableRequests.DEFAULT.sendAll(1, 1, key -> cluster.put(key, new byte[PutLoad.VALUE_BYTES]));
    }

    private void load(Servers servers) throws InterruptedException {
        LoadOperation puts = servers.load().puts(servers.cluster(), plan.keys());
        for (ComparePhase phase : phases) {
            turns.awaitNext();
            if (phase == ComparePhase.WARM) {
                warmUp(servers, phase, puts);
            } else if (phase == ComparePhase.READS) {
                CheckedReads reads = CheckedReads.write(servers.cluster(), plan.keys(), servers.load()::value);
                measure(servers, phase, reads);
                if (reads.wrong() > 0) {
                    failures.add(reads.wrong() + " reads did not return the value that was written");
                }
            } else if (phase.isLoad()) {
                measure(servers, phase, puts);
            }
        }
    }

    private void warmUp(Servers servers, ComparePhase phase, LoadOperation operation) throws InterruptedException {
        servers.cluster().leader();
        WarmUp.Result result = plan.warmUp()
                .run(
                        recorder -> servers.load().generator(operation, phase.outstanding(), recorder),
                        CpuMeter.of(servers.processes())::compilerSeconds,
                        servers.clock());
        warmUps.put(phase, result);
        note(
                "%s: %s after %.0f s, the compilers use %.2f cores",
                phase.title(), result.warm() ? "warm" : "not warm", result.seconds(), result.compilerCores());
    }

    private void measure(Servers servers, ComparePhase phase, LoadOperation operation) throws InterruptedException {
        if (warmUps.containsKey(ComparePhase.WARM)) {
            warmUp(servers, phase, operation);
        }
        for (Window window : windows) {
            turns.awaitNext();
            if (trial.leadInMillis() > 0) {
                servers.cluster().leader();
                servers.load().measure(operation, phase.outstanding(), Duration.ofMillis(trial.leadInMillis()), false);
            }
            measureWindow(servers, phase, operation, window);
        }
    }

    private void measureWindow(Servers servers, ComparePhase phase, LoadOperation operation, Window window)
            throws InterruptedException {
        // An etcd follower forwards requests without an error, so its client would not notice an election.
        int leader = servers.cluster().leader();
        boolean pollCompilers = Runtime.getRuntime().availableProcessors() >= CORES_WITH_TRANSIENT_COMPILERS;
        PutLoad.Measured measured =
                servers.load().measure(operation, phase.outstanding(), plan.duration(phase), pollCompilers);
        PutFigures figures = measured.figures();
        window.loads().put(phase, figures);
        note("%s: %,.0f/s, p99 %.2f ms", phase.title(), figures.perSecond(), figures.p99Millis());
        if (servers.cluster().leader() == leader && figures.perSecond() > 0) {
            window.replicaCpu().put(phase, ReplicaCpu.of(measured.servers(), leader, figures.perSecond()));
        }
    }

    private void disturb(Servers servers) throws IOException, InterruptedException {
        if (!phases.contains(ComparePhase.TRANSFERS) && !phases.contains(ComparePhase.KILLS)) {
            return;
        }
        try (LeaderChanges changes = new LeaderChanges(servers.cluster(), servers.processes(), servers.clock())) {
            if (phases.contains(ComparePhase.TRANSFERS)) {
                note(ComparePhase.TRANSFERS, changes.transfers(plan.transfers()));
            }
            if (phases.contains(ComparePhase.KILLS)) {
                Duration interval = Duration.ofMillis(plan.killIntervalMillis());
                note(ComparePhase.KILLS, changes.kills(plan.kills(), interval, kill -> {
                    turns.awaitNext();
                    note("kill %d of %d", kill, plan.kills());
                }));
            }
            if (trial.stateMachine() != ComparedState.NONE) {
                readBack = changes.readBack();
            }
        }
    }

    private void idle(Servers servers) throws IOException, InterruptedException {
        Duration settle = Duration.ofMillis(plan.settleMillis());
        Duration duration = plan.duration(ComparePhase.IDLE);
        note("leaving them idle for %d s", settle.plus(duration).toSeconds());
        CpuMeter meter = CpuMeter.of(servers.processes());
        meter.pollFor(settle, servers.clock());
        CpuMeter.Sample before = meter.sample();
        meter.pollFor(duration, servers.clock());
        List<ProcessCpu> cpu = meter.between(before, meter.sample()).processes();
        List<IdleServer> measured = new ArrayList<>();
        for (ChildProcess server : servers.processes().processes()) {
            ProcessCpu used = cpu.get(measured.size());
            measured.add(new IdleServer(
                    used.cores(),
                    used.coresWithoutCompilers(),
                    used.residentBytes().orElseThrow(() -> new IOException("server " + server + " has ended")),
                    NodeFootprint.countThreads(server.pid())));
        }
        measured.add(0, measured.remove(servers.cluster().leader()));
        // Servers that had stopped working would be cheap, too.
        writeOnce(servers.cluster());
        idle = measured;
    }

    private void note(ComparePhase phase, LeaderChanges.Gaps measured) {
        gaps.put(phase, measured);
        progress.accept(phase.title() + ": gaps of "
                + measured.millis().stream().map(Math::round).toList() + " ms");
    }

    private void note(String format, Object... values) {
        progress.accept(String.format(Locale.ROOT, format, values));
    }
}
