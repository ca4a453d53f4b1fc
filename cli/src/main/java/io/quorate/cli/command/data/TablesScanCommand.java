package io.quorate.cli.command.data;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Listing;
import io.quorate.tables.rows.RowCount;
import io.quorate.tables.rows.Rows;
import io.quorate.tables.rows.Selection;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.util.RawValue;

/** Prints or counts some rows of a table. */
@Command(
        name = "scan",
        description = "Prints rows in the order of their keys, one on each line, or counts them.",
        footer = {
            "  quorate tables scan shop orders ann --limit 10",
            "  quorate tables scan shop orders --where item=tea --count-by status"
        })
final class TablesScanCommand extends TablesCommand.OnOneTable {
    /** The rows with one value, as JSON. */
    record Group(RawValue value, long count) {}

    @Spec
    private CommandSpec spec;

    @Parameters(index = "2..*", paramLabel = "VALUE", description = "Only rows whose keys begin with these fields.")
    private List<String> prefix = List.of();

    @Option(
            names = "--index",
            paramLabel = "NAME",
            description = "Use this index's fields in place of the key's. Default: none")
    private String index;

    @Option(
            names = "--where",
            paramLabel = "FIELD=VALUE",
            description = "Only rows with this value; repeat it for further fields. Default: all rows")
    private List<String> where = List.of();

    @Option(names = "--count", description = "Print the number of rows.")
    private boolean count;

    @Option(
            names = "--count-by",
            paramLabel = "FIELD",
            description = "Print the number of rows for each value of this field. Default: none")
    private String countBy;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "1000",
            converter = Converters.Count.class,
            description = "How many rows at most. Default: ${DEFAULT-VALUE} rows")
    private int limit;

    private final Map<String, String> values = new HashMap<>();

    @Override
    public Integer call() throws IOException {
        if ((count || countBy != null) && spec.commandLine().getParseResult().hasMatchedOption("--limit")) {
            throw new CommandFailure(ExitCode.USAGE, "--limit does not apply to a count");
        }
        values.clear();
        for (String condition : where) {
            String[] parts = Encoding.TEXT.argument("--where", condition).utf8().split("=", 2);
            if (parts.length < 2) {
                throw new CommandFailure(ExitCode.USAGE, "--where takes FIELD=VALUE, not '" + condition + "'");
            } else if (values.put(parts[0], parts[1]) != null) {
                throw new CommandFailure(
                        ExitCode.USAGE, "--where names the field " + parts[0] + " twice, but a row must match all");
            }
        }
        return super.call();
    }

    @Override
    ExitCode run(Rows rows) {
        Selection selection = new Selection(table(), Optional.ofNullable(index), prefix, values);
        if (!count && countBy == null) {
            return list(rows, selection);
        }
        RowCount counted = rows.count(selection, Optional.ofNullable(countBy));
        if (countBy == null) {
            output().print(Map.of("count", counted.count()), Long.toString(counted.count()));
            return ExitCode.OK;
        }
        Listing listing = output().listing("groups");
        listing.add(
                counted.groups(),
                group -> new Group(new RawValue(group.value()), group.count()),
                group -> group.count() + " " + group.value());
        listing.end(Map.of("count", counted.count()), counted.count() + " in all");
        return ExitCode.OK;
    }

    private ExitCode list(Rows rows, Selection selection) {
        Listing listing = output().listing("rows");
        boolean more;
        try {
            long found = rows.scan(selection, limit + 1L, page -> {
                List<String> shown = page.subList(0, Math.min(page.size(), limit - listing.size()));
                listing.add(shown, RawValue::new, row -> row);
            });
            more = found > limit;
        } catch (RuntimeException e) {
            return listing.fail(e);
        }
        if (output().json()) {
            listing.end(Map.of("more", more), "");
        } else if (more) {
            // Standard output holds only rows, so that it can be imported.
            output().note("there are more rows; raise --limit, or use 'quorate tables export'");
        }
        return ExitCode.OK;
    }
}
