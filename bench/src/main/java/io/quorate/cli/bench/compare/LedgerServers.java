package io.quorate.cli.bench.compare;

import io.quorate.cli.bench.load.ErrorCount;
import io.quorate.cli.bench.load.RequestWindow;
import io.quorate.cli.bench.load.SystemLoadClock;
import io.quorate.cli.bench.measure.ProcessCpu;
import io.quorate.cli.bench.measure.PutLoad;
import io.quorate.cli.bench.peer.PeerServers;
import io.quorate.cli.bench.quorate.CommandShard;
import io.quorate.cli.bench.quorate.OneShardCluster;
import io.quorate.cli.bench.system.CommandCluster;
import io.quorate.cli.bench.system.KeyValueCluster;
import io.quorate.cli.bench.system.ServerNetwork;
import io.quorate.cli.bench.workload.LedgerGenerator;
import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.topology.Consensus;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** One system's servers with a ledger. They are suspended between the steps, so their compactions neither disturb others nor get ahead. */
final class LedgerServers implements AutoCloseable {
    private static final int FILL_OUTSTANDING = 4;
    private static final int LEADER_ATTEMPTS = 5;
    private static final long QUERY_TIMEOUT_SECONDS = 180;
    private static final Duration SETTLED_AFTER = Duration.ofSeconds(2);

    private final ComparedSystem system;
    private final LedgerPlan plan;
    private final ProcessCluster processes;
    private final CommandCluster cluster;
    private final Consumer<String> progress;
    private final LedgerGenerator ledger = new LedgerGenerator();
    private final List<LedgerResult.Round> rounds = new ArrayList<>();
    private final List<ErrorCount> errors = new ArrayList<>();
    private int warmLeader;
    private long filledBytes;

    /** Starts the servers, and takes ownership of the processes. */
    LedgerServers(ComparedSystem system, LedgerPlan plan, ProcessCluster processes, Consumer<String> progress)
            throws IOException, InterruptedException {
        this.system = system;
        this.plan = plan;
        this.processes = processes;
        this.progress = progress;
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
                    .jraftLedger(Path.of(plan.peers()), plan.jvmArgs());
        }
        return new CommandShard(OneShardCluster.start(
                processes, plan.nodeJvmArgs(), "", new Consensus(system.toString(), Map.of()), ledger.application()));
    }

    void fillAndWarmUp() throws InterruptedException {
        progress.accept("filling the ledger");
        Iterator<Bytes> fill = ledger.fill().iterator();
        RequestWindow.run(number -> fill.hasNext(), FILL_OUTSTANDING, number -> cluster.submit(fill.next()));
        progress.accept("waiting for the compactions of the fill");
        awaitSettledTables();
        filledBytes = new StoreTables(cluster.store(cluster.control().leader())).bytes();
        progress.accept("warming up");
        progress.accept("transfers in each second of the warm-up: "
                + load(plan.warmupMillis()).figures().series());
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

    void measureRound() throws IOException, InterruptedException {
        // The other systems may have displaced these tables, which would not happen to a system that runs alone.
        for (int server = 0; server < KeyValueCluster.SERVERS; server++) {
            new StoreTables(cluster.store(server)).cache();
        }
        long start = System.nanoTime();
        resume();
        double resumeSeconds = (System.nanoTime() - start) / 1e9;
        load(plan.leadInMillis());
        PutLoad.Measured window = load(plan.windowMillis());
        boolean sameLeader = cluster.control().leader() == warmLeader;
        suspend();
        rounds.add(new LedgerResult.Round(
                window.figures(),
                window.servers().stream().map(ProcessCpu::cores).toList(),
                resumeSeconds,
                sameLeader));
        progress.accept(CompareConditions.text(
                "round %d of %d: %,.0f transfers/s, p99 %.1f ms",
                rounds.size(),
                plan.rounds(),
                window.figures().perSecond(),
                window.figures().p99Millis()));
    }

    /** Returns the result, or throws if the ledger has lost an account or its sum has changed. */
    LedgerResult.Trial check() throws InterruptedException {
        progress.accept("checking the sum");
        long finalBytes = new StoreTables(cluster.store(warmLeader)).bytes();
        resume();
        String checked = ledger.check(query -> cluster.query(query)
                        .orTimeout(QUERY_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .join())
                .orElseThrow();
        suspend();
        return new LedgerResult.Trial(system, filledBytes, finalBytes, checked, List.copyOf(rounds));
    }

    /** Fails if a server has ended. */
    private void suspend() {
        processes.processes().forEach(ChildProcess::pause);
    }

    /** A suspension may cause an election. Leadership returns to the server whose JVM has compiled a leader's code. */
    private void resume() throws InterruptedException {
        processes.processes().forEach(ChildProcess::resume);
        for (int attempt = 0; attempt < LEADER_ATTEMPTS; attempt++) {
            RequestWindow.run(1, 1, number -> cluster.query(ledger.query(ThreadLocalRandom.current())));
            if (cluster.control().leader() == warmLeader) {
                return;
            }
            cluster.control().transferTo(warmLeader);
        }
    }

    private PutLoad.Measured load(long millis) throws InterruptedException {
        try (SystemLoadClock clock = new SystemLoadClock()) {
            PutLoad.Measured measured = new PutLoad(processes, clock)
                    .measure(
                            (client, sequence) -> cluster.submit(ledger.command(ThreadLocalRandom.current())),
                            LedgerPlan.OUTSTANDING,
                            Duration.ofMillis(millis),
                            false);
            errors.addAll(measured.figures().errors());
            return measured;
        }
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
