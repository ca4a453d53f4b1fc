package io.quorate.cli.bench.compare;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.cli.bench.failover.LeaderChanges;
import io.quorate.cli.bench.measure.PutFigures;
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
    /** One trial's figures in one phase, each divided by SOFAJRaft's with the same state machine. */
    public record Ratios(
            ComparedSystem system, ComparedState stateMachine, ComparePhase phase, Map<String, Double> figures) {}

    /** The medians of the rounds, for each system and state machine. */
    @JsonProperty
    public List<TrialResult> trials() {
        return TrialMedians.of(rounds);
    }

    @JsonProperty
    public List<Ratios> ratiosToSofajraft() {
        return trials().stream()
                .flatMap(trial -> plan.phases().stream()
                        .map(phase -> new Ratios(trial.system(), trial.stateMachine(), phase, ratios(trial, phase))))
                .filter(ratios -> !ratios.figures().isEmpty())
                .toList();
    }

    /** The ratios by the name of the figure. A figure that either side lacks has none. */
    public Map<String, Double> ratios(TrialResult trial, ComparePhase phase) {
        Map<String, Double> ratios = new TreeMap<>();
        for (TrialResult base : trialsWith(trial.stateMachine())) {
            if (base.system() == ComparedSystem.SOFAJRAFT && trial.system() != base.system()) {
                Map<String, Double> divisors = figures(base, phase);
                figures(trial, phase)
                        .forEach((name, value) -> ratios.put(name, value / divisors.getOrDefault(name, 0.0)));
            }
        }
        ratios.values().removeIf(ratio -> !Double.isFinite(ratio));
        return ratios;
    }

    private static Map<String, Double> figures(TrialResult trial, ComparePhase phase) {
        PutFigures load = trial.loads().get(phase);
        if (load != null) {
            return Map.of(
                    "perSecond",
                    load.perSecond(),
                    "p50Millis",
                    load.p50Millis(),
                    "p99Millis",
                    load.p99Millis(),
                    "serverCpuMicros",
                    load.serverCpuMicros());
        }
        LeaderChanges.Gaps gaps = trial.gaps().get(phase);
        return gaps == null ? Map.of() : Map.of("p50Millis", gaps.p50Millis(), "maxMillis", gaps.maxMillis());
    }

    public List<ComparedState> stateMachines() {
        return trials().stream().map(TrialResult::stateMachine).distinct().toList();
    }

    public List<TrialResult> trialsWith(ComparedState stateMachine) {
        return trials().stream()
                .filter(trial -> trial.stateMachine() == stateMachine)
                .toList();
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
