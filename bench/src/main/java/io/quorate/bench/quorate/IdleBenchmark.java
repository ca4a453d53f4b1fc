package io.quorate.bench.quorate;

import io.quorate.bench.measure.CpuMeter;
import io.quorate.bench.measure.CpuSplit;
import io.quorate.bench.system.LaunchSettings;
import io.quorate.bench.system.ServerProcess;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.node.Preset;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.admin.ShardCreation;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds shards to three nodes in steps, and measures after each step what the nodes use while no client is connected.
 *
 * @param counts the number of shards at each step, in rising order
 * @param settle how long to wait before each measurement
 */
public record IdleBenchmark(
        List<Integer> counts, Preset preset, Duration settle, Duration duration, Consumer<String> progress) {
    private static final Logger log = LoggerFactory.getLogger(IdleBenchmark.class);
    private static final int NODES = Quorate.SERVERS;
    static final int MAX_SHARDS = 10_000;
    static final Bytes KEY = Bytes.utf8("key");
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** A shard writes one checkpoint after its last write. With the default interval, that would fall into the measurement. */
    private static final String NO_CHECKPOINT = "checkpoint:\n  interval: 24h\n";

    public IdleBenchmark {
        counts = List.copyOf(counts);
        if (counts.isEmpty()
                || !counts.equals(counts.stream().distinct().sorted().toList())
                || counts.get(counts.size() - 1) > MAX_SHARDS) {
            throw new IllegalArgumentException(
                    "the numbers of shards must rise, up to " + MAX_SHARDS + ", but they are " + counts);
        }
    }

    /**
     * Measures one engine, and ends the processes.
     *
     * @param restart whether the nodes are killed and restarted after the last step
     */
    public IdleReport run(Consensus consensus, LaunchSettings launch, boolean restart)
            throws IOException, InterruptedException {
        String settings = "preset: " + preset + "\n" + NO_CHECKPOINT;
        try (NodeProcesses nodes = launch.nodes(NODES, settings)) {
            try (ClusterAdmin admin = nodes.admin(NODES, TIMEOUT, log::info)) {
                nodes.found(admin, NODES, NODES);
            }
            List<IdleReport.Step> steps = new ArrayList<>();
            int created = 0;
            for (int count : counts) {
                progress.accept("creating " + consensus.engine() + " shards " + (created + 1) + " to " + count);
                long began = System.nanoTime();
                create(nodes, consensus, created, count);
                writeToEach(nodes, created, count);
                IdleReport.Step step = measure(nodes, consensus, count, (System.nanoTime() - began) / 1e9);
                progress.accept(step.summary());
                steps.add(step);
                created = count;
            }
            // A shard that had stopped would be cheap, too.
            long woken = System.nanoTime();
            writeToEach(nodes, 0, created);
            progress.accept(String.format(
                    Locale.ROOT,
                    "a new client wrote to all %,d idle shards in %.1f s",
                    created,
                    (System.nanoTime() - woken) / 1e9));
            IdleReport idle = new IdleReport(steps, List.of(), List.of());
            return restart && created > 0
                    ? idle.and(new RestartBenchmark(nodes, consensus, created, progress).run())
                    : idle;
        }
    }

    static ShardId shard(int number) {
        return new ShardId("idle-" + number);
    }

    /** Records all shards first and waits once, because polling for each one's leader costs more than creating it. */
    static void create(NodeProcesses nodes, Consensus consensus, int from, int to) {
        try (ClusterCalls calls =
                new ClusterCalls(nodes.addresses(NODES), Optional.empty(), TIMEOUT, TIMEOUT, log::info)) {
            // The shards are alike, so the nodes check the engine and its options only for the first.
            new ShardCreation(calls, log::info).reserve(request(from, consensus), calls.deadline());
            for (int number = from + 1; number < to; number++) {
                calls.onMetadata(ShardOps.CREATE, request(number, consensus));
            }
            for (int number = from; number < to; number++) {
                calls.awaitLeader(shard(number), calls.deadline());
            }
        }
    }

    private static ShardOps.Create request(int number, Consensus consensus) {
        List<NodeId> leaderFirst = new ArrayList<>(NodeProcesses.ids(1, NODES));
        Collections.rotate(leaderFirst, number);
        return ShardOps.Create.of(shard(number), "kv", false, leaderFirst, NODES, consensus);
    }

    @SuppressWarnings("checkstyle:Sleep") // The idle time is what is measured.
    IdleReport.Step measure(NodeProcesses nodes, Consensus consensus, int shards, double createSeconds)
            throws IOException, InterruptedException {
        progress.accept("leaving them idle for " + settle.plus(duration).toSeconds() + " s");
        List<ServerProcess> servers = RunningQuorate.serversOf(nodes, NODES);
        CpuMeter meter = new CpuMeter(servers);
        TimeUnit.MILLISECONDS.sleep(settle.toMillis());
        CpuMeter.Sample before = meter.sample();
        TimeUnit.MILLISECONDS.sleep(duration.toMillis());
        CpuSplit cpu = meter.between(before, meter.sample());
        List<NodeFootprint> footprints = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            footprints.add(
                    NodeFootprint.of(servers.get(i).pid(), cpu.processes().get(i)));
        }
        return new IdleReport.Step(consensus.engine(), shards, createSeconds, footprints);
    }

    /** Writes {@link #KEY} to each shard, and returns the LSNs. */
    static List<Lsn> writeToEach(NodeProcesses nodes, int from, int to) {
        try (QuorateClient client = nodes.client(NODES, TIMEOUT)) {
            return writes(client).toEach(from, to);
        }
    }

    static ShardWrites writes(QuorateClient client) {
        Bytes put = KvCommand.put(KEY, Bytes.utf8("value")).encode();
        return new ShardWrites(number -> client.shard(shard(number)).append(put));
    }
}
