package io.quorate.tables.calls;

import io.quorate.statemachine.route.MessageSender;
import io.quorate.statemachine.route.MessageSender.UndeliveredQueue.Pending;
import io.quorate.tables.messages.MessageLedger;
import io.quorate.tables.messages.StandInKeys;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Reads one shard's queue of messages through its queries. */
public record PendingMessages(UnaryOperator<Bytes> query) implements MessageSender.UndeliveredQueue {
    @Override
    public boolean isExportQuery(Bytes asked) {
        return TableExports.isExportQuery(asked);
    }

    @Override
    public Bytes holdCommand(UUID id, long millis) {
        return (millis == 0 ? new Messages.Release(id) : new Messages.Hold(id, millis)).encode();
    }

    @Override
    public boolean isInUse() {
        return Messages.Count.ANSWER
                .decode(query.apply(new Messages.Count().encode()))
                .inUse();
    }

    @Override
    public boolean hasSentOnlyToItself() {
        Messages.Collected head =
                Messages.Collected.CODEC.decode(query.apply(new Messages.Collect(List.of()).encode()));
        return head.hasSent() && !head.routed();
    }

    @Override
    public Optional<Bytes> erasureOfRoutingKeys() {
        return new StandInKeys(MessageLedger.decode(query.apply(MessageLedger.query()))).areNeeded()
                ? Optional.of(new Messages.EraseRoutingKeys().encode())
                : Optional.empty();
    }

    @Override
    public Iterator<Pending> pending() {
        Catalog catalog = Reserved.Description.CODEC
                .decode(query.apply(new Reserved.Describe().encode()))
                .catalog();
        return Stream.iterate(
                        Optional.of(page(Optional.empty())),
                        Optional::isPresent,
                        page -> page.flatMap(RawPage::next).map(after -> page(Optional.of(after))))
                .flatMap(page -> page.orElseThrow().rows().stream())
                .map(row -> new Pending(
                        row.key(), RoutingKeys.ofRequest(row.row()), () -> LoggedCommands.command(catalog, row.row())))
                .iterator();
    }

    private RawPage page(Optional<Bytes> after) {
        return RawPage.CODEC.decode(query.apply(new Messages.ReadPending(after).encode()));
    }
}
