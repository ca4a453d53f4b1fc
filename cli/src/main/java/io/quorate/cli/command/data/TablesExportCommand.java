package io.quorate.cli.command.data;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.DataFiles;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.admin.UndeliveredMessages;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.rows.Rows;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Saves a table. */
@Command(
        name = "export",
        description = {
            "Saves all rows of a table to a new file of JSON Lines.",
            "",
            "The file is no snapshot: writes that are made meanwhile may or may not be in it. It first waits for the messages that were sent so far."
        },
        footer = "  quorate tables export shop orders --save orders.jsonl")
final class TablesExportCommand extends TablesCommand.OnOneTable {
    @Option(
            names = "--save",
            paramLabel = "FILE",
            required = true,
            converter = Converters.Destination.class,
            description = "A new file or a pipe; - is standard output.")
    private Path file;

    @Option(names = "--force", description = "Do not wait for undelivered messages, whose effects the rows then lack.")
    private boolean force;

    private List<String> warnings = List.of();

    @Override
    ExitCode run(QuorateClient client, Optional<Router> route, ShardId shard) throws IOException {
        DataFiles.checkExport(output(), file);
        List<ShardId> shards = route.map(Router::shards).orElse(List.of(shard));
        warnings = withAdmin(admin -> new UndeliveredMessages(NodeModules.calls(admin), shards).beforeExport(force));
        return super.run(client, route, shard);
    }

    @Override
    ExitCode run(Rows rows) throws IOException {
        long count = DataFiles.export(output(), file, out -> rows.export(table(), out, progress("saved")));
        DataFiles.printSaved(
                output(),
                file,
                output().withWarnings(Map.of("rows", count), warnings),
                Amount.of(count, "row", "rows"));
        return ExitCode.OK;
    }
}
