package io.quorate.cli.bench.report;

import io.quorate.cli.bench.compare.ComparePhase;
import io.quorate.cli.bench.compare.CompareResult;
import io.quorate.cli.bench.compare.ComparedSystem;
import io.quorate.cli.bench.compare.LedgerResult;
import io.quorate.cli.bench.compare.LedgerResult.Trial;
import io.quorate.cli.bench.compare.TrialResult;
import io.quorate.cli.bench.measure.BenchResult;
import io.quorate.cli.bench.measure.Median;
import io.quorate.cli.bench.measure.PutFigures;
import io.quorate.cli.bench.workload.KeyDistribution;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.DoubleFunction;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The headline figures of the comparisons that have finished, as Markdown.
 *
 * @param setup the versions and the machine
 * @param details what the figures rest on
 * @param problems failed systems and lost writes
 */
public record HeadlineReport(
        String setup,
        List<ComparedSystem> systems,
        List<Figure> figures,
        List<Detail> details,
        List<String> warnings,
        List<String> problems)
        implements BenchResult {
    private static final String NONE = "\u2013";

    /** One system's figure, and those of its lowest and highest round. */
    public record Value(double value, double min, double max) {
        String text(DoubleFunction<String> format) {
            return format.apply(value)
                    + (min == max ? "" : " (" + format.apply(min) + "\u2013" + format.apply(max) + ")");
        }
    }

    /** A row of the first table, which is a rate or else a time. A system that did not measure it has no value. */
    public record Figure(String name, boolean rate, Map<ComparedSystem, Value> values) {
        String text(ComparedSystem system) {
            return values.get(system).text(rate ? Figures::count : Figures::millis);
        }
    }

    /** A row of the second table. */
    public record Detail(String name, Map<ComparedSystem, String> values) {}

    public static HeadlineReport empty(String setup, List<ComparedSystem> systems) {
        return new HeadlineReport(setup, systems, List.of(), List.of(), List.of(), List.of());
    }

    /** Adds the medians of the rounds. */
    public HeadlineReport with(CompareResult result) {
        List<Figure> rows = List.of(
                figure(result, "One writer, writes/s", ComparePhase.ONE, "perSecond"),
                figure(result, "One writer, p99, ms", ComparePhase.ONE, "p99Millis"),
                figure(result, "Linearizable reads/s", ComparePhase.READS, "perSecond"),
                figure(result, "Gap after a leader's kill, ms", ComparePhase.KILLS, "maxMillis"));
        List<Detail> facts = List.of(
                detail(
                        result,
                        "Rounds that reached the kill",
                        trial -> result.runsOf(trial).stream()
                                        .filter(run -> run.gaps().containsKey(ComparePhase.KILLS))
                                        .count()
                                + " of " + result.rounds().size()),
                detail(result, "Compiling before the one writer, cores", trial -> compiling(trial, ComparePhase.ONE)),
                detail(result, "Compiling before the reads, cores", trial -> compiling(trial, ComparePhase.READS)),
                detail(result, "Failed writes and reads", trial -> Figures.count(errors(trial))),
                detail(
                        result,
                        "Acknowledged writes lost in the kills",
                        trial -> Figures.count(trial.readBack().lost()) + " of "
                                + Figures.count(trial.readBack().checked())));
        return prepend(rows, facts, List.of(), result.problems());
    }

    /** Adds the totals of the rounds, because a median can leave out the round that had the compactions. */
    public HeadlineReport with(LedgerResult result) {
        List<Figure> rows = new ArrayList<>();
        List<Detail> facts = new ArrayList<>();
        for (KeyDistribution keys : result.plan().distributions()) {
            List<Trial> trials = result.trials().stream()
                    .filter(trial -> trial.distribution() == keys)
                    .toList();
            String name = "Ledger of " + Figures.bytes(result.plan().stateBytes())
                    + (keys == KeyDistribution.ZIPFIAN ? ", Zipfian, " : ", uniform, ");
            rows.add(new Figure(
                    name + "transfers/s",
                    true,
                    bySystem(trials, trial -> total(trial.total().perSecond(), trial, PutFigures::perSecond))));
            rows.add(new Figure(
                    name + "p99, ms",
                    false,
                    bySystem(trials, trial -> total(trial.total().p99Millis(), trial, PutFigures::p99Millis))));
            facts.add(new Detail(
                    name + "median round, transfers/s", bySystem(trials, trial -> Figures.count(trial.perSecond()))));
            facts.add(new Detail(
                    name + "median round, p99, ms", bySystem(trials, trial -> Figures.millis(trial.p99Millis()))));
            facts.add(new Detail(name + "measured; compacted; tables' growth", bySystem(trials, HeadlineReport::work)));
        }
        return prepend(rows, facts, result.warnings(), result.problems());
    }

    private HeadlineReport prepend(List<Figure> rows, List<Detail> facts, List<String> doubts, List<String> failures) {
        return new HeadlineReport(
                setup,
                systems,
                concat(rows, figures),
                concat(facts, details),
                concat(doubts, warnings),
                concat(failures, problems));
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private static Figure figure(CompareResult result, String name, ComparePhase phase, String key) {
        Map<ComparedSystem, Value> values = new EnumMap<>(ComparedSystem.class);
        for (TrialResult trial : result.trials()) {
            List<Double> rounds = result.runsOf(trial).stream()
                    .map(run -> run.figures(phase).get(key))
                    .filter(Objects::nonNull)
                    .toList();
            if (!rounds.isEmpty()) {
                values.put(trial.system(), within(Median.of(rounds), rounds));
            }
        }
        return new Figure(name, key.equals("perSecond"), values);
    }

    private static Detail detail(CompareResult result, String name, Function<TrialResult, String> value) {
        return new Detail(
                name, new EnumMap<>(result.trials().stream().collect(Collectors.toMap(TrialResult::system, value))));
    }

    private static String compiling(TrialResult trial, ComparePhase phase) {
        return Optional.ofNullable(trial.warmUps().get(phase))
                .map(warmUp -> Figures.cores(warmUp.compilerCores()) + (warmUp.warm() ? "" : ", not warm"))
                .orElse(NONE);
    }

    private static long errors(TrialResult trial) {
        return trial.loads().values().stream().mapToLong(PutFigures::errorCount).sum()
                + trial.gaps().values().stream()
                        .mapToLong(gaps -> gaps.errors())
                        .sum();
    }

    private static <T> Map<ComparedSystem, T> bySystem(List<Trial> trials, Function<Trial, T> value) {
        Map<ComparedSystem, T> values = new EnumMap<>(ComparedSystem.class);
        trials.forEach(trial -> values.put(trial.system(), value.apply(trial)));
        return values;
    }

    private static Value total(double total, Trial trial, ToDoubleFunction<PutFigures> figure) {
        return within(
                total,
                trial.rounds().stream()
                        .map(round -> figure.applyAsDouble(round.figures()))
                        .toList());
    }

    private static Value within(double value, List<Double> rounds) {
        return new Value(value, Collections.min(rounds), Collections.max(rounds));
    }

    private static String work(Trial trial) {
        LedgerResult.Compactions work = trial.total().compactions();
        return Figures.seconds(trial.total().seconds()) + "; " + Figures.count(work.rewrittenBytes() >> 20) + " MiB; "
                + ((work.tableBytesAfter() - work.tableBytesBefore()) >> 20) + " MiB";
    }

    @Override
    public String text() {
        StringBuilder text = new StringBuilder(setup + "\n\n");
        text.append("The ledger's figures are of all rounds together, and the others are medians.");
        text.append(" The lowest and the highest round are in brackets. A dash means that there is no figure.\n");
        text.append(header());
        for (Figure figure : figures) {
            text.append(row(figure.name(), system -> figure.values().containsKey(system) ? figure.text(system) : NONE));
        }
        text.append(header());
        details.forEach(detail ->
                text.append(row(detail.name(), system -> detail.values().getOrDefault(system, NONE))));
        problems.forEach(problem -> text.append("\n- **Problem:** " + problem));
        warnings.forEach(warning -> text.append("\n- Warning: " + warning));
        return text.toString().strip();
    }

    private String header() {
        return "\n" + row("Load", ColdStartPlot::name) + "|---".repeat(systems.size() + 1) + "|\n";
    }

    private String row(String name, Function<ComparedSystem, String> cell) {
        return systems.stream().map(cell).collect(Collectors.joining(" | ", "| " + name + " | ", " |\n"));
    }

    @Override
    public Optional<String> whyUnfinished() {
        return problems.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", problems));
    }
}
