package io.quorate.bench.quorate;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ProcessFailedException;
import io.quorate.cli.process.ProcessUsage;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Kills all three nodes of {@link IdleBenchmark} and then one, and measures how soon the shards take writes again. */
final class RestartBenchmark {
    private static final int NODES = Quorate.SERVERS;
    private static final Duration SAMPLE_PERIOD = Duration.ofSeconds(10);

    private final NodeProcesses nodes;
    private final Consensus consensus;
    private final int shards;
    private final Consumer<String> progress;
    private final List<RecoveryReport.Sample> samples = new ArrayList<>();

    private long beganNanos;
    private double ownCpuSecondsBefore;
    private boolean sampling = true;

    RestartBenchmark(NodeProcesses nodes, Consensus consensus, int shards, Consumer<String> progress) {
        this.nodes = nodes;
        this.consensus = consensus;
        this.shards = shards;
        this.progress = progress;
    }

    /** Returns a report without steps. If the run gives up, the report has its recovery, but no restart. */
    IdleReport run() throws IOException, InterruptedException {
        ThreadOwner threads = new ThreadOwner();
        try (ElectionCount elections = new ElectionCount(nodes.addresses(NODES));
                QuorateClient client = nodes.client(NODES, IdleBenchmark.TIMEOUT)) {
            elections.begin();
            killAndRestart();
            ShardWrites writes = IdleBenchmark.writes(client);
            ScheduledExecutorService timer = threads.timer("sample", 2, ThreadOwner.Stop.INTERRUPT);
            long period = SAMPLE_PERIOD.toMillis();
            timer.scheduleAtFixedRate(() -> sample(writes, elections), period, period, TimeUnit.MILLISECONDS);
            timer.scheduleWithFixedDelay(elections::poll, period / 2, period, TimeUnit.MILLISECONDS);
            Optional<IdleReport.Restart> restart = Optional.empty();
            String failure = "";
            try {
                awaitPorts();
                double ports = secondsSince(beganNanos);
                writes.toEach(shards / 2, shards / 2 + 1);
                double first = secondsSince(beganNanos);
                writes.toEach(0, shards);
                double all = secondsSince(beganNanos);
                timer.shutdown();
                lastSample(writes, elections);
                restart = Optional.of(
                        new IdleReport.Restart(consensus.engine(), shards, ports, first, all, failOver(client)));
            } catch (ProcessFailedException e) {
                lastSample(writes, elections);
                failure = e.getMessage();
            }
            RecoveryReport recovery = new RecoveryReport(
                    consensus.engine(),
                    shards,
                    Runtime.getRuntime().availableProcessors(),
                    samples,
                    clientDelaySeconds(writes, elections),
                    writes.repeated(),
                    failure);
            return new IdleReport(List.of(), restart.stream().toList(), List.of(recovery));
        } finally {
            threads.stopAndAwait();
        }
    }

    private void killAndRestart() throws IOException {
        for (int node = 1; node <= NODES; node++) {
            nodes.kill(node);
        }
        ownCpuSecondsBefore = cpuSeconds(ProcessHandle.current().pid());
        beganNanos = System.nanoTime();
        for (int node = 1; node <= NODES; node++) {
            nodes.restart(node);
        }
    }

    private void awaitPorts() throws InterruptedException {
        for (int node = 1; node <= NODES; node++) {
            int port = nodes.port(node);
            nodes.process(node).awaitStarted(() -> NodeProcesses.canConnect(port), IdleBenchmark.TIMEOUT);
        }
    }

    /** Returns the seconds from the kill of one node to a write on every shard. The client knows all leaders, as a running service does. */
    private double failOver(QuorateClient client) {
        IdleBenchmark.writes(client).toEach(0, shards);
        nodes.kill(1);
        long killedNanos = System.nanoTime();
        IdleBenchmark.writes(client).toEach(0, shards);
        return secondsSince(killedNanos);
    }

    private synchronized void sample(ShardWrites writes, ElectionCount elections) {
        if (sampling) {
            add(secondsSince(beganNanos), writes.serving(), usedCpuSeconds(), elections);
        }
    }

    /** Reads the time and the CPU before it polls the nodes, because the poll is not a part of the recovery. */
    private synchronized void lastSample(ShardWrites writes, ElectionCount elections) {
        if (sampling) {
            sampling = false;
            double seconds = secondsSince(beganNanos);
            double cpuSeconds = usedCpuSeconds();
            elections.poll();
            add(seconds, writes.serving(), cpuSeconds, elections);
        }
    }

    private void add(double seconds, int serving, double cpuSeconds, ElectionCount elections) {
        long ofShards = IntStream.range(0, shards)
                .mapToLong(number -> elections.of(IdleBenchmark.shard(number)))
                .sum();
        RecoveryReport.Sample sample =
                new RecoveryReport.Sample(seconds, serving, ofShards, elections.of(ShardId.METADATA), cpuSeconds);
        samples.add(sample);
        progress.accept(sample.summary(shards));
    }

    private double clientDelaySeconds(ShardWrites writes, ElectionCount elections) {
        return IntStream.range(0, shards)
                        .mapToLong(number -> elections
                                .ledAtNanos(IdleBenchmark.shard(number))
                                .map(led -> writes.nanosWaitedAfter(number, led))
                                .orElse(0L))
                        .max()
                        .orElse(0)
                / 1e9;
    }

    private double usedCpuSeconds() {
        double ofNodes = IntStream.rangeClosed(1, NODES)
                .mapToDouble(node -> cpuSeconds(nodes.process(node).pid()))
                .sum();
        return ofNodes + cpuSeconds(ProcessHandle.current().pid()) - ownCpuSecondsBefore;
    }

    private static double cpuSeconds(long pid) {
        return ProcessUsage.of(pid).map(usage -> usage.cpu().toNanos() / 1e9).orElse(0.0);
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
