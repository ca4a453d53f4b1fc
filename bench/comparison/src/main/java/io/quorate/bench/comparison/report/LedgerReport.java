package io.quorate.bench.comparison.report;

import io.quorate.bench.comparison.trial.LedgerResult;
import io.quorate.bench.measure.PutFigures;
import io.quorate.bench.report.Figures;
import io.quorate.bench.report.ReportPage;
import io.quorate.bench.report.TextReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** A comparison on the ledger, as text or as an HTML page. */
public final class LedgerReport extends ReportPage {
    private static final String LEGEND =
            "Ratios in brackets are to SOFAJRaft. Sizes are those of the leader's tables, without its memtables. CPU is in microseconds"
                    + " per transfer: of the three servers, of the client, and the JIT compilers' part of both. Noise is the cores that other processes used.";

    private static final String TOTALS_LEGEND =
            "These figures are of all rounds together. CPU is in microseconds per transfer: all that the three servers used, including"
                    + " compactions, and their JIT compilers' part of it. The last columns give a server's mean: the tables that its compactions"
                    + " consumed, and the size of its tables before and after. The medians and the single rounds follow.";

    private final LedgerResult result;

    private LedgerReport(LedgerResult result) {
        this.result = result;
    }

    public static String text(LedgerResult result) {
        LedgerReport report = new LedgerReport(result);
        List<String> parts = new ArrayList<>(List.of(
                result.machine(),
                TextReport.table(report.totals()),
                TOTALS_LEGEND,
                TextReport.table(report.medians()),
                TextReport.table(report.rounds()),
                LEGEND));
        parts.add("- " + String.join("\n- ", result.conditions()));
        result.warnings().forEach(warning -> parts.add("Warning: " + warning));
        parts.addAll(result.problems());
        return String.join("\n\n", parts);
    }

    public static String html(LedgerResult result) {
        return new LedgerReport(result).render("Quorate bench: ledger");
    }

    @Override
    protected void write() {
        page.element("h1", "A replicated ledger, system by system");
        page.element("p", result.startedAt() + ", " + result.machine(), "class", "muted");
        Stream.concat(result.problems().stream(), result.warnings().stream())
                .forEach(problem -> page.open("p").element("strong", problem).close("p"));
        table(totals());
        page.element("p", TOTALS_LEGEND, "class", "muted");
        table(medians());
        table(rounds());
        page.element("p", LEGEND, "class", "muted");
        page.element("h2", "Method and remaining differences").open("ul");
        result.conditions().forEach(condition -> page.element("li", condition));
        page.close("ul");
    }

    private List<List<String>> totals() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of(
                "system",
                "keys",
                "transfers/s",
                "p99 ms",
                "server CPU",
                "JIT",
                "seconds",
                "cycles",
                "rewritten MiB",
                "tables MiB"));
        for (LedgerResult.Trial trial : result.trials()) {
            LedgerResult.Total total = trial.total();
            LedgerResult.Compactions compactions = total.compactions();
            rows.add(List.of(
                    trial.system().toString(),
                    trial.distribution().toString(),
                    Figures.count(total.perSecond())
                            + ratio(trial, each -> each.total().perSecond()),
                    Figures.millis(total.p99Millis())
                            + ratio(trial, each -> each.total().p99Millis()),
                    Figures.count(total.serverCpuMicros())
                            + ratio(trial, each -> each.total().serverCpuMicros()),
                    Figures.count(total.compilerCpuMicros()),
                    Figures.count(total.seconds()),
                    compactions.cycles()
                            + (compactions.beganWithCycle() && compactions.endedWithCycle() ? "" : " and a part"),
                    Figures.count(compactions.rewrittenBytes() >> 20),
                    Figures.count(compactions.tableBytesBefore() >> 20) + " to "
                            + Figures.count(compactions.tableBytesAfter() >> 20)));
        }
        return rows;
    }

    private List<List<String>> medians() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("system", "keys", "median transfers/s", "p99 ms", "filled size", "final size", "checked"));
        for (LedgerResult.Trial trial : result.trials()) {
            rows.add(List.of(
                    trial.system().toString(),
                    trial.distribution().toString(),
                    Figures.count(trial.perSecond()) + ratio(trial, LedgerResult.Trial::perSecond),
                    Figures.millis(trial.p99Millis()) + ratio(trial, LedgerResult.Trial::p99Millis),
                    Figures.bytes(trial.filledBytes()),
                    Figures.bytes(trial.finalBytes()),
                    trial.checked()));
        }
        return rows;
    }

    private String ratio(LedgerResult.Trial trial, ToDoubleFunction<LedgerResult.Trial> figure) {
        return result.peerOf(trial)
                .map(peer -> " (" + Figures.ratio(figure.applyAsDouble(trial) / figure.applyAsDouble(peer)) + ")")
                .orElse("");
    }

    private List<List<String>> rounds() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of(
                "system",
                "keys",
                "round",
                "seconds",
                "transfers/s",
                "p50 ms",
                "p99 ms",
                "server CPU",
                "client",
                "JIT",
                "noise",
                "resume s",
                "leader"));
        for (LedgerResult.Trial trial : result.trials()) {
            int number = 0;
            for (LedgerResult.Round round : trial.rounds()) {
                PutFigures figures = round.figures();
                rows.add(List.of(
                        trial.system().toString(),
                        trial.distribution().toString(),
                        String.valueOf(++number),
                        Figures.count(round.seconds()),
                        Figures.count(figures.perSecond()),
                        Figures.millis(figures.p50Millis()),
                        Figures.millis(figures.p99Millis()),
                        Figures.count(figures.serverCpuMicros()),
                        Figures.count(figures.clientCpuMicros()),
                        Figures.count(figures.compilerCpuMicros()),
                        Figures.cores(figures.otherCores()),
                        String.format(Locale.ROOT, "%.1f", round.resumeSeconds()),
                        round.sameLeader() ? "same" : "changed"));
            }
        }
        return rows;
    }
}
