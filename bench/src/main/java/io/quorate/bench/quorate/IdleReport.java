package io.quorate.bench.quorate;

import io.quorate.bench.measure.BenchResult;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What idle shards cost, for each engine and number of shards. */
public record IdleReport(List<Step> steps, List<Restart> restarts, List<RecoveryReport> recoveries)
        implements BenchResult {
    private static final double MIB = 1 << 20;

    public IdleReport {
        steps = List.copyOf(steps);
        restarts = List.copyOf(restarts);
        recoveries = List.copyOf(recoveries);
    }

    /** Returns this report, followed by another. */
    public IdleReport and(IdleReport other) {
        return new IdleReport(
                Stream.concat(steps.stream(), other.steps.stream()).toList(),
                Stream.concat(restarts.stream(), other.restarts.stream()).toList(),
                Stream.concat(recoveries.stream(), other.recoveries.stream()).toList());
    }

    @Override
    public Optional<String> whyUnfinished() {
        return recoveries.stream()
                .filter(recovery -> !recovery.failure().isEmpty())
                .map(recovery -> "the " + recovery.consensus() + " shards did not recover: " + recovery.failure())
                .findFirst();
    }

    /**
     * A kill of all nodes, and then of one. The first three times count from the start of the processes.
     *
     * @param portsSeconds until all nodes listen, from when they answer requests for votes
     * @param firstWriteSeconds until one chosen shard has taken a write
     * @param allWritesSeconds until every shard has
     * @param failoverSeconds from the kill of one node until every shard has taken another write
     */
    public record Restart(
            String consensus,
            int shards,
            double portsSeconds,
            double firstWriteSeconds,
            double allWritesSeconds,
            double failoverSeconds) {
        private String row() {
            return String.format(
                    Locale.ROOT,
                    "%-8s %6d %9.1f s %10.1f s %9.1f s %17.1f s",
                    consensus,
                    shards,
                    portsSeconds,
                    firstWriteSeconds,
                    allWritesSeconds,
                    failoverSeconds);
        }
    }

    /**
     * One measurement of all nodes.
     *
     * @param shards the data shards, each of which has a replica on every node
     * @param createSeconds how long it took to create those that the previous step lacked
     */
    public record Step(String consensus, int shards, double createSeconds, List<NodeFootprint> nodes) {
        public Step {
            nodes = List.copyOf(nodes);
        }

        private double highest(ToDoubleFunction<NodeFootprint> figure) {
            return nodes.stream().mapToDouble(figure).max().orElseThrow();
        }

        /** Returns the main figures, for a line of progress. */
        String summary() {
            return String.format(
                    Locale.ROOT,
                    "%d shards: %.3f cores (%.3f without the JIT) and %.1f MiB of live heap per node",
                    shards,
                    highest(NodeFootprint::cores),
                    highest(NodeFootprint::coresWithoutJit),
                    highest(NodeFootprint::liveHeapBytes) / MIB);
        }

        private String row() {
            return String.format(
                    Locale.ROOT,
                    "%-8s %6d %7.3f %12.3f %14.1f %13.0f %8.0f %11.0f %9.1f s",
                    consensus,
                    shards,
                    highest(NodeFootprint::cores),
                    highest(NodeFootprint::coresWithoutJit),
                    highest(NodeFootprint::liveHeapBytes) / MIB,
                    highest(NodeFootprint::residentBytes) / MIB,
                    highest(NodeFootprint::threads),
                    highest(NodeFootprint::openFiles),
                    createSeconds);
        }
    }

    @Override
    public String text() {
        return Stream.concat(Stream.of(figures()), recoveries.stream().map(RecoveryReport::text))
                .collect(Collectors.joining("\n\n"));
    }

    private String figures() {
        return restarts.isEmpty()
                ? costs()
                : restarts.stream()
                        .map(Restart::row)
                        .collect(Collectors.joining(
                                "\n",
                                costs()
                                        + "\n\nengine   shards  ports open  first write  all writes  after one is killed\n",
                                ""));
    }

    private String costs() {
        return steps.stream()
                .map(Step::row)
                .collect(Collectors.joining(
                        "\n",
                        "engine   shards   cores  without JIT  live heap MiB  resident MiB  threads  open files  created in\n",
                        "\nEach figure is that of the node where it is highest."));
    }
}
