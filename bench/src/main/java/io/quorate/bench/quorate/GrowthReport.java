package io.quorate.bench.quorate;

import io.quorate.bench.measure.BenchResult;
import io.quorate.bench.measure.PutFigures;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** The figures of a growing cluster. */
public record GrowthReport(List<Step> steps) implements BenchResult {
    private static final String HEADINGS =
            "engine  shards        keys  appends/s   p50 ms   p99 ms  CPU/append  errors  idle cores  heap MiB  resident MiB  restart s";
    private static final String ROW =
            "%-6s  %,6d  %,10d  %,9.0f  %7.1f  %7.1f  %10.0f  %6d  %10.3f  %8.0f  %12.0f  %9.1f";
    private static final double MIB = 1 << 20;

    /** The figures at one size; {@code idle} describes the nodes after the load. */
    public record Step(
            String engine, int shards, int keys, PutFigures appends, List<NodeFootprint> idle, double restartSeconds) {
        String row() {
            double cpuMicros = appends.serverCpuMicros() + appends.clientCpuMicros() - appends.compilerCpuMicros();
            return String.format(
                    Locale.ROOT,
                    ROW,
                    engine,
                    shards,
                    keys,
                    appends.perSecond(),
                    appends.p50Millis(),
                    appends.p99Millis(),
                    cpuMicros,
                    appends.errorCount(),
                    highest(NodeFootprint::coresWithoutJit),
                    highest(NodeFootprint::liveHeapBytes) / MIB,
                    highest(NodeFootprint::residentBytes) / MIB,
                    restartSeconds);
        }

        private double highest(ToDoubleFunction<NodeFootprint> figure) {
            return idle.stream().mapToDouble(figure).max().orElseThrow();
        }
    }

    @Override
    public String text() {
        return steps.stream().map(Step::row).collect(Collectors.joining("\n", HEADINGS + "\n", "\n"))
                + "CPU per append is in microseconds, of the nodes and the client together. Idle cores and memory are the highest of any node.\n"
                + "CPU figures exclude the JIT compilers.";
    }
}
