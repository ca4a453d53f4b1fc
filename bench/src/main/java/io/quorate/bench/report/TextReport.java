package io.quorate.bench.report;

import io.quorate.bench.load.ErrorCount;
import io.quorate.bench.measure.Comparison;
import io.quorate.bench.measure.CpuSplit;
import io.quorate.bench.measure.LatencySummary;
import io.quorate.bench.measure.MeasuredRun;
import io.quorate.bench.measure.ProcessCpu;
import io.quorate.bench.measure.RunResult;
import io.quorate.bench.measure.SystemSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** A comparison as text for a terminal. */
public final class TextReport {
    /** Share of the machine above which the work of others is worth a warning. */
    private static final double BUSY_SHARE = 0.15;

    private static final List<String> HEAD =
            List.of("per second", "p50 ms", "p90 ms", "p99 ms", "p99.9 ms", "max ms", "errors", "warm-up");

    private TextReport() {}

    public static String of(Comparison comparison, ReportHeader header) {
        StringBuilder text = new StringBuilder();
        for (SystemSummary system : comparison.systems()) {
            line(text, system.system() + ": " + header.descriptionOf(system.system()));
            line(text, "    " + system.workload().kind().label() + ", " + Figures.workload(system.workload()));
        }
        line(text, header.machine() + "; " + header.storage());
        line(text, "");
        line(text, table(rows(comparison)));
        ratio(text, comparison.ratioToBaseline(), "bare Ratis with its defaults");
        ratio(text, comparison.ratioToTuned(), "bare Ratis tuned");
        comparison
                .engineRatios()
                .forEach((system, ratio) -> line(
                        text,
                        system + " has " + Figures.ratio(ratio) + " the throughput of "
                                + comparison.subject().system()));
        line(text, "");
        for (RunResult run : comparison.runs()) {
            line(text, "cpu cores, " + run.system() + " " + run.round() + ": " + cpu(run));
            for (ErrorCount error : run.measured().errors()) {
                line(
                        text,
                        "errors, " + run.system() + " " + run.round() + ": " + Figures.count(error.count()) + " "
                                + error.kind() + ", the first: " + error.example());
            }
            if (run.cpu().otherCores().orElse(0) > run.cpu().availableCores() * BUSY_SHARE) {
                line(
                        text,
                        "the machine was busy with other work meanwhile: only ratios of this comparison mean something");
            }
            if (run.leaderChanged()) {
                line(text, "the leader changed while " + run.system() + " " + run.round() + " was measured");
            }
        }
        return text.toString();
    }

    private static void line(StringBuilder text, String line) {
        text.append(line).append('\n');
    }

    private static void ratio(StringBuilder text, OptionalDouble ratio, String of) {
        if (ratio.isPresent()) {
            line(text, Figures.ratio(ratio.getAsDouble()) + " the throughput of " + of);
        }
    }

    private static List<List<String>> rows(Comparison comparison) {
        List<List<String>> rows = new ArrayList<>(List.of(headings("")));
        for (SystemSummary system : comparison.systems()) {
            system.runs().forEach(run -> rows.add(cells(run)));
            if (system.runs().size() > 1) {
                String name = system.system() + " median";
                rows.add(cells(name, system.entriesPerSecond(), system.latency(), system.errorCount(), ""));
            }
        }
        return rows;
    }

    /** Returns the headings of {@link #cells}, between a first one and further ones. */
    static List<String> headings(String first, String... more) {
        return Stream.of(List.of(first), HEAD, List.of(more))
                .flatMap(List::stream)
                .toList();
    }

    /** Returns a run's row, to which the caller may add. */
    static List<String> cells(RunResult run) {
        MeasuredRun measured = run.measured();
        String name = run.system() + " " + run.round();
        return cells(name, run.entriesPerSecond(), measured.latency(), measured.errorCount(), warmup(run));
    }

    private static List<String> cells(String name, double rate, LatencySummary times, long errors, String warmup) {
        List<String> cells = new ArrayList<>(List.of(name, Figures.count(rate)));
        DoubleStream.of(times.p50Millis(), times.p90Millis(), times.p99Millis(), times.p999Millis(), times.maxMillis())
                .forEach(millis -> cells.add(Figures.millis(millis)));
        cells.addAll(List.of(Figures.count(errors), warmup));
        return cells;
    }

    private static String warmup(RunResult run) {
        String seconds = Figures.seconds(run.measured().warmupSeconds());
        return seconds + (run.measured().steady() ? ", steady" : ", NOT steady");
    }

    private static String cpu(RunResult run) {
        CpuSplit cpu = run.cpu();
        String processes = cpu.processes().stream()
                .map(p -> label(run, p) + " " + Figures.cores(p.cores()) + " (" + Figures.percent(p.share()) + ")"
                        + memory(p))
                .collect(Collectors.joining(", "));
        String others = cpu.otherCores().isPresent()
                ? "; others " + Figures.cores(cpu.otherCores().getAsDouble())
                : "";
        return processes + "; together " + Figures.cores(cpu.totalCores()) + " of " + cpu.availableCores()
                + ", of it compilers " + Figures.cores(cpu.compilerCores()) + others;
    }

    static String label(RunResult run, ProcessCpu process) {
        return process.name() + (ReportCharts.leads(run, process) ? " leader" : "");
    }

    private static String memory(ProcessCpu process) {
        return process.residentBytes().isPresent()
                ? " " + (process.residentBytes().getAsLong() >> 20) + " MiB"
                : "";
    }

    /** Columns as wide as their widest cell; the first to the left, the others to the right. */
    public static String table(List<List<String>> rows) {
        int columns = rows.get(0).size();
        int[] widths = new int[columns];
        for (List<String> row : rows) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        return rows.stream()
                .map(row -> {
                    StringBuilder line = new StringBuilder();
                    for (int i = 0; i < columns; i++) {
                        String pad = " ".repeat(widths[i] - row.get(i).length());
                        line.append(i == 0 ? row.get(i) + pad : "  " + pad + row.get(i));
                    }
                    return line.toString().stripTrailing();
                })
                .collect(Collectors.joining("\n"));
    }
}
