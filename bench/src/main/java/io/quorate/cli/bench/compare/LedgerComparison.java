package io.quorate.cli.bench.compare;

import io.quorate.cli.bench.workload.KeyDistribution;
import io.quorate.cli.process.ProcessCluster;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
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
    private final Consumer<String> progress;
    private final Map<ComparedSystem, LedgerServers> running = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();

    private interface Step {
        void run(ComparedSystem system) throws IOException, InterruptedException;
    }

    public LedgerComparison(LedgerPlan plan, Consumer<String> progress) {
        this.plan = plan;
        this.progress = progress;
    }

    /** Runs the comparison. Call it once. */
    public LedgerResult run(
            List<ComparedSystem> systems, Function<ComparedSystem, ProcessCluster> processes, String machine)
            throws IOException, InterruptedException {
        String startedAt = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        List<String> conditions = LedgerConditions.of(plan, systems);
        List<LedgerResult.Trial> trials = new ArrayList<>();
        try {
            inTurn(systems, system -> {
                running.put(
                        system,
                        new LedgerServers(
                                system, plan, processes.apply(system), line -> progress.accept(system + ": " + line)));
                running.get(system).fillAndWarmUp();
            });
            for (KeyDistribution distribution : plan.distributions()) {
                for (int round = 0; round < plan.rounds(); round++) {
                    inTurn(remaining(), system -> running.get(system).measureRound(distribution));
                }
            }
            inTurn(remaining(), system -> trials.addAll(running.get(system).check()));
            trials.sort(Comparator.comparingInt(trial -> plan.distributions().indexOf(trial.distribution())));
        } finally {
            remaining().forEach(this::stop);
        }
        return new LedgerResult(startedAt, machine, plan, trials, conditions, problems);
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
