package io.quorate.cli.command.data;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Listing;
import io.quorate.cli.command.support.Outcomes;
import io.quorate.cli.text.TerminalText;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.calls.LostMessages;
import io.quorate.tables.rows.Rows;
import io.quorate.tables.rows.TableShards;
import io.quorate.topology.ShardId;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.util.RawValue;

/** Lists the messages that are undone or missing. */
@Command(
        name = "lost",
        description =
                "Lists the messages that were not applied exactly once because a shard went back, or deletes that list.",
        footer = {"  quorate tables lost bank", "  quorate tables lost bank messages-5f0c91d2a7e3 --discard"})
final class TablesLostCommand extends TablesCommand.OnService {
    @Parameters(index = "1..*", paramLabel = "ID", description = "Only these losses. Default: all")
    private List<String> ids = List.of();

    @Option(names = "--discard", description = "Delete the lists permanently.")
    private boolean discard;

    @Option(names = "--yes", description = "Do not ask before --discard.")
    private boolean yes;

    /** A loss, as JSON. */
    record LossRow(
            String id,
            String kind,
            String sender,
            String receiver,
            long count,
            long listed,
            String at,
            String description) {}

    /** A message, as JSON. */
    record MessageRow(String loss, String command, RawValue fields, String sent) {}

    @Override
    ExitCode run(QuorateClient client, Optional<Router> route, ShardId shard) {
        Rows rows = Rows.open(route.map(TableShards::of).orElseGet(() -> TableShards.of(client.shard(shard))));
        LostMessages lost = new LostMessages(rows.shards(), rows.catalog());
        List<LostMessages.Found> chosen = lost.losses().stream()
                .filter(found -> ids.isEmpty() || ids.contains(found.id()))
                .toList();
        for (String id : ids) {
            if (chosen.stream().noneMatch(found -> found.id().equals(id))) {
                throw new CommandFailure(ExitCode.NOT_FOUND, "no loss of messages has the id " + id);
            }
        }
        String losses = Amount.of(chosen.size(), "loss", "losses");
        if (!discard) {
            return print(lost, chosen, client, losses);
        } else if (!chosen.isEmpty()) {
            Confirmation.of(output()).require(yes, "the messages of " + losses + " will be deleted");
        }
        chosen.forEach(found -> lost.discard(found, client::shard).forEach(Outcomes::committed));
        output().print(Map.of("count", chosen.size()), losses + " discarded");
        return ExitCode.OK;
    }

    private ExitCode print(LostMessages lost, List<LostMessages.Found> chosen, QuorateClient client, String losses) {
        Listing listing = output().listing("messages");
        try {
            for (LostMessages.Found found : chosen) {
                lost.scan(
                        found,
                        client::shard,
                        page -> listing.add(
                                page,
                                it -> new MessageRow(
                                        found.id(),
                                        it.command(),
                                        new RawValue(it.fields()),
                                        it.sent().toString()),
                                it -> String.join(
                                        "\t",
                                        found.id(),
                                        it.sent().toString(),
                                        it.command(),
                                        TerminalText.lines(it.fields()))));
            }
        } catch (RuntimeException e) {
            return listing.fail(e);
        }
        listing.end(
                Map.of("losses", chosen.stream().map(TablesLostCommand::row).toList()),
                chosen.stream()
                        .map(found -> found.id() + ": " + found.summary() + System.lineSeparator())
                        .collect(Collectors.joining("", "", losses)));
        return ExitCode.OK;
    }

    private static LossRow row(LostMessages.Found found) {
        return new LossRow(
                found.id(),
                found.loss().kind().name().toLowerCase(Locale.ROOT),
                found.sender(),
                found.receiver(),
                found.loss().count(),
                found.loss().listed(),
                Instant.ofEpochMilli(found.loss().foundMillis()).toString(),
                found.summary());
    }
}
