package io.quorate.bench.comparison.report;

import io.quorate.bench.comparison.trial.ComparePhase;
import io.quorate.bench.comparison.trial.CompareResult;
import io.quorate.bench.comparison.trial.ComparedState;
import io.quorate.bench.comparison.trial.ComparedSystem;
import io.quorate.bench.comparison.trial.ReplicaCpu;
import io.quorate.bench.comparison.trial.TrialResult;
import io.quorate.bench.comparison.trial.WarmUp;
import io.quorate.bench.failover.LeaderChanges;
import io.quorate.bench.measure.PutFigures;
import io.quorate.bench.report.Figures;
import io.quorate.bench.report.TextReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tables of a comparison with other systems. The first row of each holds the headings. */
public final class CompareTables {
    static final String LEGEND =
            "Ratios in brackets are to SOFAJRaft. CPU is in microseconds per operation: of the three servers, of the client, and"
                    + " the JIT compilers' part of both. Leader and follower CPU are those of one server, without its compilers."
                    + " Noise is the cores that other processes used.";

    private static final String ABSENT = "-";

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
        if (!result.warnings().isEmpty()) {
            parts.add(String.join("\n", result.warnings()));
        }
        parts.addAll(result.problems());
        return String.join("\n\n", parts);
    }

    static List<List<List<String>>> of(CompareResult result, ComparedState state) {
        List<List<String>> appends = loadTable(ComparePhase.COLD);
        List<List<String>> reads = loadTable(ComparePhase.READS);
        List<List<String>> roles = table("load", "system", "leader CPU", "follower CPU");
        List<List<String>> warmUps = table("warm-up", "system", "warm", "seconds", "JIT cores", "errors");
        List<List<String>> gaps = table("change", "system", "p50 gap ms", "longest ms", "errors", "each round");
        for (ComparePhase phase : result.plan().phases()) {
            for (TrialResult trial : result.trialsWith(state)) {
                Map<String, Double> ratios = result.ratios(trial, phase);
                if (trial.loads().containsKey(phase)) {
                    (phase == ComparePhase.READS ? reads : appends).add(loadRow(trial, phase, ratios));
                }
                if (trial.replicaCpu().containsKey(phase)) {
                    roles.add(roleRow(trial, phase, ratios));
                }
                if (trial.warmUps().containsKey(phase)) {
                    warmUps.add(warmUpRow(trial, phase));
                }
                if (trial.gaps().containsKey(phase)) {
                    gaps.add(gapRow(trial, phase, ratios));
                }
            }
        }
        return Stream.of(
                        appends,
                        reads,
                        roles,
                        warmUps,
                        gaps,
                        readBack(result, state),
                        idle(result, state),
                        rounds(result, state),
                        idleRounds(result, state))
                .filter(table -> table.size() > 1)
                .toList();
    }

    static String operations(ComparePhase phase) {
        return phase == ComparePhase.READS ? "reads" : "appends";
    }

    private static List<List<String>> loadTable(ComparePhase phase) {
        return table(
                "load",
                "system",
                operations(phase) + "/s",
                "p50 ms",
                "p99 ms",
                "server CPU",
                "client",
                "JIT",
                "noise",
                "errors");
    }

    private static List<List<String>> readBack(CompareResult result, ComparedState state) {
        List<List<String>> rows = table("system", "acknowledged writes read back", "lost");
        for (TrialResult trial : result.trialsWith(state)) {
            LeaderChanges.ReadBack read = trial.readBack();
            if (read.checked() > 0) {
                rows.add(List.of(trial.system().toString(), Figures.count(read.checked()), Figures.count(read.lost())));
            }
        }
        return rows;
    }

    private static List<List<String>> idle(CompareResult result, ComparedState state) {
        List<List<String>> rows = table(
                "idle server", "% of a core", "to etcd", "without JIT", "leader alone", "resident MiB", "threads");
        for (TrialResult trial : result.trialsWith(state)) {
            if (!trial.idle().isEmpty()) {
                Map<String, Double> mean = trial.figures(ComparePhase.IDLE);
                Map<String, Double> toEtcd = result.ratios(trial, ComparePhase.IDLE, ComparedSystem.ETCD);
                rows.add(List.of(
                        trial.system().toString(),
                        percent(mean.get("cores")) + ratio(result.ratios(trial, ComparePhase.IDLE), "cores"),
                        toEtcd.containsKey("cores") ? Figures.ratio(toEtcd.get("cores")) : ABSENT,
                        percent(mean.get("coresWithoutCompilers")),
                        percent(trial.idle().get(0).cores()),
                        mebibytes(mean.get("residentBytes")),
                        Figures.count(mean.get("threads"))));
            }
        }
        return rows;
    }

    /** Shows the spread that the medians hide. A single round needs no such table. */
    private static List<List<String>> rounds(CompareResult result, ComparedState state) {
        if (result.rounds().size() == 1) {
            return List.of();
        }
        List<List<String>> rows =
                table("load", "system", "operations/s in each round", "p50 ms", "p99 ms", "leader CPU", "follower CPU");
        for (ComparePhase phase : result.plan().phasesWith(state).stream()
                .filter(ComparePhase::isLoad)
                .toList()) {
            for (TrialResult trial : result.trialsWith(state)) {
                String rates = result.runsOf(trial).stream()
                        .map(run -> run.loads().get(phase))
                        .map(load -> load == null ? "failed" : Figures.count(load.perSecond()))
                        .collect(Collectors.joining("; "));
                Map<String, CompareResult.Range> ranges = result.ranges(trial, phase);
                rows.add(List.of(
                        phase.title(),
                        trial.system().toString(),
                        rates,
                        range(ranges, "p50Millis", Figures::millis),
                        range(ranges, "p99Millis", Figures::millis),
                        range(ranges, "leaderMicros", Figures::count),
                        range(ranges, "followerMicros", Figures::count)));
            }
        }
        return rows;
    }

    private static List<List<String>> idleRounds(CompareResult result, ComparedState state) {
        List<List<String>> rows = table("idle server, over the rounds", "% of a core", "resident MiB", "threads");
        for (TrialResult trial : result.trialsWith(state)) {
            if (result.rounds().size() > 1 && !trial.idle().isEmpty()) {
                Map<String, CompareResult.Range> ranges = result.ranges(trial, ComparePhase.IDLE);
                rows.add(List.of(
                        trial.system().toString(),
                        range(ranges, "cores", CompareTables::percent),
                        range(ranges, "residentBytes", CompareTables::mebibytes),
                        range(ranges, "threads", Figures::count)));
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

    private static List<String> roleRow(TrialResult trial, ComparePhase phase, Map<String, Double> ratios) {
        ReplicaCpu cpu = trial.replicaCpu().get(phase);
        return List.of(
                phase.title(),
                trial.system().toString(),
                Figures.count(cpu.leaderMicros()) + ratio(ratios, "leaderMicros"),
                Figures.count(cpu.followerMicros()) + ratio(ratios, "followerMicros"));
    }

    private static List<String> warmUpRow(TrialResult trial, ComparePhase phase) {
        WarmUp.Result warmUp = trial.warmUps().get(phase);
        return List.of(
                phase.title(),
                trial.system().toString(),
                warmUp.warm() ? "yes" : "no",
                Figures.count(warmUp.seconds()),
                Figures.cores(warmUp.compilerCores()),
                Figures.count(warmUp.errors()));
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

    private static String range(Map<String, CompareResult.Range> ranges, String figure, DoubleFunction<String> format) {
        CompareResult.Range range = ranges.get(figure);
        return range == null ? ABSENT : format.apply(range.min()) + " to " + format.apply(range.max());
    }

    private static String percent(double cores) {
        return Figures.cores(cores * 100);
    }

    private static String mebibytes(double bytes) {
        return Figures.count(bytes / (1 << 20));
    }

    private static String ratio(Map<String, Double> ratios, String figure) {
        return ratios.containsKey(figure) ? " (" + Figures.ratio(ratios.get(figure)) + ")" : "";
    }
}
