package io.quorate.cli.command.data;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Listing;
import io.quorate.cli.command.support.Outcomes;
import io.quorate.cli.text.TerminalText;
import io.quorate.tables.calls.MessageAdmin;
import io.quorate.tables.rows.Rows;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.util.RawValue;

/** Lists and settles the messages that their handlers have refused. */
@Command(
        name = "refused",
        description = "Lists the messages that their handlers have refused, sends them again, or discards them.",
        footer = {"  quorate tables refused bank", "  quorate tables refused bank ann/17 --resend"})
final class TablesRefusedCommand extends TablesCommand.OnTables {
    private static final int MAX_LISTED = 1000;

    @Parameters(index = "1..*", paramLabel = "ID", description = "Only these messages. Default: all")
    private List<String> ids = List.of();

    @Option(names = "--resend", description = "Send them again, after the messages that are pending.")
    private boolean resend;

    @Option(names = "--discard", description = "Delete them permanently.")
    private boolean discard;

    @Option(names = "--yes", description = "Do not ask before --discard.")
    private boolean yes;

    @Override
    ExitCode run(Rows rows) {
        if (resend && discard) {
            throw new CommandFailure(ExitCode.USAGE, "give either --resend or --discard");
        }
        MessageAdmin messages = new MessageAdmin(rows.shards(), rows.catalog());
        Set<String> wanted = Set.copyOf(ids);
        Set<String> unknown = new LinkedHashSet<>(ids);
        List<MessageAdmin.Refused> listed = new ArrayList<>();
        List<Bytes> chosen = new ArrayList<>();
        messages.scanRefused(message -> {
            List<String> spellings = List.of(message.id(), field(message.id()));
            if (wanted.isEmpty() || spellings.stream().anyMatch(wanted::contains)) {
                spellings.forEach(unknown::remove);
                chosen.add(message.row());
                if (!resend && !discard && listed.size() < MAX_LISTED) {
                    listed.add(message);
                }
            }
            return true;
        });
        if (!unknown.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "no refused message has the id " + unknown.iterator().next());
        }
        return resend || discard ? settle(messages, chosen) : print(listed, chosen.size());
    }

    private ExitCode print(List<MessageAdmin.Refused> listed, int count) {
        Listing listing = output().listing("messages");
        listing.add(
                listed,
                TablesRefusedCommand::json,
                it -> String.join(
                        "\t",
                        field(it.id()),
                        it.time().toString(),
                        TerminalText.lines(it.request()),
                        field(it.reason())));
        listing.end(Map.of("count", count), Amount.of(count, "refused message", "refused messages"));
        return ExitCode.OK;
    }

    private static String field(String text) {
        return TerminalText.field(Bytes.utf8(text));
    }

    private static Map<String, Object> json(MessageAdmin.Refused message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", message.id());
        fields.put("time", message.time().toString());
        fields.put("request", new RawValue(message.request()));
        fields.put("reason", message.reason());
        fields.put("code", message.code().orElse(null));
        return fields;
    }

    private ExitCode settle(MessageAdmin messages, List<Bytes> chosen) {
        if (discard && !chosen.isEmpty()) {
            Confirmation.of(output())
                    .require(yes, Amount.of(chosen.size(), "refused message", "refused messages") + " will be deleted");
        }
        Set<String> missing = new TreeSet<>();
        long count = messages.settle(chosen, resend, outcome -> {
            AppendOutcome.Committed done = Outcomes.committed(outcome);
            missing.addAll(done.missing());
            return done;
        });
        output().print(
                        Map.of("count", count, "missing", missing),
                        Amount.of(count, "message", "messages")
                                + (resend ? " sent again" : " discarded")
                                + (missing.isEmpty() ? "" : ", but not yet on " + missing));
        return missing.isEmpty() ? ExitCode.OK : ExitCode.PARTLY;
    }
}
