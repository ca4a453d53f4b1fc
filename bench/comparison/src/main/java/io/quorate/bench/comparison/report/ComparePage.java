package io.quorate.bench.comparison.report;

import io.quorate.bench.comparison.trial.ComparePhase;
import io.quorate.bench.comparison.trial.CompareResult;
import io.quorate.bench.comparison.trial.ComparedState;
import io.quorate.bench.comparison.trial.TrialResult;
import io.quorate.bench.measure.PutFigures;
import io.quorate.bench.report.Figures;
import io.quorate.bench.report.LineChart;
import io.quorate.bench.report.ReportCharts;
import io.quorate.bench.report.ReportPage;
import io.quorate.bench.report.RowChart;
import io.quorate.bench.report.Scale;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** A comparison with other systems as one self-contained HTML page. Each system has the same colour in every plot. */
public final class ComparePage extends ReportPage {
    private final CompareResult result;

    private ComparePage(CompareResult result) {
        this.result = result;
    }

    public static String html(CompareResult result) {
        return new ComparePage(result).render("Quorate bench: compare");
    }

    @Override
    protected void write() {
        page.element("h1", "Replicated writes, system by system");
        page.element("p", result.startedAt() + " \u00b7 " + result.machine(), "class", "muted");
        result.problems()
                .forEach(problem -> page.open("p").element("strong", problem).close("p"));
        result.warnings().forEach(warning -> page.element("p", warning));
        for (ComparedState state : result.stateMachines()) {
            page.element("h2", "State machine: " + state).open("section", "class", "cards");
            plots(result.trialsWith(state));
            page.close("section");
            CompareTables.of(result, state).forEach(this::table);
            page.element("p", CompareTables.LEGEND, "class", "muted");
        }
        page.element("h2", "Method and remaining differences").open("ul");
        result.conditions().forEach(condition -> page.element("li", condition));
        page.close("ul");
    }

    private void plots(List<TrialResult> trials) {
        for (ComparePhase phase : result.plan().phases()) {
            List<TrialResult> loaded = trials.stream()
                    .filter(trial -> trial.loads().containsKey(phase))
                    .toList();
            List<TrialResult> disturbed = trials.stream()
                    .filter(trial -> trial.gaps().containsKey(phase))
                    .toList();
            if (!loaded.isEmpty()) {
                throughput(phase, loaded);
                ranges(
                        phase.title() + ": latency, p50 and p99",
                        loaded,
                        trial -> List.of(
                                trial.loads().get(phase).p50Millis(),
                                trial.loads().get(phase).p99Millis()));
            } else if (!disturbed.isEmpty()) {
                ranges(
                        phase.title() + ": gap in each round",
                        disturbed,
                        trial -> trial.gaps().get(phase).millis());
            }
        }
        List<TrialResult> idle =
                trials.stream().filter(trial -> !trial.idle().isEmpty()).toList();
        if (!idle.isEmpty()) {
            ranges(
                    "Idle: CPU time in one second, for each server",
                    idle,
                    trial -> trial.idle().stream()
                            .map(server -> server.cores() * 1e3)
                            .toList());
        }
    }

    private void throughput(ComparePhase phase, List<TrialResult> trials) {
        String title = phase.title() + ": throughput";
        List<String> legend = new ArrayList<>();
        List<LineChart.Line> lines = new ArrayList<>();
        long highest = 0;
        for (TrialResult trial : trials) {
            PutFigures load = trial.loads().get(phase);
            legend.add(trial.system() + " " + Figures.count(load.perSecond()) + "/s");
            List<LineChart.Point> points = IntStream.range(0, load.series().size())
                    .mapToObj(second ->
                            new LineChart.Point(second + 1, load.series().get(second)))
                    .toList();
            lines.add(new LineChart.Line(trial.system().toString(), style(trial), points));
            highest = Math.max(highest, Collections.max(load.series()));
        }
        LineChart.Axis x =
                new LineChart.Axis(Scale.exact(1, lines.get(0).points().size()), "seconds", Figures::count);
        LineChart.Axis y = new LineChart.Axis(
                Scale.linear(0, highest), CompareTables.operations(phase) + " per second", Figures::count);
        figure(title, legend, i -> style(trials.get(i)), new LineChart(title, x, y, lines, Double.NaN).markup());
    }

    private void ranges(String title, List<TrialResult> trials, Function<TrialResult, List<Double>> millis) {
        List<RowChart.Row> rows = new ArrayList<>();
        double highest = 0;
        for (TrialResult trial : trials) {
            List<Double> values = millis.apply(trial);
            double max = Collections.max(values);
            String name = trial.system().toString();
            rows.add(new RowChart.Row(
                    name,
                    Figures.millis(max) + " ms",
                    List.of(new RowChart.Bar(Collections.min(values), max, style(trial), true, name)),
                    values.stream()
                            .map(value -> new RowChart.Mark(value, style(trial), Figures.millis(value) + " ms"))
                            .toList()));
            highest = Math.max(highest, max);
        }
        RowChart chart = new RowChart(title, Scale.linear(0, highest), "milliseconds", Figures::count, rows);
        figure(title, List.of(), ReportCharts::style, chart.markup());
    }

    private static String style(TrialResult trial) {
        return ReportCharts.style(trial.system().ordinal());
    }
}
