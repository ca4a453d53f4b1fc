package io.quorate.bench.comparison.report;

import io.quorate.bench.comparison.trial.CallerLoad;
import io.quorate.bench.comparison.trial.CallerLoad.Window;
import io.quorate.bench.comparison.trial.ComparePhase;
import io.quorate.bench.comparison.trial.CompareResult;
import io.quorate.bench.comparison.trial.ComparedSystem;
import io.quorate.bench.comparison.trial.DiskUse;
import io.quorate.bench.comparison.trial.LedgerPlan;
import io.quorate.bench.comparison.trial.LedgerResult;
import io.quorate.bench.comparison.trial.LedgerResult.Trial;
import io.quorate.bench.comparison.trial.PostgresLedger;
import io.quorate.bench.comparison.trial.TrialResult;
import io.quorate.bench.measure.BenchResult;
import io.quorate.bench.measure.Median;
import io.quorate.bench.measure.PutFigures;
import io.quorate.bench.report.Figures;
import io.quorate.bench.workload.KeyDistribution;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.DoubleFunction;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The headline figures of the comparisons that have finished, as Markdown. Each comparison has rows of its own, so the systems of a row took turns.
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
    private static final String RATE = ", transfers/s";
    private static final String P99 = ", p99, ms";
    private static final String DISK = ", a store's peak on disk, MiB";
    private static final Map<ComparePhase, String> LOADS = Map.of(
            ComparePhase.WARM_256,
            "No state machine",
            ComparePhase.ONE,
            "One writer",
            ComparePhase.READS,
            "Linearizable reads");

    /**
     * One system's figure, and those of its lowest and highest round.
     *
     * @param remark what qualifies the figure, such as work that it has not paid for; usually empty
     */
    public record Value(double value, double min, double max, String remark) {
        String text(DoubleFunction<String> format) {
            return format.apply(value)
                    + (min == max ? "" : " (" + format.apply(min) + "\u2013" + format.apply(max) + ")");
        }
    }

    /** A row of the first table, which is a rate, or else a time or a size. A system that did not measure it has no value. */
    public record Figure(String name, boolean rate, Map<ComparedSystem, Value> values) {
        String text(ComparedSystem system) {
            return values.get(system).text(rate ? Figures::count : Figures::millis);
        }

        private String cell(ComparedSystem system) {
            if (!values.containsKey(system)) {
                return NONE;
            }
            String remark = values.get(system).remark();
            return text(system) + (remark.isEmpty() ? "" : "; " + remark);
        }
    }

    /** A row of the second table. */
    public record Detail(String name, Map<ComparedSystem, String> values) {}

    public static HeadlineReport empty(String setup, List<ComparedSystem> systems) {
        return new HeadlineReport(setup, systems, List.of(), List.of(), List.of(), List.of());
    }

    /** Adds the medians of the rounds of each load in the plan, and the median of the kills. */
    public HeadlineReport with(CompareResult result) {
        List<Figure> rows = new ArrayList<>();
        List<Detail> facts = new ArrayList<>();
        for (ComparePhase phase : result.plan().phases()) {
            if (LOADS.containsKey(phase)) {
                String name = LOADS.get(phase);
                rows.add(
                        figure(result, name + (phase == ComparePhase.READS ? "/s" : ", writes/s"), phase, "perSecond"));
                if (phase != ComparePhase.READS) {
                    rows.add(figure(result, name + ", p99, ms", phase, "p99Millis"));
                }
                facts.add(detail(result, name + ", compiling before, cores", trial -> compiling(trial, phase)));
                facts.add(loadDetail(
                        result, name + ", other processes, cores", phase, load -> Figures.cores(load.otherCores())));
                facts.add(loadDetail(
                        result, name + ", failed requests", phase, load -> Figures.count(load.errorCount())));
            } else if (phase == ComparePhase.KILLS) {
                Map<ComparedSystem, Value> gaps = new EnumMap<>(ComparedSystem.class);
                result.trials().stream()
                        .filter(trial -> trial.gaps().containsKey(phase))
                        .forEach(trial -> {
                            List<Double> millis = trial.gaps().get(phase).millis();
                            gaps.put(trial.system(), within(Median.of(millis), millis, ""));
                        });
                rows.add(new Figure(
                        "Gap after a leader's kill, median of " + result.plan().kills() + ", ms", false, gaps));
                facts.add(detail(
                        result,
                        "Writes that failed in the kills",
                        trial -> Optional.ofNullable(trial.gaps().get(phase))
                                .map(kills -> Figures.count(kills.errors()))
                                .orElse(NONE)));
                facts.add(detail(
                        result,
                        "Acknowledged writes lost in the kills",
                        trial -> Figures.count(trial.readBack().lost()) + " of "
                                + Figures.count(trial.readBack().checked())));
            }
        }
        return add(rows, facts, List.of(), result.problems());
    }

    /** Adds the totals of the rounds, because a median can leave out the round that had the compactions. On bytes, it adds only the rate. */
    public HeadlineReport with(LedgerResult result) {
        return with(result, "");
    }

    /** The same for one of several comparisons with equal memory, whose rows name its systems. */
    public HeadlineReport with(LedgerResult result, List<ComparedSystem> pair) {
        String names = pair.stream().map(ColdStartPlot::name).collect(Collectors.joining(" and "));
        return with(result, ", " + names + (pair.size() == 1 ? " alone" : ""));
    }

    private HeadlineReport with(LedgerResult result, String pair) {
        List<Figure> rows = new ArrayList<>();
        List<Detail> facts = new ArrayList<>();
        LedgerPlan plan = result.plan();
        String ledger = name(plan) + pair;
        for (KeyDistribution keys : plan.distributions()) {
            List<Trial> trials = result.trials().stream()
                    .filter(trial -> trial.distribution() == keys)
                    .toList();
            String name = ledger + (keys == KeyDistribution.ZIPFIAN ? ", Zipfian" : "");
            rows.add(new Figure(
                    name + RATE,
                    true,
                    bySystem(
                            result,
                            trials,
                            trial ->
                                    total(trial.total().perSecond(), trial, PutFigures::perSecond, unpaid(plan, trial)),
                            postgres -> value(postgres.atBest(), Window::perSecond, unpaid(postgres)))));
            if (plan.tables()) {
                rows.add(new Figure(
                        name + P99,
                        false,
                        bySystem(
                                result,
                                trials,
                                trial -> total(trial.total().p99Millis(), trial, PutFigures::p99Millis, ""),
                                postgres ->
                                        value(postgres.atBest(), Window::p99Millis, postgres.clients() + " clients"))));
            }
            facts.add(new Detail(
                    name + ", median round, transfers/s",
                    bySystem(result, trials, trial -> Figures.count(trial.perSecond()), HeadlineReport::medianRound)));
            facts.add(new Detail(
                    name + ", measured; compacted; tables' growth",
                    bySystem(result, trials, HeadlineReport::work, _ -> NONE)));
        }
        if (plan.tables()) {
            rows.add(new Figure(
                    ledger + DISK,
                    false,
                    bySystem(
                            result,
                            result.trials(),
                            trial -> disk(trial.peakDisk()),
                            postgres -> disk(postgres.peakDisk()))));
        }
        rows.addAll(callers(result, pair));
        UnaryOperator<List<String>> named =
                lines -> lines.stream().map(line -> ledger + ": " + line).toList();
        return add(rows, facts, named.apply(result.warnings()), named.apply(result.problems()));
    }

    private static List<Figure> callers(LedgerResult result, String pair) {
        Map<ComparedSystem, Map<CallerLoad, CallerLoad.Rounds>> measured = new TreeMap<>(result.callers());
        result.postgresql().ifPresent(postgres -> measured.put(ComparedSystem.POSTGRESQL, postgres.callers()));
        List<Figure> rows = new ArrayList<>();
        for (CallerLoad load : CallerLoad.values()) {
            Map<ComparedSystem, Value> rates = new EnumMap<>(ComparedSystem.class);
            Map<ComparedSystem, Value> latencies = new EnumMap<>(ComparedSystem.class);
            measured.forEach((system, loads) -> Optional.ofNullable(loads.get(load))
                    .ifPresent(rounds -> {
                        boolean ownProtocol = system == ComparedSystem.POSTGRESQL && load == CallerLoad.JSON;
                        rates.put(
                                system,
                                value(rounds, Window::perSecond, ownProtocol ? "its own protocol, no keys" : ""));
                        latencies.put(system, value(rounds, Window::p99Millis, ""));
                    }));
            if (!rates.isEmpty()) {
                rows.add(new Figure(load.title() + pair + RATE, true, rates));
                rows.add(new Figure(load.title() + pair + P99, false, latencies));
            }
        }
        return rows;
    }

    private static String medianRound(PostgresLedger.Result postgres) {
        return Figures.count(Median.of(
                postgres.atBest().rounds().stream().map(Window::perSecond).toList()));
    }

    private static Value value(CallerLoad.Rounds rounds, ToDoubleFunction<Window> figure, String remark) {
        return within(
                figure.applyAsDouble(rounds.total()),
                rounds.rounds().stream().map(figure::applyAsDouble).toList(),
                remark);
    }

    private HeadlineReport add(List<Figure> rows, List<Detail> facts, List<String> doubts, List<String> failures) {
        return new HeadlineReport(
                setup,
                systems,
                Stream.concat(figures.stream(), rows.stream()).toList(),
                Stream.concat(details.stream(), facts.stream()).toList(),
                Stream.concat(warnings.stream(), doubts.stream()).toList(),
                Stream.concat(problems.stream(), failures.stream()).toList());
    }

    private static String name(LedgerPlan plan) {
        return "Ledger on " + (plan.tables() ? "tables, " : "bytes, ")
                + (plan.nodeSettings().isEmpty() ? "default" : Figures.bytes(plan.memoryBytes()) + " of") + " memory";
    }

    private static String unpaid(PostgresLedger.Result postgres) {
        return "unpaid: a checkpoint of " + Figures.seconds(postgres.checkpointSeconds());
    }

    /** Work is left over if the last cycle did not end, or if the SST files grew by more than a tenth of the state. */
    private static String unpaid(LedgerPlan plan, Trial trial) {
        LedgerResult.Compactions work = trial.total().compactions();
        long growth = work.tableBytesAfter() - work.tableBytesBefore();
        if (work.endedWithCycle() && growth <= plan.stateBytes() / 10) {
            return "";
        }
        return String.format(
                Locale.ROOT,
                "unpaid: %s%+,d MiB of SST files",
                work.endedWithCycle() ? "" : "an unfinished cycle, ",
                growth >> 20);
    }

    private static Value disk(DiskUse peak) {
        double store = peak.storeBytes() >> 20;
        return new Value(store, store, store, Figures.count(peak.totalBytes() >> 20) + " in all");
    }

    private static Figure figure(CompareResult result, String name, ComparePhase phase, String key) {
        Map<ComparedSystem, Value> values = new EnumMap<>(ComparedSystem.class);
        for (TrialResult trial : result.trials()) {
            List<Double> rounds = result.runsOf(trial).stream()
                    .map(run -> run.figures(phase).get(key))
                    .filter(Objects::nonNull)
                    .toList();
            if (!rounds.isEmpty()) {
                boolean cold = trial.warmUps().containsKey(phase)
                        && !trial.warmUps().get(phase).warm();
                values.put(trial.system(), within(Median.of(rounds), rounds, cold ? "not warm" : ""));
            }
        }
        return new Figure(name, key.equals("perSecond"), values);
    }

    private static Detail detail(CompareResult result, String name, Function<TrialResult, String> value) {
        return new Detail(
                name, new EnumMap<>(result.trials().stream().collect(Collectors.toMap(TrialResult::system, value))));
    }

    private static Detail loadDetail(
            CompareResult result, String name, ComparePhase phase, Function<PutFigures, String> value) {
        return detail(
                result,
                name,
                trial ->
                        Optional.ofNullable(trial.loads().get(phase)).map(value).orElse(NONE));
    }

    private static String compiling(TrialResult trial, ComparePhase phase) {
        return Optional.ofNullable(trial.warmUps().get(phase))
                .map(warmUp -> Figures.cores(warmUp.compilerCores()))
                .orElse(NONE);
    }

    private static <T> Map<ComparedSystem, T> bySystem(
            LedgerResult result,
            List<Trial> trials,
            Function<Trial, T> value,
            Function<PostgresLedger.Result, T> ofPostgres) {
        Map<ComparedSystem, T> values = new EnumMap<>(ComparedSystem.class);
        trials.forEach(trial -> values.put(trial.system(), value.apply(trial)));
        result.postgresql().map(ofPostgres).ifPresent(figure -> values.put(ComparedSystem.POSTGRESQL, figure));
        return values;
    }

    private static Value total(double total, Trial trial, ToDoubleFunction<PutFigures> figure, String remark) {
        return within(
                total,
                trial.rounds().stream()
                        .map(round -> figure.applyAsDouble(round.figures()))
                        .toList(),
                remark);
    }

    private static Value within(double value, List<Double> rounds, String remark) {
        return new Value(value, Collections.min(rounds), Collections.max(rounds), remark);
    }

    private static String work(Trial trial) {
        LedgerResult.Compactions work = trial.total().compactions();
        return Figures.seconds(trial.total().seconds()) + "; " + Figures.count(work.rewrittenBytes() >> 20) + " MiB; "
                + ((work.tableBytesAfter() - work.tableBytesBefore()) >> 20) + " MiB";
    }

    @Override
    public String text() {
        StringBuilder text = new StringBuilder(setup + "\n\n");
        text.append(
                "The systems of a row took turns. The machine's speed drifts, so compare figures only within a row. ");
        text.append("The ledger's figures are of all rounds together, and the others are medians.");
        text.append(
                " SOFAJRaft has no tables, so it runs the ledger on bytes. 'In all' adds a server's log and checkpoints to its store.");
        text.append(
                " The lowest and the highest round or kill are in brackets. A dash means that there is no figure.\n");
        text.append(header());
        for (Figure figure : figures) {
            text.append(row(figure.name(), system -> figure.cell(system)));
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
