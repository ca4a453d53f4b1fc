package io.quorate.cli.command.data;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Outcomes;
import io.quorate.cli.text.TerminalText;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.TypedShard;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.calls.OutboxAdmin;
import io.quorate.tables.rows.Rows;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.util.RawValue;

/** Lists and settles the set-aside events of an outbox, or resets the capture of a table. */
@Command(
        name = "outbox",
        description = "Lists the events that an outbox has set aside, sends them again, or discards them.",
        footer = {"  quorate tables outbox shop payments", "  quorate tables outbox shop payments --resend"})
final class TablesOutboxCommand extends TablesSettleCommand<OutboxAdmin.SetAside> {
    @Parameters(index = "1", paramLabel = "OUTBOX", description = "Name of the outbox.")
    private String outbox;

    @Parameters(index = "2..*", paramLabel = "ID", description = "Only these events. Default: all")
    private List<String> ids = List.of();

    @Option(
            names = "--reset",
            description = "For a captured table: delete all its events, and have the consumer copy the table again.")
    private boolean reset;

    TablesOutboxCommand() {
        super("set-aside", "event");
    }

    @Override
    ExitCode run(Rows rows) {
        return listOrSettle(new OutboxAdmin(rows.shards(), rows.catalog(), outbox).setAside(), ids);
    }

    @Override
    ExitCode run(QuorateClient client, Optional<Router> route, ShardId shard) throws IOException {
        if (!reset) {
            return super.run(client, route, shard);
        } else if (settles() || !ids.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "--reset takes no ID, and neither --resend nor --discard");
        }
        confirm("all events of outbox " + outbox
                + " will be deleted, and its consumer will clear its copy of the table");
        try {
            route.ifPresentOrElse(
                    all -> OutboxAdmin.reset(all, outbox), () -> OutboxAdmin.reset(client.shard(shard), outbox));
        } catch (TypedShard.NoResultException e) {
            throw new CommandFailure(
                    ExitCode.PARTLY,
                    "the reset has not yet reached "
                            + Outcomes.committed(e.outcome()).missing());
        }
        output().print(
                        Map.of("outbox", outbox),
                        "outbox " + outbox + " is reset; its consumer will copy the table again");
        return ExitCode.OK;
    }

    @Override
    List<String> columns(OutboxAdmin.SetAside event) {
        return List.of(
                event.time().toString(),
                Integer.toString(event.attempts()),
                TerminalText.lines(event.value()),
                field(event.reason()));
    }

    @Override
    Map<String, Object> json(OutboxAdmin.SetAside event) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", event.id());
        fields.put("time", event.time().toString());
        fields.put("attempts", event.attempts());
        fields.put("value", new RawValue(event.value()));
        fields.put("reason", event.reason());
        return fields;
    }
}
