package io.quorate.cli.command.data;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.text.TerminalText;
import io.quorate.tables.calls.MessageAdmin;
import io.quorate.tables.rows.Rows;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.util.RawValue;

/** Lists and settles the messages that their handlers have refused. */
@Command(
        name = "refused",
        description = "Lists the messages that their handlers have refused, sends them again, or discards them.",
        footer = {"  quorate tables refused bank", "  quorate tables refused bank ann/17 --resend"})
final class TablesRefusedCommand extends TablesSettleCommand<MessageAdmin.Refused> {
    @Parameters(index = "1..*", paramLabel = "ID", description = "Only these messages. Default: all")
    private List<String> ids = List.of();

    TablesRefusedCommand() {
        super("refused", "message");
    }

    @Override
    ExitCode run(Rows rows) {
        return listOrSettle(new MessageAdmin(rows.shards(), rows.catalog()).refused(), ids);
    }

    @Override
    List<String> columns(MessageAdmin.Refused message) {
        return List.of(message.time().toString(), TerminalText.lines(message.request()), field(message.reason()));
    }

    @Override
    Map<String, Object> json(MessageAdmin.Refused message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", message.id());
        fields.put("time", message.time().toString());
        fields.put("request", new RawValue(message.request()));
        fields.put("reason", message.reason());
        fields.put("code", message.code().orElse(null));
        return fields;
    }
}
