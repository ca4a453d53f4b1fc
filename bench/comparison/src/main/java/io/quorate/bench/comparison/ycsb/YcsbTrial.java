package io.quorate.bench.comparison.ycsb;

import io.quorate.bench.comparison.peer.PeerServers;
import io.quorate.bench.comparison.trial.ComparedSystem;
import io.quorate.bench.comparison.trial.GeneratorJvm;
import io.quorate.bench.quorate.OneShardCluster;
import io.quorate.bench.system.KeyValueCluster;
import io.quorate.bench.system.ServerNetwork;
import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.cli.process.ProcessFailedException;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.topology.Consensus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Takes three new servers of one system through a plan.
 *
 * @param directory new or empty
 * @param keep whether the servers' files stay
 */
public record YcsbTrial(ComparedSystem system, YcsbPlan plan, String directory, boolean keep) {
    private static final long ETCD_DEFAULT_ELECTION_MILLIS = 1000;

    /** The phases that a system completed, and why it ended early if it did. */
    public record Result(ComparedSystem system, List<YcsbPhase> phases, List<String> failures) {}

    /** Runs the trial in a new JVM. */
    public Result run(Consumer<String> progress) throws IOException, InterruptedException {
        try {
            return GeneratorJvm.run(this, Result.class, line -> progress.accept(system + ": " + line));
        } catch (ProcessFailedException e) {
            return new Result(system, List.of(), List.of(e.getMessage()));
        }
    }

    /** Runs the trial that its argument describes. */
    public static void main(String[] args) throws IOException, InterruptedException {
        GeneratorJvm.reply(GeneratorJvm.accept(args, YcsbTrial.class).measure(System.out::println));
    }

    private Result measure(Consumer<String> progress) throws InterruptedException {
        List<YcsbPhase> phases = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        progress.accept("starting three servers");
        try (ProcessCluster processes = ProcessCluster.open(Path.of(directory), keep);
                KeyValueCluster cluster = start(processes)) {
            runPhases(cluster, phase -> {
                phases.add(phase);
                progress.accept(String.format(Locale.ROOT, "%s: %,.0f/s", phase.name(), phase.perSecond()));
            });
            for (ChildProcess server : processes.processes()) {
                server.exitStatus()
                        .ifPresent(status -> failures.add("server " + server + " ended with status " + status));
            }
        } catch (IOException | RuntimeException e) {
            failures.add(Objects.requireNonNullElse(e.getMessage(), e.toString()));
        }
        return new Result(system, phases, failures);
    }

    private KeyValueCluster start(ProcessCluster processes) throws IOException, InterruptedException {
        if (system == ComparedSystem.ETCD) {
            return new PeerServers(processes, ServerNetwork.LOOPBACK, ETCD_DEFAULT_ELECTION_MILLIS).etcd();
        }
        return OneShardCluster.start(
                processes, plan.jvmArgs(), "", new Consensus(system.toString(), Map.of()), KvApplication.NAME);
    }

    private void runPhases(KeyValueCluster cluster, Consumer<YcsbPhase> completed)
            throws IOException, InterruptedException {
        YcsbDriver driver = new YcsbDriver(cluster, plan.keys(), plan.clients());
        cluster.leader();
        completed.accept(driver.load());
        if (plan.warmupMillis() > 0) {
            completed.accept(driver.run("warm-up", YcsbWorkload.A, during(plan.warmupMillis())));
        }
        for (YcsbWorkload workload : plan.workloads()) {
            // An etcd follower forwards requests without an error, so its client would not notice an election.
            cluster.leader();
            completed.accept(driver.run(workload.toString(), workload, during(plan.durationMillis())));
        }
    }

    /** Allows operations for this time, and always the first one. */
    private static BooleanSupplier during(long millis) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        AtomicBoolean first = new AtomicBoolean(true);
        return () -> first.getAndSet(false) || System.nanoTime() - deadline < 0;
    }
}
