package io.quorate.cli.command.data;

import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.text.TerminalText;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.trace.CallEnding;
import io.quorate.statemachine.client.trace.CallRecord;
import io.quorate.statemachine.cluster.admin.CallReport;
import io.quorate.statemachine.cluster.admin.RequestReport;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.route.Router;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.RequestTotals;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Lists the calls of each request. */
@Command(
        name = "requests",
        description =
                "Lists the calls, refusals and times of each request, and the recent slow, refused and failed calls.",
        footer = {
            "  quorate tables requests shop",
            "  quorate tables requests shop --sort latency",
            "  quorate tables requests shop --outcome failed",
            "  quorate tables requests shop --id 5f0c2a9e41d7b683"
        })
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

    /** Reads the id of a call or of a trace. */
    static final class Id implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            if (!text.matches("(\\p{XDigit}{16}){1,2}")) {
                throw new TypeConversionException("the id of a call has 16 hexadecimal digits, and that of a trace 32");
            }
            return text.toLowerCase(Locale.ROOT);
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

    /**
     * The result, as JSON.
     *
     * @param missing the replicas whose counts are missing
     * @param callsMissing says whose records of calls are missing, and why
     */
    record Result(List<Row> requests, List<String> missing, List<CallRecord> calls, List<String> callsMissing) {}

    @Option(
            names = "--sort",
            paramLabel = "ORDER",
            description = "time (in all calls of the handler), calls, refusals or latency. Default: time")
    private Order order = Order.TIME;

    @Option(
            names = "--id",
            paramLabel = "ID",
            converter = Id.class,
            description =
                    "Shows only the call or the trace with this id, and its stages. Default: the counts and the recent calls")
    private Optional<String> id = Optional.empty();

    @Option(
            names = "--outcome",
            paramLabel = "OUTCOME",
            description = "Lists only the recent calls that are ok (but slow), refused or failed. Default: all three")
    private Optional<CallEnding.Outcome> outcome = Optional.empty();

    @Option(
            names = "--limit",
            paramLabel = "N",
            converter = Converters.Count.class,
            description = "The most calls to list. Default: 20")
    private int limit = 20;

    @Override
    ExitCode run(QuorateClient client, Optional<Router> route, ShardId shard) {
        List<ShardId> shards = route.map(Router::shards).orElse(List.of(shard));
        List<String> targets = Stream.concat(Stream.of(name()), shards.stream())
                .map(ShardId::value)
                .toList();
        CallReport.Filter filter = new CallReport.Filter(targets, id, outcome.map(CallEnding.Outcome::toString), limit);
        return id.isPresent() || outcome.isPresent() ? showCalls(filter) : showAll(shards, filter);
    }

    /** This needs no leader, so it also works while a shard is down. */
    private ExitCode showCalls(CallReport.Filter filter) {
        CallReport recent =
                cluster().admin(output()::progress, admin -> CallReport.of(NodeModules.calls(admin), filter));
        List<String> lines = new ArrayList<>();
        if (recent.calls().isEmpty()) {
            lines.add("no node has such a call on record; each keeps its latest slow, refused and failed ones");
        } else if (id.isPresent()) {
            recent.calls().reversed().forEach(call -> lines.addAll(CallLines.details(call)));
        } else {
            lines.addAll(CallLines.table(recent.calls()));
        }
        print(List.of(), List.of(), recent, lines);
        if (!recent.missing().isEmpty()) {
            return ExitCode.PARTLY;
        }
        return id.isPresent() && recent.calls().isEmpty() ? ExitCode.NOT_FOUND : ExitCode.OK;
    }

    /** A reader may see the counts, but not the calls of others. */
    private static CallReport callsIfAllowed(ClusterCalls nodes, CallReport.Filter filter) {
        try {
            return CallReport.of(nodes, filter);
        } catch (AdminException e) {
            if (e.kind() != AdminError.PERMISSION_DENIED) {
                throw e;
            }
            return new CallReport(List.of(), List.of("all nodes: single calls need the role operator"));
        }
    }

    private void print(List<Row> rows, List<String> missing, CallReport recent, List<String> lines) {
        recent.missing().forEach(node -> lines.add("no recent calls from " + TerminalText.message(node)));
        output().print(
                        new Result(rows, missing, recent.calls(), recent.missing()),
                        String.join(System.lineSeparator(), lines));
    }

    private ExitCode showAll(List<ShardId> shards, CallReport.Filter filter) {
        CallReport recent =
                cluster().admin(output()::progress, admin -> callsIfAllowed(NodeModules.calls(admin), filter));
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
        if (!recent.calls().isEmpty()) {
            lines.add("");
            lines.addAll(CallLines.table(recent.calls()));
        }
        print(rows, report.missing(), recent, lines);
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
