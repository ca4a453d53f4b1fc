package io.quorate.cli.command.data;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.ByteProgress;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.DataFiles;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.cli.command.support.ShardKinds;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.calls.MessageAdmin;
import io.quorate.tables.rows.OutboxSummary;
import io.quorate.tables.rows.Rows;
import io.quorate.tables.rows.TableShards;
import io.quorate.tables.rows.TableSummary;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.util.RawValue;

/** Reads, exports and imports the rows of a table application. */
@Command(
        name = "tables",
        description = {
            "Reads, corrects, exports and imports an application's tables, and calls its requests, as JSON.",
            "",
            "The application must be a TableApplication. Only the nodes need its jar."
        },
        footer = {"  quorate tables list shop", "  quorate tables scan shop orders ann"},
        subcommands = {
            TablesCommand.ListTables.class,
            TablesCommand.Get.class,
            TablesScanCommand.class,
            TablesEditCommand.Put.class,
            TablesEditCommand.Delete.class,
            TablesExportCommand.class,
            TablesCommand.Import.class,
            TablesCallCommand.class,
            TablesOutboxCommand.class,
            TablesRefusedCommand.class,
            TablesLostCommand.class,
            TablesRequestsCommand.class
        })
public final class TablesCommand extends CommandGroup {
    /** Finds a route or a shard. */
    abstract static class OnService extends OnCluster implements Callable<Integer> {
        @Parameters(
                index = "0",
                paramLabel = "SHARD",
                description = "Name of a route or, if there is no such route, of a shard.")
        private ShardId name;

        final ShardId name() {
            return name;
        }

        /** @param shard the named one, or the first of the route */
        abstract ExitCode run(QuorateClient client, Optional<Router> route, ShardId shard) throws IOException;

        @Override
        public Integer call() throws IOException {
            try (QuorateClient client = cluster().clientOf(cluster().servers())) {
                Optional<Router> route = route(client);
                ShardId shard = route.map(router -> router.shards().get(0)).orElse(name);
                return checkAndRun(client, route, shard).status();
            }
        }

        ExitCode checkAndRun(QuorateClient client, Optional<Router> route, ShardId shard) throws IOException {
            check(shard);
            return run(client, route, shard);
        }

        /** Refuses an unknown shard, and one of a built-in application. */
        final void check(ShardId shard) {
            ShardKinds.requireCustom(cluster().find(output()::progress, shard));
        }

        private Optional<Router> route(QuorateClient client) {
            try {
                return Optional.of(Router.open(client, name.value()));
            } catch (ReadUnavailableException e) {
                if (e.reason() != RejectReason.UNKNOWN_SHARD) {
                    throw e;
                }
                return Optional.empty();
            }
        }
    }

    /** Opens the tables of a route or a shard. */
    abstract static class OnTables extends OnService {
        abstract ExitCode run(Rows rows) throws IOException;

        @Override
        ExitCode run(QuorateClient client, Optional<Router> route, ShardId shard) throws IOException {
            return run(Rows.open(route.map(TableShards::of).orElseGet(() -> TableShards.of(client.shard(shard)))));
        }

        LongConsumer progress(String verb) {
            return ByteProgress.counting(output(), count -> Amount.of(count, "row", "rows") + " " + verb);
        }
    }

    /** Works on one table. */
    abstract static class OnOneTable extends OnTables {
        @Parameters(index = "1", paramLabel = "TABLE", description = "Name of the table.")
        private String table;

        String table() {
            return table;
        }
    }

    /** Prints the catalog. */
    @Command(
            name = "list",
            description = "Lists the tables with their keys, fields and indexes, and the pending events and messages.",
            footer = "  quorate tables list shop")
    static final class ListTables extends OnTables {
        /** The result, as JSON. */
        record Tables(
                int version,
                boolean imports,
                List<TableSummary> tables,
                List<OutboxSummary> outboxes,
                Optional<MessageAdmin.Summary> messages) {}

        @Override
        ExitCode run(Rows rows) {
            Tables all = new Tables(
                    rows.catalog().version(),
                    rows.catalog().imports(),
                    rows.tables(),
                    rows.outboxes(Instant.now()),
                    new MessageAdmin(rows.shards(), rows.catalog()).summary(Instant.now()));
            List<String> lines = new ArrayList<>();
            lines.add("version " + all.version() + (all.imports() ? ", accepts imports" : ", accepts no imports"));
            for (TableSummary table : all.tables()) {
                lines.add("table " + table.name() + ", key " + table.key());
                table.fields().forEach(field -> lines.add("  " + field.name() + ": " + field.type()));
                for (TableSummary.Index index : table.indexes()) {
                    lines.add((index.unique() ? "  unique index " : "  index ") + index.name() + " " + index.fields()
                            + ": " + index.state()
                            + (index.duplicates().isEmpty() ? "" : ", with the duplicates " + index.duplicates()));
                }
            }
            for (OutboxSummary outbox : all.outboxes()) {
                lines.add("outbox " + outbox.name() + ": " + (outbox.more() ? "at least " : "")
                        + Amount.of(outbox.pending(), "pending event", "pending events")
                        + outbox.oldestAgeSeconds()
                                .map(age -> ", the oldest for at least " + age + " s")
                                .orElse("")
                        + (outbox.setAside() > 0 ? "; " + outbox.setAside() + " set aside" : "")
                        + (outbox.fullPercent() > 0 ? "; " + outbox.fullPercent() + "% full" : ""));
            }
            all.messages()
                    .ifPresent(it -> lines.add("messages: " + it.pending() + " pending"
                            + (it.pending() > 0 ? ", the oldest for " + it.oldestAgeSeconds() + " s" : "") + "; "
                            + it.refused() + " refused"));
            printResult(all, String.join(System.lineSeparator(), lines));
            return ExitCode.OK;
        }
    }

    /** Prints one row. */
    @Command(
            name = "get",
            description = "Prints the row of one key.",
            footer = "  quorate tables get shop orders ann 7")
    static final class Get extends OnOneTable {
        @Parameters(
                index = "2..*",
                arity = "1..*",
                paramLabel = "VALUE",
                description = "One for each field of the key.")
        private List<String> key;

        @Override
        ExitCode run(Rows rows) {
            String row = rows.get(table(), key)
                    .orElseThrow(() -> new CommandFailure(
                            ExitCode.NOT_FOUND, "table " + table() + " has no row with the key " + key));
            output().print(Map.of("row", new RawValue(row)), row);
            return ExitCode.OK;
        }
    }

    /** Inserts the rows of a file. */
    @Command(
            name = "import",
            description = {
                "Inserts rows from JSON Lines, if the application's schema allows imports.",
                "",
                "A row whose key exists is left alone, so repeat the command after a failure. No handler runs, and no event or"
                        + " timer is created."
            },
            footer = "  quorate tables import shop orders --input orders.jsonl")
    static final class Import extends OnOneTable {
        @Spec
        private CommandSpec spec;

        @Option(
                names = "--input",
                paramLabel = "FILE",
                required = true,
                converter = Converters.Input.class,
                description = "One JSON object on each line; - is standard input.")
        private Path file;

        @Override
        public Integer call() throws IOException {
            DataFiles.checkInput(spec, "--input", file);
            return super.call();
        }

        @Override
        ExitCode run(Rows rows) throws IOException {
            try (InputStream in = DataFiles.open(file)) {
                Rows.Imported done = rows.importLines(table(), in, progress("imported"));
                output().print(
                                done,
                                "inserted " + Amount.of(done.inserted(), "row", "rows") + "; " + done.present()
                                        + " already present");
                return ExitCode.OK;
            }
        }
    }
}
