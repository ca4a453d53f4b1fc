package io.quorate.cli.bench.report;

import io.quorate.cli.bench.compare.ComparePhase;
import io.quorate.cli.bench.compare.CompareResult;
import io.quorate.cli.bench.compare.ComparedState;
import io.quorate.cli.bench.compare.TrialResult;
import io.quorate.cli.bench.failover.LeaderChanges;
import io.quorate.cli.bench.measure.PutFigures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tables of a comparison with other systems. The first row of each holds the headings. */
public final class CompareTables {
    static final String LEGEND =
            "Ratios in brackets are to SOFAJRaft. CPU is in microseconds per append: of the three servers, of the client, and"
                    + " the JIT compilers' part of both. Noise is the cores that other processes used.";

    private CompareTables() {}

    /** The whole report for a terminal. */
    public static String text(CompareResult result) {
        List<String> parts = new ArrayList<>(List.of(result.machine()));
        for (ComparedState state : result.stateMachines()) {
            parts.add("State machine: " + state);
            of(result, state).forEach(table -> parts.add(TextReport.table(table)));
        }
        parts.add(LEGEND);
        parts.add("- " + String.join("\n- ", result.conditions()));
        parts.addAll(result.problems());
        return String.join("\n\n", parts);
    }

    static List<List<List<String>>> of(CompareResult result, ComparedState state) {
        List<List<String>> loads = table(
                "load", "system", "appends/s", "p50 ms", "p99 ms", "server CPU", "client", "JIT", "noise", "errors");
        List<List<String>> gaps = table("change", "system", "p50 gap ms", "longest ms", "errors", "each round");
        List<List<String>> reads = table("system", "acknowledged writes read back", "lost");
        for (ComparePhase phase : result.plan().phases()) {
            for (TrialResult trial : result.trialsWith(state)) {
                if (trial.loads().containsKey(phase)) {
                    loads.add(loadRow(trial, phase, result.ratios(trial, phase)));
                } else if (trial.gaps().containsKey(phase)) {
                    gaps.add(gapRow(trial, phase, result.ratios(trial, phase)));
                }
            }
        }
        for (TrialResult trial : result.trialsWith(state)) {
            LeaderChanges.ReadBack read = trial.readBack();
            if (read.checked() > 0) {
                reads.add(
                        List.of(trial.system().toString(), Figures.count(read.checked()), Figures.count(read.lost())));
            }
        }
        return Stream.of(loads, gaps, reads, rounds(result, state))
                .filter(table -> table.size() > 1)
                .toList();
    }

    /** Shows the spread that the medians hide. A single round needs no such table. */
    private static List<List<String>> rounds(CompareResult result, ComparedState state) {
        if (result.rounds().size() == 1) {
            return List.of();
        }
        List<List<String>> rows = table("load", "system", "appends/s in each round");
        for (ComparePhase phase :
                result.plan().phases().stream().filter(ComparePhase::isLoad).toList()) {
            for (TrialResult trial : result.trialsWith(state)) {
                String rates = result.rounds().stream()
                        .flatMap(List::stream)
                        .filter(run -> run.system() == trial.system() && run.stateMachine() == state)
                        .map(run -> run.loads().get(phase))
                        .map(load -> load == null ? "failed" : Figures.count(load.perSecond()))
                        .collect(Collectors.joining("; "));
                rows.add(List.of(phase.title(), trial.system().toString(), rates));
            }
        }
        return rows;
    }

    private static List<List<String>> table(String... headings) {
        return new ArrayList<>(List.of(List.of(headings)));
    }

    private static List<String> loadRow(TrialResult trial, ComparePhase phase, Map<String, Double> ratios) {
        PutFigures load = trial.loads().get(phase);
        return List.of(
                phase.title(),
                trial.system().toString(),
                Figures.count(load.perSecond()) + ratio(ratios, "perSecond"),
                Figures.millis(load.p50Millis()) + ratio(ratios, "p50Millis"),
                Figures.millis(load.p99Millis()) + ratio(ratios, "p99Millis"),
                Figures.count(load.serverCpuMicros()) + ratio(ratios, "serverCpuMicros"),
                Figures.count(load.clientCpuMicros()),
                Figures.count(load.compilerCpuMicros()),
                Figures.cores(load.otherCores()),
                Figures.count(load.errorCount()));
    }

    private static List<String> gapRow(TrialResult trial, ComparePhase phase, Map<String, Double> ratios) {
        LeaderChanges.Gaps gaps = trial.gaps().get(phase);
        return List.of(
                phase.title(),
                trial.system().toString(),
                Figures.millis(gaps.p50Millis()) + ratio(ratios, "p50Millis"),
                Figures.millis(gaps.maxMillis()) + ratio(ratios, "maxMillis"),
                Figures.count(gaps.errors()),
                gaps.millis().stream().map(Figures::count).collect(Collectors.joining(" ")));
    }

    private static String ratio(Map<String, Double> ratios, String figure) {
        return ratios.containsKey(figure) ? " (" + Figures.ratio(ratios.get(figure)) + ")" : "";
    }
}
