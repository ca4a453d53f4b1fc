package io.quorate.tables.messages;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.Counts.Loss;
import io.quorate.tables.wire.Counts.LossKind;
import io.quorate.tables.wire.Counts.Position;
import io.quorate.tables.wire.Counts.Range;
import io.quorate.tables.wire.Counts.Search;
import io.quorate.tables.wire.Counts.Tally;
import io.quorate.tables.wire.Messages.AdvanceLoss;
import io.quorate.tables.wire.Messages.Disown;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.tables.wire.Messages.ReadLost;
import io.quorate.tables.wire.Messages.Rewind;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Stores the messages that no delivery can mend, until an operator discards them. */
final class MessageLosses {
    private static final int PAGE_ROWS = 256;

    private MessageLosses() {}

    private static Bytes messagesOf(UUID loss) {
        return LedgerKeys.of(StoreKeys.start(StoreKeys.LOST), loss);
    }

    private static Optional<Loss> store(StateTransaction transaction, Loss loss) {
        transaction.put(LedgerKeys.of(LedgerKeys.LOSSES, loss.id()), Loss.CODEC.encode(loss));
        return Optional.of(loss);
    }

    private static UUID newId(UUID origin, Position last, LogEntry entry, StateTransaction transaction) {
        return MessageQueue.idOf(new TupleWriter()
                .uuid(origin)
                .raw(Position.CODEC.encode(last))
                .integer(transaction.revisionOf(entry))
                .integer(transaction.timelineOf(entry)));
    }

    /** Records that a receiver has only some, or none, of the messages that the sender has forgotten. */
    static void missing(
            Rewind found, Tally forgotten, Optional<Tally> had, LogEntry entry, StateTransaction transaction) {
        store(
                transaction,
                new Loss(
                        newId(forgotten.origin(), forgotten.last(), entry, transaction),
                        LossKind.MISSING,
                        found.sender(),
                        found.receiver().shard(),
                        Math.max(1, forgotten.count() - had.map(Tally::count).orElse(0L)),
                        0,
                        transaction.wallClockMillis(entry),
                        had.map(tally -> tally.last().sentMillis()).orElse(0L),
                        forgotten.last().sentMillis(),
                        Optional.empty(),
                        false));
    }

    /** Records undone messages. Later steps list them. */
    static void undone(Disown found, LogEntry entry, StateTransaction transaction) {
        Optional<Loss> open = unlistedOfSeries(found, transaction);
        if (open.isPresent()) {
            store(transaction, joined(open.get(), found));
            return;
        }
        long forgottenMillis = MessageJournal.APPLIED.head(transaction).forgottenMillis();
        boolean allKept =
                forgottenMillis == 0 || forgottenMillis < found.after().sentMillis();
        store(
                transaction,
                new Loss(
                        newId(found.origin(), found.upTo(), entry, transaction),
                        LossKind.UNDONE,
                        found.sender(),
                        found.receiver(),
                        allKept ? 0 : found.count(),
                        0,
                        transaction.wallClockMillis(entry),
                        found.after().sentMillis(),
                        found.upTo().sentMillis(),
                        Optional.of(new Search(found.origin(), found.after(), found.upTo(), 0, List.of())),
                        false));
    }

    /** A sender that goes back over several epochs causes one loss, and not one for each origin. */
    private static Optional<Loss> unlistedOfSeries(Disown found, StateTransaction transaction) {
        if (!MessageQueue.hasEpochOrigins(transaction) || !Origins.isByEpoch(found.origin())) {
            return Optional.empty();
        }
        return MessageLedger.of(transaction).losses().stream()
                .filter(loss -> loss.search()
                        .filter(search -> search.nextRow() == 0 && Origins.inOneSeries(search.origin(), found.origin()))
                        .isPresent())
                .findFirst();
    }

    /** The origins come oldest first. So if the journal has all messages of the loss, which a count of 0 says, it has these too. */
    private static Loss joined(Loss loss, Disown found) {
        return new Loss(
                loss.id(),
                loss.kind(),
                loss.sender(),
                loss.receiver(),
                loss.count() == 0 ? 0 : loss.count() + found.count(),
                0,
                loss.foundMillis(),
                loss.fromMillis(),
                Math.max(loss.toMillis(), found.upTo().sentMillis()),
                loss.search().map(search -> search.plus(new Range(found.origin(), found.after(), found.upTo()))),
                false);
    }

    private static boolean contains(Range range, Message message) {
        return Origins.includes(range.origin(), message.origin())
                && Position.of(message).isAfter(range.after())
                && !Position.of(message).isAfter(range.upTo());
    }

    /** Records at a sender the messages that it has delivered, but has not sent. They join an earlier loss until that is reported. */
    static void unsent(String receiver, List<Message> messages, LogEntry entry, StateTransaction transaction) {
        Message first = messages.get(0);
        Optional<Loss> open = MessageLedger.of(transaction).losses().stream()
                .filter(loss -> !loss.reported()
                        && loss.sender().isEmpty()
                        && loss.receiver().equals(receiver))
                .findFirst();
        UUID id = open.map(Loss::id).orElseGet(() -> newId(first.origin(), Position.of(first), entry, transaction));
        messages.forEach(message -> list(transaction, id, message));
        long count = open.map(Loss::count).orElse(0L) + messages.size();
        store(
                transaction,
                new Loss(
                        id,
                        LossKind.UNDONE,
                        "",
                        receiver,
                        count,
                        count,
                        transaction.wallClockMillis(entry),
                        open.map(Loss::fromMillis).orElse(first.sentMillis()),
                        messages.get(messages.size() - 1).sentMillis(),
                        Optional.empty(),
                        false));
    }

    private static void list(StateTransaction transaction, UUID loss, Message message) {
        transaction.put(
                StoreKeys.join(messagesOf(loss), Position.CODEC.encode(Position.of(message))),
                Message.CODEC.encode(message));
    }

    /** Returns the loss after the step, unless it is gone. */
    static Optional<Loss> advance(AdvanceLoss command, StateTransaction transaction) {
        return transaction
                .get(LedgerKeys.of(LedgerKeys.LOSSES, command.loss()))
                .map(Loss.CODEC::decode)
                .flatMap(loss -> switch (command.step()) {
                    case LIST -> loss.search().isPresent() ? list(loss, transaction) : Optional.of(loss);
                    case REPORT -> store(transaction, loss.with(loss.count(), loss.listed(), loss.search(), true));
                    case DISCARD -> discard(loss, transaction);
                });
    }

    private static Optional<Loss> list(Loss loss, StateTransaction transaction) {
        Search search = loss.search().orElseThrow();
        List<Range> ranges = search.ranges();
        MessageJournal.Step step = MessageJournal.APPLIED.read(transaction, search.nextRow());
        List<Message> found = step.rows().stream()
                .flatMap(stored -> stored.row().messages().stream())
                .filter(message -> ranges.stream().anyMatch(range -> contains(range, message))
                        && transaction.owns(RoutingKeys.ofRequest(message.request())))
                .toList();
        found.forEach(message -> list(transaction, loss.id(), message));
        long listed = loss.listed() + found.size();
        long count = Math.max(loss.count(), listed);
        Optional<Search> rest = step.next().map(search::from);
        // A half finds none if the messages were for the other half's keys.
        return count == 0 && rest.isEmpty()
                ? discard(loss, transaction)
                : store(transaction, loss.with(count, listed, rest, false));
    }

    private static Optional<Loss> discard(Loss loss, StateTransaction transaction) {
        transaction.delete(LedgerKeys.of(LedgerKeys.LOSSES, loss.id()));
        transaction.deletePrefix(messagesOf(loss.id()));
        return Optional.empty();
    }

    static RawPage page(StateView view, ReadLost query) {
        return StoreKeys.page(view, messagesOf(query.loss()), query.after(), PAGE_ROWS, row -> row);
    }
}
