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
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** One system's servers with a ledger. They are suspended between the steps, so their compactions neither disturb others nor get ahead. */
final class LedgerServers implements LedgerSystem {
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
    private final Map<CallerLoad, CallerWindows> callers = new EnumMap<>(CallerLoad.class);
    private final Set<CallerLoad> warmCallers = EnumSet.noneOf(CallerLoad.class);
    private final List<ErrorCount> errors = new ArrayList<>();
    private final List<Integer> httpPorts = FreePorts.pick(KeyValueCluster.SERVERS);
    private CompactionCycles compactions;
    /** Whether the last load was the full one, so that further rounds of it need no warm-up. */
    private boolean warm;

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

    @Override
    public void prepare() throws IOException, InterruptedException {
        rounds.clear();
        totals.clear();
        callers.clear();
        peakDisk = new DiskUse(0, 0);
        if (warm) {
            return;
        }
        choose(plan.distributions().getFirst());
        if (compactions == null) {
            fill();
        } else {
            cacheTables();
            resume();
        }
        progress.accept("warming up");
        progress.accept("transfers in each second of the warm-up: "
                + load(plan.warmupMillis(), plan.untilCompactedMillis())
                        .figures()
                        .series());
        warmLeader = cluster.control().leader();
        warm = true;
        suspend();
    }

    private void fill() throws InterruptedException {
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

    @Override
    public void measureRound(KeyDistribution distribution) throws IOException, InterruptedException {
        choose(distribution);
        LedgerRounds measured =
                rounds.computeIfAbsent(distribution, first -> new LedgerRounds(CpuMeter.of(processes), compactions));
        int round = measured.rounds().size() + 1;
        boolean last = round == plan.rounds();
        cacheTables();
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

    /** The other systems may have displaced these tables, which would not happen to a system that runs alone. */
    private void cacheTables() throws IOException {
        for (int server = 0; server < KeyValueCluster.SERVERS; server++) {
            new StoreTables(cluster.store(server)).cache();
        }
    }

    /** A further load takes other paths than the full one, so the JIT compilers have work again. */
    @Override
    public void warmUp(CallerLoad load) throws IOException, InterruptedException {
        if (ledger instanceof TableLedgerGenerator tables && warmCallers.add(load)) {
            progress.accept(load.title() + ": warming up");
            callersTurn(tables, load, plan.warmupMillis());
        }
    }

    @Override
    public void measureRound(CallerLoad load) throws IOException, InterruptedException {
        if (ledger instanceof TableLedgerGenerator tables) {
            PutLoad.Measured window = callersTurn(tables, load, plan.leadInMillis(), plan.windowMillis())
                    .getLast();
            progress.accept(load.title() + ", "
                    + callers.computeIfAbsent(load, _ -> new CallerWindows())
                            .add(window.figures().perSecond(), window.latencies(), plan.rounds()));
        }
    }

    /** Runs a further load with uniform keys, for each of the times. Its connections would not outlast a long suspension. */
    private List<PutLoad.Measured> callersTurn(TableLedgerGenerator tables, CallerLoad load, long... millis)
            throws IOException, InterruptedException {
        warm = false;
        choose(KeyDistribution.UNIFORM);
        cacheTables();
        resume();
        List<PutLoad.Measured> measured = new ArrayList<>();
        try (JsonCallers http = new JsonCallers(httpPorts.get(warmLeader), OneShardCluster.SHARD, load.callers())) {
            LoadOperation operation = load == CallerLoad.JSON
                    ? (client, sequence) -> http.command("Transfer", tables.transferAsJson(ThreadLocalRandom.current()))
                    : this::transfer;
            for (long time : millis) {
                measured.add(load(operation, load.callers(), time, 0));
            }
        }
        suspend();
        return measured;
    }

    private CompletableFuture<Void> transfer(int client, long sequence) {
        return cluster.submit(ledger.command(ThreadLocalRandom.current()));
    }

    @Override
    public Outcome finish() {
        progress.accept("checking the sum");
        long finalBytes = new StoreTables(cluster.store(warmLeader)).bytes();
        resume();
        String checked = ledger.check(this::query).orElseThrow();
        suspend();
        List<LedgerResult.Trial> trials = rounds.keySet().stream()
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
        return new Outcome(trials, CallerWindows.totals(callers), Optional.empty());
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

    @Override
    public List<ErrorCount> takeErrors() {
        List<ErrorCount> taken = List.copyOf(errors);
        errors.clear();
        return taken;
    }

    @Override
    public void close() {
        try (cluster) {
            processes.close();
        }
    }
}
