package io.quorate.cli.bench.compare;

import io.quorate.cli.bench.failover.LeaderChanges;
import io.quorate.cli.bench.load.RequestWindow;
import io.quorate.cli.bench.load.SystemLoadClock;
import io.quorate.cli.bench.measure.PutFigures;
import io.quorate.cli.bench.measure.PutLoad;
import io.quorate.cli.bench.peer.PeerServers;
import io.quorate.cli.bench.quorate.OneShardCluster;
import io.quorate.cli.bench.system.KeyValueCluster;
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
import java.util.function.Consumer;

/** Starts the cluster of a trial, and takes it through the phases. */
final class TrialRunner {
    private final CompareTrial trial;
    private final ComparePlan plan;
    private final Consumer<String> progress;
    private final Map<ComparePhase, PutFigures> loads = new EnumMap<>(ComparePhase.class);
    private final Map<ComparePhase, LeaderChanges.Gaps> gaps = new EnumMap<>(ComparePhase.class);
    private LeaderChanges.ReadBack readBack = new LeaderChanges.ReadBack(0, 0);

    TrialRunner(CompareTrial trial, Consumer<String> progress) {
        this.trial = trial;
        this.plan = trial.plan();
        this.progress = progress;
    }

    TrialResult run() throws InterruptedException {
        List<String> failures = new ArrayList<>();
        progress.accept("starting three servers");
        try (ProcessCluster processes = ProcessCluster.open(Path.of(trial.directory()), trial.keep());
                SystemLoadClock clock = new SystemLoadClock();
                KeyValueCluster cluster = start(processes)) {
            progress.accept(processes.processes().get(cluster.leader()) + " leads " + processes.processes());
            RequestWindow.run(1, 1, key -> cluster.put(key, new byte[PutLoad.VALUE_BYTES]));
            load(cluster, new PutLoad(processes, clock));
            if (!plan.phases().stream().allMatch(ComparePhase::isLoad)) {
                try (LeaderChanges changes = new LeaderChanges(cluster, processes, clock)) {
                    disturb(changes);
                }
            }
            for (ChildProcess server : processes.processes()) {
                server.exitStatus()
                        .ifPresent(status -> failures.add("server " + server + " ended with status " + status));
            }
        } catch (IOException | RuntimeException e) {
            failures.add(Objects.requireNonNullElse(e.getMessage(), e.toString()));
        }
        return new TrialResult(trial.system(), trial.stateMachine(), loads, gaps, readBack, failures);
    }

    private KeyValueCluster start(ProcessCluster processes) throws IOException, InterruptedException {
        PeerServers peers = new PeerServers(processes, plan.peerElectionMillis());
        return switch (trial.system()) {
            case RAFT, PAXOS ->
                OneShardCluster.start(
                        processes,
                        plan.nodeJvmArgs(),
                        "",
                        new Consensus(trial.system().toString(), Map.of()),
                        trial.stateMachine() == ComparedState.ROCKSDB
                                ? KvApplication.NAME
                                : trial.stateMachine().toString());
            case SOFAJRAFT ->
                peers.jraft(
                        Path.of(plan.peers()),
                        plan.jvmArgs(),
                        trial.stateMachine().toString());
            case ETCD -> peers.etcd();
        };
    }

    private boolean isStateful() {
        return trial.stateMachine() != ComparedState.NONE;
    }

    private void load(KeyValueCluster cluster, PutLoad load) throws InterruptedException {
        for (ComparePhase phase :
                plan.phases().stream().filter(ComparePhase::isLoad).toList()) {
            // An etcd follower forwards writes without an error, so its client would not notice an election.
            cluster.leader();
            PutFigures figures = load.run(cluster, plan.keys(), phase.outstanding(), plan.duration(phase));
            loads.put(phase, figures);
            progress.accept(String.format(
                    Locale.ROOT, "%s: %,.0f/s, p99 %.2f ms", phase.title(), figures.perSecond(), figures.p99Millis()));
        }
    }

    private void disturb(LeaderChanges changes) throws IOException, InterruptedException {
        if (plan.phases().contains(ComparePhase.TRANSFERS)) {
            note(ComparePhase.TRANSFERS, changes.transfers(plan.transfers()));
        }
        if (plan.phases().contains(ComparePhase.KILLS)) {
            note(ComparePhase.KILLS, changes.kills(plan.kills(), Duration.ofMillis(plan.killIntervalMillis())));
        }
        if (isStateful()) {
            readBack = changes.readBack();
        }
    }

    private void note(ComparePhase phase, LeaderChanges.Gaps measured) {
        gaps.put(phase, measured);
        progress.accept(phase.title() + ": gaps of "
                + measured.millis().stream().map(Math::round).toList() + " ms");
    }
}
