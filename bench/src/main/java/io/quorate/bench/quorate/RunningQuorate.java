package io.quorate.bench.quorate;

import io.quorate.bench.system.LoadTarget;
import io.quorate.bench.system.RunningSystem;
import io.quorate.bench.system.ServerProcess;
import io.quorate.bench.workload.GeneratedState;
import io.quorate.bench.workload.GeneratedTarget;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.statemachine.app.WorkloadGenerator;
import io.quorate.statemachine.client.ClientThreads;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Started nodes. */
final class RunningQuorate implements RunningSystem {
    private static final Logger log = LoggerFactory.getLogger(RunningQuorate.class);

    private static final Duration CATCH_UP_STALL = Duration.ofSeconds(30);
    private static final long POLL_MILLIS = 200;

    private final Deployment.Shards shards;
    private final Optional<WorkloadGenerator> generator;
    private final QuorateSetup setup;
    private final boolean multiMaster;
    /** Of all connections: each with a thread of its own would measure the switching between them. */
    private final ClientThreads threads =
            ClientThreads.of(Math.max(1, Runtime.getRuntime().availableProcessors() / 2));

    RunningQuorate(
            Deployment.Shards shards, QuorateSetup setup, boolean multiMaster, Optional<WorkloadGenerator> generator) {
        this.multiMaster = multiMaster;
        this.shards = shards;
        this.setup = setup;
        this.generator = generator;
    }

    @Override
    public LoadTarget connect(int index) {
        if (multiMaster) {
            return new SpreadTarget(shards.clients().stream()
                    .map(config -> new QuorateTarget(QuorateClient.create(config, threads), shards.ids(), setup))
                    .toList());
        }
        QuorateClient client = client();
        return generator.isPresent()
                ? new GeneratedTarget(
                        client, client.shard(firstShard()), generator.get(), setup.consistency(), setup.preference())
                : new QuorateTarget(client, shards.ids(), setup);
    }

    @Override
    public void fill(Consumer<String> progress) throws InterruptedException {
        if (generator.isPresent()) {
            try (QuorateClient client = client()) {
                new GeneratedState(generator.get(), client.shard(firstShard()), progress).fill();
            }
            awaitReplicas(progress);
        }
    }

    /** A replica that is still applying the fill would distort the measurement, and would miss rows in stale reads. */
    private void awaitReplicas(Consumer<String> progress) throws InterruptedException {
        LongSummaryStatistics filled = appliedLsns();
        long slowest = filled.getMin();
        long advanced = System.nanoTime();
        while (slowest < filled.getMax()) {
            Thread.sleep(POLL_MILLIS);
            long applied = appliedLsns().getMin();
            if (applied > slowest) {
                slowest = applied;
                advanced = System.nanoTime();
            } else if (System.nanoTime() - advanced > CATCH_UP_STALL.toNanos()) {
                progress.accept("a replica stays at lsn " + slowest + " of " + filled.getMax() + "; measuring anyway");
                return;
            }
        }
    }

    private LongSummaryStatistics appliedLsns() {
        return shards.admin().typed().status().stream()
                .flatMap(node -> node.replica(firstShard()).stream())
                .mapToLong(ReplicaStatus::appliedLsn)
                .summaryStatistics();
    }

    @Override
    public void check(Consumer<String> progress) {
        if (generator.isPresent()) {
            try (QuorateClient client = client()) {
                new GeneratedState(generator.get(), client.shard(firstShard()), progress).check();
            }
        }
    }

    private QuorateClient client() {
        return QuorateClient.create(shards.clients().get(0), threads);
    }

    private ShardId firstShard() {
        return shards.ids().get(0);
    }

    @Override
    public List<ServerProcess> servers() {
        return shards.servers();
    }

    static List<ServerProcess> serversOf(NodeProcesses nodes, int servers) {
        List<ServerProcess> processes = new ArrayList<>();
        for (int node = 1; node <= servers; node++) {
            processes.add(new ServerProcess(
                    NodeProcesses.name(node), nodes.process(node).pid()));
        }
        return processes;
    }

    @Override
    public Optional<String> leader() {
        if (multiMaster || setup.shards() > 1) {
            return Optional.empty(); // there is none, or each has its own
        }
        try {
            return Optional.of(
                    shards.admin().typed().leader(firstShard()).node().value());
        } catch (AdminException e) {
            log.warn("no leader of the benchmark's shard: {}", e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        try (shards) {
            threads.close();
        }
    }
}
