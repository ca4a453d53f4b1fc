package io.quorate.bench.comparison.trial;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A whole comparison, as it is written to JSON.
 *
 * @param rounds the trials of each round, in the order in which they ran
 * @param conditions the method, and each difference that remains between the systems
 */
public record CompareResult(
        String startedAt, String machine, ComparePlan plan, List<List<TrialResult>> rounds, List<String> conditions) {
    /** One trial's figures in one phase, each divided by another system's with the same state machine. */
    public record Ratios(
            ComparedSystem system, ComparedState stateMachine, ComparePhase phase, Map<String, Double> figures) {}

    /** The lowest and highest of one trial's figures in one phase, over the rounds. */
    public record Spread(
            ComparedSystem system, ComparedState stateMachine, ComparePhase phase, Map<String, Range> figures) {}

    /** Both ends are values that a round had. */
    public record Range(double min, double max) {
        Range with(Range other) {
            return new Range(Math.min(min, other.min), Math.max(max, other.max));
        }
    }

    /** The medians of the rounds, for each system and state machine. */
    @JsonProperty
    public List<TrialResult> trials() {
        return TrialMedians.of(rounds);
    }

    @JsonProperty
    public List<Ratios> ratiosToSofajraft() {
        return ratiosTo(ComparedSystem.SOFAJRAFT);
    }

    @JsonProperty
    public List<Ratios> ratiosToEtcd() {
        return ratiosTo(ComparedSystem.ETCD);
    }

    private List<Ratios> ratiosTo(ComparedSystem baseline) {
        return trials().stream()
                .flatMap(trial -> plan.phases().stream()
                        .map(phase -> new Ratios(
                                trial.system(), trial.stateMachine(), phase, ratios(trial, phase, baseline))))
                .filter(ratios -> !ratios.figures().isEmpty())
                .toList();
    }

    /** The ratios to SOFAJRaft. */
    public Map<String, Double> ratios(TrialResult trial, ComparePhase phase) {
        return ratios(trial, phase, ComparedSystem.SOFAJRAFT);
    }

    /** The ratios by the name of the figure. A figure that either side lacks has none. */
    public Map<String, Double> ratios(TrialResult trial, ComparePhase phase, ComparedSystem baseline) {
        Map<String, Double> ratios = new TreeMap<>();
        for (TrialResult base : trialsWith(trial.stateMachine())) {
            if (base.system() == baseline && trial.system() != baseline) {
                Map<String, Double> divisors = base.figures(phase);
                trial.figures(phase)
                        .forEach((name, value) -> ratios.put(name, value / divisors.getOrDefault(name, 0.0)));
            }
        }
        ratios.values().removeIf(ratio -> !Double.isFinite(ratio));
        return ratios;
    }

    /** What the medians hide. A single round has no spread. */
    @JsonProperty
    public List<Spread> spreads() {
        return trials().stream()
                .flatMap(trial -> plan.phases().stream()
                        .map(phase -> new Spread(trial.system(), trial.stateMachine(), phase, ranges(trial, phase))))
                .filter(spread -> rounds.size() > 1 && !spread.figures().isEmpty())
                .toList();
    }

    /** The range of each figure over the rounds that have it. */
    public Map<String, Range> ranges(TrialResult trial, ComparePhase phase) {
        Map<String, Range> ranges = new TreeMap<>();
        for (TrialResult run : runsOf(trial)) {
            run.figures(phase).forEach((name, value) -> ranges.merge(name, new Range(value, value), Range::with));
        }
        return ranges;
    }

    /** The result of each round for a trial's system and state machine. */
    public List<TrialResult> runsOf(TrialResult trial) {
        return rounds.stream()
                .flatMap(List::stream)
                .filter(run -> run.system() == trial.system() && run.stateMachine() == trial.stateMachine())
                .toList();
    }

    public List<ComparedState> stateMachines() {
        return trials().stream().map(TrialResult::stateMachine).distinct().toList();
    }

    public List<TrialResult> trialsWith(ComparedState stateMachine) {
        return trials().stream()
                .filter(trial -> trial.stateMachine() == stateMachine)
                .toList();
    }

    /** Warm-ups that reached their limit, and loads without CPU time by role. They qualify figures, but do not fail the comparison. */
    @JsonProperty
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        for (TrialResult trial : trials()) {
            List<TrialResult> runs = runsOf(trial);
            for (ComparePhase phase : plan.phases()) {
                String name = trial.system() + "/" + trial.stateMachine() + ", phase " + phase;
                long cold = runs.stream()
                        .filter(run -> run.warmUps().containsKey(phase)
                                && !run.warmUps().get(phase).warm())
                        .count();
                if (cold > 0) {
                    warnings.add(name + ": not warm within --warmup-max" + inRounds(cold));
                }
                long unsplit = runs.stream()
                        .filter(run -> run.loads().containsKey(phase)
                                && !run.replicaCpu().containsKey(phase))
                        .count();
                if (unsplit > 0) {
                    warnings.add(name + ": no CPU time by role" + inRounds(unsplit)
                            + ", because the leader changed or nothing succeeded");
                }
            }
        }
        return warnings;
    }

    private String inRounds(long count) {
        return rounds.size() == 1 ? "" : " in " + count + " of " + rounds.size() + " rounds";
    }

    /** Trials that failed or lost acknowledged writes. */
    @JsonProperty
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (TrialResult trial : trials()) {
            String name = trial.system() + "/" + trial.stateMachine();
            trial.failures().forEach(failure -> problems.add(name + " failed: " + failure));
            if (trial.readBack().lost() > 0) {
                problems.add(name + " lost " + trial.readBack().lost() + " acknowledged writes");
            }
        }
        return problems;
    }
}
