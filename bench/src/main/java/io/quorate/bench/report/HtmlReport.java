package io.quorate.bench.report;

import io.quorate.bench.load.ErrorCount;
import io.quorate.bench.measure.Comparison;
import io.quorate.bench.measure.CpuMeter;
import io.quorate.bench.measure.LatencySummary;
import io.quorate.bench.measure.ProcessCpu;
import io.quorate.bench.measure.RunResult;
import io.quorate.bench.measure.SystemSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A comparison as one HTML page with charts, complete in itself. */
public final class HtmlReport extends ReportPage {

    private final Comparison comparison;
    private final ReportHeader header;
    private final ReportCharts charts;

    private HtmlReport(Comparison comparison, ReportHeader header) {
        this.comparison = comparison;
        this.header = header;
        this.charts = new ReportCharts(comparison);
    }

    public static String of(Comparison comparison, ReportHeader header) {
        String kind = comparison.subject().workload().kind().label();
        return new HtmlReport(comparison, header).render("Quorate bench: " + kind);
    }

    @Override
    protected void write() {
        SystemSummary subject = comparison.subject();
        page.element("h1", subject.system() + ": " + subject.workload().kind().label());
        page.element("p", Figures.workload(subject.workload()), "class", "lead");
        page.element(
                "p",
                header.startedAt() + " \u00b7 " + header.machine() + " \u00b7 " + header.storage(),
                "class",
                "muted");
        tiles(subject);
        cards(subject);
        runs();
    }

    private void tiles(SystemSummary subject) {
        page.open("section", "class", "tiles");
        tile(Figures.count(subject.entriesPerSecond()), "per second", "");
        comparison.ratioToBaseline().ifPresent(r -> tile(Figures.ratio(r), "of bare Ratis, defaults", ""));
        comparison.ratioToTuned().ifPresent(r -> tile(Figures.ratio(r), "of bare Ratis, tuned", ""));
        comparison.engineRatios().forEach((system, r) -> tile(Figures.ratio(r), "for " + system, ""));
        tile(Figures.millis(subject.latency(LatencySummary::p50Millis)), "ms, p50", "");
        tile(Figures.millis(subject.latency(LatencySummary::p99Millis)), "ms, p99", "");
        tile(Figures.millis(subject.maxMillis()), "ms, max", "");
        tile(Figures.count(subject.errorCount()), "errors", subject.errorCount() == 0 ? "" : " bad");
        tile(
                subject.steady() ? "steady" : "NOT steady",
                "after " + Figures.seconds(subject.warmupSeconds()) + " of warm-up",
                subject.steady() ? "" : " bad");
        page.close("section");
    }

    private void tile(String figure, String label, String more) {
        page.open("div", "class", "tile" + more);
        page.element("b", figure).element("span", label).close("div");
    }

    private void cards(SystemSummary subject) {
        List<String> systems =
                comparison.systems().stream().map(SystemSummary::system).toList();
        page.open("section", "class", "cards");
        card("Throughput", List.of(), charts.throughput());
        card("Latency", List.of(), charts.latency());
        card("Latency by percentile", systems, charts.percentiles());
        card("Throughput over time", systems, charts.throughputOverTime());
        for (SystemSummary system : comparison.systems()) {
            card(
                    "Latency over time: " + system.system(),
                    List.of("p50", "p99", "max"),
                    charts.latencyOverTime(system.typical()));
        }
        card("CPU", processes(subject.typical()), charts.cpu());
        page.close("section");
    }

    private static List<String> processes(RunResult run) {
        return ReportCharts.leaderFirst(run).stream()
                .map(p ->
                        p.name().equals(CpuMeter.SELF) ? p.name() : ReportCharts.leads(run, p) ? "leader" : "follower")
                .toList();
    }

    private void card(String title, List<String> legend, Markup chart) {
        figure(title, legend.size() > 1 ? legend : List.of(), ReportCharts::style, chart);
    }

    private void runs() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(TextReport.headings("run", "backlog", "leader's cores", "all cores", "others' cores"));
        comparison.runs().forEach(run -> rows.add(cells(run)));
        page.element("h2", "Runs");
        table(rows);
        page.element("h2", "Systems").open("dl");
        for (SystemSummary system : comparison.systems()) {
            page.element("dt", system.system());
            page.element("dd", header.descriptionOf(system.system()));
            page.element("dd", Figures.workload(system.workload()));
        }
        page.close("dl");
        errors();
    }

    private static List<String> cells(RunResult run) {
        Optional<ProcessCpu> leader = run.cpu().processes().stream()
                .filter(p -> ReportCharts.leads(run, p))
                .findFirst();
        List<String> cells = TextReport.cells(run);
        cells.add(Figures.count(run.measured().maxBacklog()));
        cells.add(leader.map(p -> Figures.cores(p.cores())).orElse("?")
                + (run.leaderChanged() ? "; leader changed" : ""));
        cells.add(Figures.cores(run.cpu().totalCores()));
        cells.add(
                run.cpu().otherCores().isPresent()
                        ? Figures.cores(run.cpu().otherCores().getAsDouble())
                        : "?");
        return cells;
    }

    private void errors() {
        List<List<String>> rows = new ArrayList<>(List.of(List.of("run", "kind", "count", "the first")));
        for (RunResult run : comparison.runs()) {
            String name = run.system() + " " + run.round();
            for (ErrorCount error : run.measured().errors()) {
                rows.add(List.of(name, error.kind(), Figures.count(error.count()), error.example()));
            }
        }
        if (rows.size() > 1) {
            page.element("h2", "Errors");
            table(rows);
        }
    }
}
