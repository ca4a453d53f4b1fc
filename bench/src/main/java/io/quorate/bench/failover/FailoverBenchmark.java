package io.quorate.bench.failover;

import io.quorate.bench.load.SystemLoadClock;
import io.quorate.bench.quorate.OneShardCluster;
import io.quorate.bench.system.KeyValueCluster;
import io.quorate.bench.system.LaunchSettings;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.node.Preset;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Disturbs the leader of a shard again and again, each time once all voters have caught up and the cluster has been calm.
 *
 * @param rounds from 1
 * @param warmup writing before the first round, so that code is compiled
 * @param calm writing between a node's return and the next round
 * @param preset of each node
 */
public record FailoverBenchmark(
        Disturbance disturbance, int rounds, Duration warmup, Duration calm, Preset preset, Consumer<String> progress) {
    private static final int OUTSTANDING = 4096;
    private static final int KEYS = 10_000;

    public FailoverBenchmark {
        if (rounds < 1 || rounds > 10_000) {
            throw new IllegalArgumentException("rounds not in 1..10000: " + rounds);
        }
    }

    /** Measures, and leaves nothing running. */
    public FailoverReport run(Consensus consensus, LaunchSettings launch) throws IOException, InterruptedException {
        String settings = "preset: " + preset + "\n";
        try (ProcessCluster processes = launch.processes();
                SystemLoadClock clock = new SystemLoadClock();
                OneShardCluster cluster =
                        OneShardCluster.start(processes, launch.jvmArgs(), settings, consensus, "kv")) {
            AuditedWriter writer = new AuditedWriter(cluster, OUTSTANDING, KEYS);
            try (LeaderChanges changes = new LeaderChanges(cluster, processes, clock, writer)) {
                progress.accept("warming up for " + warmup.toSeconds() + " s");
                changes.pause(warmup);
                List<Double> gaps = new ArrayList<>();
                for (int round = 1; round <= rounds; round++) {
                    gaps.add(round(cluster, changes));
                    progress.accept(String.format(
                            Locale.ROOT, "%s %d/%d: %.0f ms", disturbance.label(), round, rounds, gaps.get(round - 1)));
                }
                return new FailoverReport(disturbance, gaps, writer.acknowledged().length, writer.failed());
            }
        }
    }

    private double round(OneShardCluster cluster, LeaderChanges changes) throws IOException, InterruptedException {
        changes.awaitCatchUp();
        changes.pause(calm);
        NodeProcesses nodes = cluster.nodes();
        int leader = cluster.leader() + 1;
        changes.disturb(
                switch (disturbance) {
                    case KILL -> nodes.process(leader)::kill;
                    case STOP -> nodes.process(leader)::pause;
                    case TRANSFER -> () -> transfer(cluster, leader % KeyValueCluster.SERVERS);
                });
        changes.pause(Duration.ofSeconds(1)); // a leader that came and went at once would show as a second gap
        double gap = changes.gapMillis();
        if (disturbance == Disturbance.KILL) {
            nodes.restart(leader);
            nodes.awaitListening(leader);
        } else if (disturbance == Disturbance.STOP) {
            nodes.process(leader).resume();
        }
        return gap;
    }

    /** Where somebody else came to lead instead, writers have waited all the same: that is a gap, too. */
    private void transfer(OneShardCluster cluster, int heir) {
        try {
            cluster.transferOrFail(heir);
        } catch (AdminException e) {
            if (!e.error().equals("INDETERMINATE")) {
                throw e;
            }
            progress.accept("not handed over as asked, which counts: " + e.getMessage());
        }
    }
}
