package io.quorate.cli.command.data;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.text.TerminalText;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.admin.RequestReport;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.route.Router;
import io.quorate.statemachine.store.hosted.RequestTotals;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lists the calls of each request. */
@Command(
        name = "requests",
        description = "Lists the calls, refusals and times of each request, since each replica opened.",
        footer = {"  quorate tables requests shop", "  quorate tables requests shop --sort latency"})
final class TablesRequestsCommand extends TablesCommand.OnService {
    private static final String COLUMNS = "%-24s %-8s %10s %12s %10s  %s";

    /** What the first rows have most of. */
    enum Order {
        TIME(Comparator.comparingDouble(row -> row.calls() * row.handlerMicros())),
        CALLS(Comparator.comparingLong(Row::calls)),
        REFUSALS(
                Comparator.comparingLong(row -> row.refusals().values().stream().reduce(0L, Long::sum))),
        LATENCY(Comparator.comparingDouble(row -> row.p99Millis().orElse(0.0)));

        private final Comparator<Row> ascending;

        Order(Comparator<Row> ascending) {
            this.ascending = ascending;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A request, as JSON. The handler's time is a mean, and the percentile is the bound of a bucket. */
    record Row(
            String request,
            String kind,
            long calls,
            double handlerMicros,
            Optional<Double> p99Millis,
            Map<String, Long> refusals) {}

    /** The result, as JSON. */
    record Result(List<Row> requests, List<String> missing) {}

    @Option(
            names = "--sort",
            paramLabel = "ORDER",
            description = "time (in all calls of the handler), calls, refusals or latency. Default: time")
    private Order order = Order.TIME;

    @Override
    ExitCode run(QuorateClient client, Optional<Router> route, ShardId shard) {
        List<ShardId> shards = route.map(Router::shards).orElse(List.of(shard));
        RequestReport report =
                cluster().admin(output()::progress, admin -> RequestReport.of(NodeModules.calls(admin), shards));
        List<Row> rows = report.requests().stream()
                .map(TablesRequestsCommand::row)
                .sorted(order.ascending.reversed())
                .toList();
        List<String> lines = new ArrayList<>();
        lines.add(line("REQUEST", "KIND", "CALLS", "HANDLER us", "P99 ms", "REFUSALS"));
        rows.forEach(row -> lines.add(line(row)));
        report.missing().forEach(replica -> lines.add("not counted: " + TerminalText.message(replica)));
        output().print(new Result(rows, report.missing()), String.join(System.lineSeparator(), lines));
        return report.missing().isEmpty() ? ExitCode.OK : ExitCode.PARTLY;
    }

    private static Row row(RequestTotals totals) {
        return new Row(
                totals.request(),
                totals.kind(),
                totals.calls(),
                totals.handlerNanos() / 1e3 / Math.max(1, totals.calls()),
                totals.latencySeconds(0.99).map(seconds -> seconds * 1e3),
                totals.refusals());
    }

    private static String line(Row row) {
        return line(
                row.request(),
                row.kind(),
                row.calls(),
                Math.round(row.handlerMicros()),
                row.p99Millis()
                        .map(millis -> String.format(Locale.ROOT, "%.2f", millis))
                        .orElse("-"),
                row.refusals().entrySet().stream()
                        .map(code -> code.getKey() + ": " + code.getValue())
                        .collect(Collectors.joining(", ")));
    }

    private static String line(Object... cells) {
        return String.format(Locale.ROOT, COLUMNS, cells).stripTrailing();
    }
}
