package io.quorate.cli.command.data;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.ByteProgress;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.DataFiles;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.failover.backup.TableSnapshot;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.tables.rows.Rows;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Saves tables from one snapshot. */
@Command(
        name = "export",
        description = {
            "Saves all rows of one or more tables as JSON Lines, from one snapshot of the route.",
            "",
            "It first waits for the messages that were sent so far, and says how many later ones were under way in the snapshot."
        },
        footer = {
            "  quorate tables export shop orders --save orders.jsonl",
            "  quorate tables export shop orders lines --save monday"
        })
final class TablesExportCommand extends OnCluster implements Callable<Integer> {
    @Parameters(
            index = "0",
            paramLabel = "SHARD",
            description = "Name of a route or, if there is no such route, of a shard.")
    private ShardId name;

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "TABLE", description = "Name of a table.")
    private List<String> tables;

    @Option(
            names = "--save",
            paramLabel = "FILE",
            required = true,
            converter = Converters.Destination.class,
            description =
                    "A new file or a pipe; - is standard output. For several tables, a new directory, which gets a TABLE.jsonl for each.")
    private Path target;

    @Option(names = "--force", description = "Do not wait for undelivered messages, whose effects the rows then lack.")
    private boolean force;

    private final Map<String, Long> counts = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException {
        if (tables.size() == 1) {
            DataFiles.checkExport(output(), target);
        } else {
            DataFiles.checkExportDirectory(target);
        }
        try {
            return withAdmin(this::export).status();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private ExitCode export(ClusterAdmin admin) {
        try (TableSnapshot snapshot = TableSnapshot.take(NodeModules.calls(admin), name, force)) {
            Rows rows = snapshot.rows();
            tables.forEach(rows::requireTable);
            if (tables.size() == 1) {
                save(rows, tables.getFirst(), target);
            } else {
                DataFiles.exportDirectory(target, directory -> {
                    for (String table : new LinkedHashSet<>(tables)) {
                        save(rows, table, directory.resolve(table + ".jsonl"));
                    }
                });
            }
            print(snapshot);
            return ExitCode.OK;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (AdminException e) {
            throw e.kind() == AdminError.INVALID ? new CommandFailure(ExitCode.USAGE, e.getMessage(), e) : e;
        }
    }

    private void save(Rows rows, String table, Path file) throws IOException {
        LongConsumer progress =
                ByteProgress.counting(output(), count -> Amount.of(count, "row", "rows") + " of " + table + " saved");
        counts.put(table, DataFiles.export(output(), file, out -> rows.export(table, out, progress)));
    }

    private void print(TableSnapshot snapshot) {
        long total = counts.values().stream().mapToLong(Long::longValue).sum();
        Map<String, Object> result = new LinkedHashMap<>(Map.of("rows", total));
        result.put("tables", counts);
        snapshot.messagesUnderWay().ifPresent(count -> result.put("messagesUnderWay", count));
        DataFiles.printSaved(
                output(), target, output().withWarnings(result, snapshot.warnings()), Amount.of(total, "row", "rows"));
    }
}
