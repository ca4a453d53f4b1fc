package io.quorate.bench.comparison.trial;

import io.quorate.bench.workload.KeyDistribution;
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

/** Fills and warms each system, measures every load in turns, and checks the sums. A system that fails drops out, and the others go on. */
public final class LedgerComparison {
    public static final List<ComparedSystem> SYSTEMS =
            List.of(ComparedSystem.RAFT, ComparedSystem.PAXOS, ComparedSystem.SOFAJRAFT);

    private final LedgerPlan plan;
    private final List<ComparedSystem> systems;
    private final List<CallerLoad> callerLoads;
    private final RunningLedgers ledgers;
    private final Map<ComparedSystem, LedgerSystem> remaining = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();

    private interface Step {
        void run(ComparedSystem system) throws IOException, InterruptedException;
    }

    private interface Turn {
        void take(LedgerSystem system) throws IOException, InterruptedException;
    }

    /**
     * Prepares a comparison, which can run once. It first stops the other systems of {@code ledgers}, and leaves its own running.
     *
     * @param plan that of {@code ledgers}, except perhaps for its distributions
     * @param callerLoads the loads that follow the full one
     */
    public LedgerComparison(
            LedgerPlan plan, List<ComparedSystem> systems, List<CallerLoad> callerLoads, RunningLedgers ledgers) {
        this.plan = plan;
        this.systems = List.copyOf(systems);
        this.callerLoads = List.copyOf(callerLoads);
        this.ledgers = ledgers;
    }

    /** Runs comparisons with the same loads and rounds, so that all their systems take turns. Returns a result for each. */
    public static List<LedgerResult> run(List<LedgerComparison> comparisons, String machine)
            throws IOException, InterruptedException {
        String startedAt = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        LedgerComparison first = comparisons.getFirst();
        for (LedgerComparison comparison : comparisons) {
            comparison.prepare();
        }
        for (KeyDistribution distribution : first.plan.distributions()) {
            inRounds(comparisons, first.plan.rounds(), system -> system.measureRound(distribution));
        }
        for (CallerLoad load : first.callerLoads) {
            inRounds(comparisons, 1, system -> system.warmUp(load));
            inRounds(comparisons, first.plan.rounds(), system -> system.measureRound(load));
        }
        List<LedgerResult> results = new ArrayList<>();
        for (LedgerComparison comparison : comparisons) {
            results.add(comparison.finish(startedAt, machine));
        }
        return results;
    }

    private static void inRounds(List<LedgerComparison> comparisons, int rounds, Turn turn)
            throws InterruptedException {
        for (int round = 0; round < rounds; round++) {
            for (LedgerComparison comparison : comparisons) {
                comparison.inTurn(comparison.remaining(), system -> turn.take(comparison.remaining.get(system)));
            }
        }
    }

    private void prepare() throws InterruptedException {
        ledgers.stopAllBut(systems);
        inTurn(systems, system -> {
            remaining.put(system, ledgers.start(system));
            remaining.get(system).prepare();
        });
    }

    private LedgerResult finish(String startedAt, String machine) throws IOException, InterruptedException {
        Map<ComparedSystem, LedgerSystem.Outcome> outcomes = new LinkedHashMap<>();
        inTurn(remaining(), system -> outcomes.put(system, remaining.get(system).finish()));
        remaining().forEach(this::leave);
        List<LedgerResult.Trial> trials = outcomes.values().stream()
                .flatMap(outcome -> outcome.trials().stream())
                .sorted(Comparator.comparingInt(trial -> plan.distributions().indexOf(trial.distribution())))
                .toList();
        Optional<PostgresLedger.Result> postgresql = Optional.ofNullable(outcomes.remove(ComparedSystem.POSTGRESQL))
                .flatMap(LedgerSystem.Outcome::postgresql);
        Map<ComparedSystem, Map<CallerLoad, CallerLoad.Rounds>> callers = new EnumMap<>(ComparedSystem.class);
        outcomes.forEach((system, outcome) -> callers.put(system, outcome.callers()));
        return new LedgerResult(
                startedAt, machine, plan, trials, callers, postgresql, LedgerConditions.of(plan, systems), problems);
    }

    private List<ComparedSystem> remaining() {
        return List.copyOf(remaining.keySet());
    }

    private void inTurn(List<ComparedSystem> systems, Step step) throws InterruptedException {
        for (ComparedSystem system : systems) {
            try {
                step.run(system);
            } catch (IOException | RuntimeException e) {
                String problem = system + " failed: " + Objects.requireNonNullElse(e.getMessage(), e.toString());
                ledgers.note(problem);
                problems.add(problem);
                leave(system);
                ledgers.stop(system);
            }
        }
    }

    private void leave(ComparedSystem system) {
        Optional.ofNullable(remaining.remove(system)).stream()
                .flatMap(servers -> servers.takeErrors().stream())
                .forEach(
                        error -> problems.add(system + ": " + error.count() + " transfers failed: " + error.example()));
    }
}
