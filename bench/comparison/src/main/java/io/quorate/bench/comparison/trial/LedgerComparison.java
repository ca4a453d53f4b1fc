package io.quorate.bench.comparison.trial;

import io.quorate.bench.workload.KeyDistribution;
import io.quorate.cli.process.ProcessCluster;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Fills and warms each system once, measures them in turn, and checks their sums. A system that fails drops out, and the others go on. */
public final class LedgerComparison {
    public static final List<ComparedSystem> SYSTEMS =
            List.of(ComparedSystem.RAFT, ComparedSystem.PAXOS, ComparedSystem.SOFAJRAFT);

    private final LedgerPlan plan;
    private final List<ComparedSystem> systems;
    private final Function<ComparedSystem, ProcessCluster> processes;
    private final Consumer<String> progress;
    private final Map<ComparedSystem, LedgerServers> running = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();

    private interface Step {
        void run(ComparedSystem system) throws IOException, InterruptedException;
    }

    /** Prepares a comparison, which can run once. */
    public LedgerComparison(
            LedgerPlan plan,
            List<ComparedSystem> systems,
            Function<ComparedSystem, ProcessCluster> processes,
            Consumer<String> progress) {
        this.plan = plan;
        this.systems = List.copyOf(systems);
        this.processes = processes;
        this.progress = progress;
    }

    /** Runs comparisons with the same distributions and rounds, so that all their systems take turns. Returns a result for each. */
    public static List<LedgerResult> run(List<LedgerComparison> comparisons, String machine)
            throws IOException, InterruptedException {
        String startedAt = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        LedgerPlan shared = comparisons.get(0).plan;
        try {
            for (LedgerComparison comparison : comparisons) {
                comparison.fillAndWarmUp();
            }
            for (KeyDistribution distribution : shared.distributions()) {
                for (int round = 0; round < shared.rounds(); round++) {
                    for (LedgerComparison comparison : comparisons) {
                        comparison.measureRound(distribution);
                    }
                }
            }
            List<LedgerResult> results = new ArrayList<>();
            for (LedgerComparison comparison : comparisons) {
                results.add(comparison.finish(startedAt, machine));
            }
            return results;
        } finally {
            comparisons.forEach(comparison -> comparison.remaining().forEach(comparison::stop));
        }
    }

    private void fillAndWarmUp() throws InterruptedException {
        inTurn(systems, system -> {
            running.put(
                    system,
                    new LedgerServers(
                            system, plan, processes.apply(system), line -> progress.accept(system + ": " + line)));
            running.get(system).fillAndWarmUp();
        });
    }

    private void measureRound(KeyDistribution distribution) throws InterruptedException {
        inTurn(remaining(), system -> running.get(system).measureRound(distribution));
    }

    private LedgerResult finish(String startedAt, String machine) throws IOException, InterruptedException {
        List<LedgerResult.Trial> trials = new ArrayList<>();
        Map<ComparedSystem, Map<CallerLoad, CallerLoad.Rounds>> callers = new EnumMap<>(ComparedSystem.class);
        inTurn(remaining(), system -> {
            Map<CallerLoad, CallerLoad.Rounds> further = running.get(system).measureCallers();
            trials.addAll(running.get(system).check());
            callers.put(system, further);
        });
        trials.sort(Comparator.comparingInt(trial -> plan.distributions().indexOf(trial.distribution())));
        remaining().forEach(this::stop);
        return new LedgerResult(
                startedAt, machine, plan, trials, callers, LedgerConditions.of(plan, systems), problems);
    }

    private List<ComparedSystem> remaining() {
        return List.copyOf(running.keySet());
    }

    private void inTurn(List<ComparedSystem> systems, Step step) throws InterruptedException {
        for (ComparedSystem system : systems) {
            try {
                step.run(system);
            } catch (IOException | RuntimeException e) {
                String problem = system + " failed: " + Objects.requireNonNullElse(e.getMessage(), e.toString());
                progress.accept(problem);
                problems.add(problem);
                stop(system);
            }
        }
    }

    private void stop(ComparedSystem system) {
        Optional.ofNullable(running.remove(system)).ifPresent(servers -> {
            servers.errors()
                    .forEach(error ->
                            problems.add(system + ": " + error.count() + " transfers failed: " + error.example()));
            servers.close();
        });
    }
}
