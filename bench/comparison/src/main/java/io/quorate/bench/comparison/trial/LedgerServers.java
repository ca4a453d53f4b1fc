package io.quorate.bench.comparison.trial;

import io.quorate.bench.comparison.peer.CommandCluster;
import io.quorate.bench.comparison.peer.PeerServers;
import io.quorate.bench.load.ErrorCount;
import io.quorate.bench.load.LoadOperation;
import io.quorate.bench.load.RepeatableRequests;
import io.quorate.bench.load.SystemLoadClock;
import io.quorate.bench.measure.CpuMeter;
import io.quorate.bench.measure.PutLoad;
import io.quorate.bench.quorate.NodeSettings;
import io.quorate.bench.quorate.OneShardCluster;
import io.quorate.bench.system.KeyValueCluster;
import io.quorate.bench.system.ServerNetwork;
import io.quorate.bench.workload.KeyDistribution;
import io.quorate.bench.workload.LedgerGenerator;
import io.quorate.bench.workload.TableLedgerGenerator;
import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.app.WorkloadGenerator;
import io.quorate.topology.Consensus;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** One system's servers with a ledger. They are suspended between the steps, so their compactions neither disturb others nor get ahead. */
final class LedgerServers implements AutoCloseable {
    private static final int FILL_OUTSTANDING = 4;
    private static final int LEADER_ATTEMPTS = 5;
    private static final Duration SETTLED_AFTER = Duration.ofSeconds(2);

    private final ComparedSystem system;
    private final LedgerPlan plan;
    private final ProcessCluster processes;
    private final CommandCluster cluster;
    private final Consumer<String> progress;
    private final WorkloadGenerator ledger;
    private final Map<KeyDistribution, LedgerRounds> rounds = new EnumMap<>(KeyDistribution.class);
    private final Map<KeyDistribution, LedgerResult.Total> totals = new EnumMap<>(KeyDistribution.class);
    private final List<ErrorCount> errors = new ArrayList<>();
    private final List<Integer> httpPorts = FreePorts.pick(KeyValueCluster.SERVERS);
    private CompactionCycles compactions;
    private int warmLeader;
    private long filledBytes;
    private DiskUse peakDisk = new DiskUse(0, 0);

    /** Starts the servers, and takes ownership of the processes. */
    LedgerServers(ComparedSystem system, LedgerPlan plan, ProcessCluster processes, Consumer<String> progress)
            throws IOException, InterruptedException {
        this.system = system;
        this.plan = plan;
        this.processes = processes;
        this.progress = progress;
        this.ledger = plan.tables() && system != ComparedSystem.SOFAJRAFT
                ? new TableLedgerGenerator()
                : new LedgerGenerator();
        try {
            ledger.configure(Map.of("size", plan.stateBytes() + "B"));
            choose(plan.distributions().get(0));
            progress.accept("starting three servers");
            this.cluster = start();
        } catch (IOException | InterruptedException | RuntimeException e) {
            processes.close();
            throw e;
        }
    }

    private CommandCluster start() throws IOException, InterruptedException {
        if (system == ComparedSystem.SOFAJRAFT) {
            return new PeerServers(processes, ServerNetwork.LOOPBACK, plan.peerElectionMillis())
                    .jraftLedger(Path.of(plan.peers()), plan.jvmArgs(), plan.jraftMemtableBytes());
        }
        return new CommandShard(OneShardCluster.start(
                processes,
                plan.callerLoads().isEmpty() ? ServerNetwork.LOOPBACK : ServerNetwork.LOOPBACK.withHttp(httpPorts),
                plan.nodeJvmArgs(),
                NodeSettings.lines(plan.nodeSettings()),
                new Consensus(system.toString(), Map.of()),
                ledger.application()));
    }

    private void choose(KeyDistribution distribution) {
        ledger.configure(Map.of("distribution", distribution.toString()));
    }

    void fillAndWarmUp() throws InterruptedException {
        progress.accept("filling the ledger");
        // No transfer has run yet, so opening accounts twice changes nothing.
        RepeatableRequests.DEFAULT.sendAll(ledger.fill().iterator(), FILL_OUTSTANDING, cluster::submit);
        progress.accept("waiting for the compactions of the fill");
        awaitSettledTables();
        filledBytes = new StoreTables(cluster.store(cluster.control().leader())).bytes();
        compactions = new CompactionCycles(
                IntStream.range(0, KeyValueCluster.SERVERS)
                        .mapToObj(cluster::store)
                        .toList(),
                plan.stateBytes());
        progress.accept("warming up");
        progress.accept("transfers in each second of the warm-up: "
                + load(plan.warmupMillis(), plan.untilCompactedMillis())
                        .figures()
                        .series());
        warmLeader = cluster.control().leader();
        suspend();
    }

    /** Otherwise the rounds would measure how much of the fill's work a system has postponed. */
    private void awaitSettledTables() throws InterruptedException {
        try (SystemLoadClock clock = new SystemLoadClock()) {
            List<Long> before = List.of();
            for (List<Long> now = tableBytes(); !now.equals(before); now = tableBytes()) {
                before = now;
                clock.sleepUntil(clock.nanoTime() + SETTLED_AFTER.toNanos());
            }
        }
    }

    private List<Long> tableBytes() {
        return IntStream.range(0, KeyValueCluster.SERVERS)
                .mapToObj(server -> new StoreTables(cluster.store(server)).bytes())
                .toList();
    }

    void measureRound(KeyDistribution distribution) throws IOException, InterruptedException {
        choose(distribution);
        LedgerRounds measured =
                rounds.computeIfAbsent(distribution, first -> new LedgerRounds(CpuMeter.of(processes), compactions));
        int round = measured.rounds().size() + 1;
        boolean last = round == plan.rounds();
        // The other systems may have displaced these tables, which would not happen to a system that runs alone.
        for (int server = 0; server < KeyValueCluster.SERVERS; server++) {
            new StoreTables(cluster.store(server)).cache();
        }
        long start = System.nanoTime();
        resume();
        double resumeSeconds = (System.nanoTime() - start) / 1e9;
        PutLoad.Measured leadIn = load(plan.leadInMillis(), 0);
        PutLoad.Measured window = load(plan.windowMillis(), last ? plan.untilCompactedMillis() : 0);
        boolean sameLeader = cluster.control().leader() == warmLeader;
        suspend();
        measured.add(leadIn, window, resumeSeconds, sameLeader);
        if (last) {
            totals.put(distribution, measured.total());
        }
        progress.accept(CompareConditions.text(
                "%s, round %d of %d: %,.0f transfers/s for %.0f s, p99 %.1f ms",
                distribution,
                round,
                plan.rounds(),
                window.figures().perSecond(),
                window.seconds(),
                window.figures().p99Millis()));
    }

    /** Measures the further loads on the same ledger, with uniform keys. They take other paths, so each has a warm-up. */
    Map<CallerLoad, CallerLoad.Rounds> measureCallers() throws InterruptedException {
        Map<CallerLoad, CallerLoad.Rounds> measured = new EnumMap<>(CallerLoad.class);
        if (plan.callerLoads().isEmpty() || !(ledger instanceof TableLedgerGenerator tables)) {
            return measured;
        }
        choose(KeyDistribution.UNIFORM);
        resume();
        try (JsonCallers http =
                new JsonCallers(httpPorts.get(warmLeader), OneShardCluster.SHARD, CallerLoad.JSON.callers())) {
            for (CallerLoad load : plan.callerLoads()) {
                LoadOperation operation = load == CallerLoad.JSON
                        ? (client, sequence) ->
                                http.command("Transfer", tables.transferAsJson(ThreadLocalRandom.current()))
                        : this::transfer;
                measured.put(load, measure(load, operation));
            }
        }
        suspend();
        return measured;
    }

    private CallerLoad.Rounds measure(CallerLoad load, LoadOperation operation) throws InterruptedException {
        load(operation, load.callers(), plan.warmupMillis(), 0);
        Histogram latencies = new Histogram(3);
        List<CallerLoad.Window> windows = new ArrayList<>();
        for (int round = 0; round < plan.rounds(); round++) {
            PutLoad.Measured window = load(operation, load.callers(), plan.windowMillis(), 0);
            latencies.add(window.latencies());
            windows.add(new CallerLoad.Window(
                    window.figures().perSecond(), window.figures().p99Millis()));
            progress.accept(CompareConditions.text(
                    "%s: %,.0f transfers/s", load.title(), window.figures().perSecond()));
        }
        return CallerLoad.Rounds.of(windows, latencies);
    }

    private CompletableFuture<Void> transfer(int client, long sequence) {
        return cluster.submit(ledger.command(ThreadLocalRandom.current()));
    }

    /** Returns the result of each distribution, or throws if the ledger has lost an account or its sum has changed. */
    List<LedgerResult.Trial> check() {
        progress.accept("checking the sum");
        long finalBytes = new StoreTables(cluster.store(warmLeader)).bytes();
        resume();
        String checked = ledger.check(this::query).orElseThrow();
        suspend();
        return plan.distributions().stream()
                .map(keys -> new LedgerResult.Trial(
                        system,
                        filledBytes,
                        finalBytes,
                        checked,
                        rounds.get(keys).rounds(),
                        keys,
                        totals.get(keys),
                        peakDisk))
                .toList();
    }

    private Bytes query(Bytes query) {
        return RepeatableRequests.DEFAULT.send(() -> cluster.query(query));
    }

    /** Fails if a server has ended. */
    private void suspend() {
        processes.processes().forEach(ChildProcess::pause);
    }

    /** A suspension may cause an election. Leadership returns to the server whose JVM has compiled a leader's code. */
    private void resume() {
        processes.processes().forEach(ChildProcess::resume);
        for (int attempt = 0; attempt < LEADER_ATTEMPTS; attempt++) {
            query(ledger.query(ThreadLocalRandom.current()));
            if (cluster.control().leader() == warmLeader) {
                return;
            }
            cluster.control().transferTo(warmLeader);
        }
    }

    /** Runs transfers for {@code millis}. If the limit is later, they go on until a compaction cycle ends. */
    private PutLoad.Measured load(long millis, long limitMillis) throws InterruptedException {
        return load(this::transfer, LedgerPlan.OUTSTANDING, millis, limitMillis);
    }

    private PutLoad.Measured load(LoadOperation operation, int outstanding, long millis, long limitMillis)
            throws InterruptedException {
        try (SystemLoadClock clock = new SystemLoadClock()) {
            PutLoad.Measured measured = new PutLoad(processes, clock)
                    .measure(
                            operation,
                            outstanding,
                            Duration.ofMillis(Math.max(millis, limitMillis)),
                            false,
                            elapsed -> pollFiles() && elapsed.toMillis() >= millis);
            errors.addAll(measured.figures().errors());
            return measured;
        }
    }

    /** Returns whether a compaction cycle has just ended. */
    private boolean pollFiles() {
        for (int server = 0; server < KeyValueCluster.SERVERS; server++) {
            Path store = cluster.store(server);
            peakDisk = peakDisk.max(new DiskUse(new StoreTables(store).bytes(), DiskUse.bytesBelow(store.getParent())));
        }
        return compactions.poll();
    }

    /** Returns the failed transfers of all loads, including the unmeasured ones. */
    List<ErrorCount> errors() {
        return List.copyOf(errors);
    }

    @Override
    public void close() {
        try (cluster) {
            processes.close();
        }
    }
}
