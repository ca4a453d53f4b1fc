package io.quorate.tables.messages;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Counts.Channel;
import io.quorate.tables.wire.Counts.OriginMarks;
import io.quorate.tables.wire.Counts.Position;
import io.quorate.tables.wire.Counts.Tally;
import io.quorate.tables.wire.Messages.Applied;
import io.quorate.tables.wire.Messages.Id;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.tables.wire.Messages.ReadApplied;
import io.quorate.tables.wire.Messages.Relabel;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Separates two histories that have used one origin from below feature level 14. A recovery keeps a survivor's uncommitted entries, although
 * the lost majority may have committed others in their place and delivered their messages. The receiver's marks then cover messages that it
 * has never had. The {@link Origins} of level 14 prevent this.
 */
public final class ForkedMessages {
    private ForkedMessages() {}

    /** Returns the last message of an origin's series that some channels have delivered. */
    public static Position lastConfirmed(List<Channel> channels, UUID origin) {
        return channels.stream()
                .flatMap(channel -> channel.delivered().stream())
                .filter(tally -> Origins.inOneSeries(tally.origin(), origin))
                .map(Tally::last)
                .reduce(Position.NONE, Position::max);
    }

    static Applied read(ReadApplied query, StateView view) {
        long forgottenMillis = MessageJournal.APPLIED.head(view).forgottenMillis();
        MessageJournal.Step step = forgottenMillis >= query.upTo().sentMillis()
                ? new MessageJournal.Step(List.of(), Optional.empty())
                : MessageJournal.APPLIED.read(view, query.fromRow());
        Predicate<Message> wanted = within(query.origin(), query.keys(), query.after(), query.upTo());
        return new Applied(
                step.rows().stream()
                        .flatMap(stored -> stored.row().messages().stream())
                        .filter(wanted)
                        .map(Position::of)
                        .toList(),
                step.next(),
                new OriginMarks(query.origin(), MessageMarks.stored(view, query.origin())),
                forgottenMillis);
    }

    private static Predicate<Message> within(UUID origin, Bytes keys, Position after, Position upTo) {
        Predicate<Bytes> owned = MessageSender.decodeKeys(keys);
        return message -> message.origin().equals(origin)
                && Position.of(message).isAfter(after)
                && !Position.of(message).isAfter(upTo)
                && owned.test(RoutingKeys.ofRequest(message.request()));
    }

    /** Returns the last of the receiver's messages that this shard has sent too. */
    static Position relabel(Relabel command, LogEntry entry, StateTransaction transaction) {
        Applied applied = command.applied();
        UUID origin = applied.marks().origin();
        MessageLedger own = MessageLedger.of(transaction);
        List<Channel> channels = MessageLedger.channelsTo(own.channels(), Optional.of(command.log()), command.keys());
        Position confirmed = lastConfirmed(channels, origin);
        Id uncounted = MessageQueue.lastUncounted(transaction);
        Set<Position> had = new HashSet<>(applied.positions());
        Set<Position> pending = new HashSet<>();
        List<Message> covered = new ArrayList<>();
        List<Message> later = new ArrayList<>();
        Marks marks = Marks.of(List.of(applied.marks()));
        Predicate<Message> inRange = within(origin, command.keys(), command.after(), command.upTo());
        // The ids of the other history say nothing about the order of this queue.
        Position start = MessageQueue.has(transaction, command.after()) ? command.after() : confirmed;
        MessageQueue.scan(transaction, start.id(), message -> {
            Position position = Position.of(message);
            if (inRange.test(message)) {
                pending.add(position);
                if (!had.contains(position) && position.isAfter(confirmed)) {
                    if (!marks.reach(origin, position, RoutingKeys.ofRequest(message.request()))) {
                        later.add(message);
                    } else if (message.sentMillis() > applied.forgottenMillis()) {
                        covered.add(message);
                    }
                }
            }
            return message.sentMillis() <= command.upTo().sentMillis();
        });
        Position common = applied.positions().stream()
                .filter(position -> pending.contains(position)
                        || !position.isAfter(confirmed)
                        || !position.id().isAfter(uncounted))
                .reduce(Position.NONE, Position::max);
        UUID branch = branchOf(origin, own.lastSent(origin));
        covered.forEach(message -> MessageQueue.relabel(transaction, message, branch));
        // Under the old origin, the later messages would hide the undone ones from a receiver that goes back.
        if (had.stream().anyMatch(position -> position.isAfter(common)) && hasEnded(origin, entry, transaction)) {
            later.forEach(message -> MessageQueue.relabel(transaction, message, branch));
        }
        return common;
    }

    /** The messages of the present origin may be under way, and must keep their origin unless the receiver drops them. */
    private static boolean hasEnded(UUID origin, LogEntry entry, StateTransaction transaction) {
        return QueueHead.of(transaction)
                .filter(head -> head.origin().equals(origin) && head.timeline() == transaction.timelineOf(entry))
                .isEmpty();
    }

    /** Returns the origins that a sender would give to forked messages, each with its parent. */
    public static Map<UUID, MessageLedger.Sent> branches(MessageLedger sender) {
        return sender.sent().stream()
                .filter(sent -> !Origins.isByEpoch(sent.origin()))
                .collect(Collectors.toMap(sent -> branchOf(sent.origin(), sent.last()), sent -> sent, (one, _) -> one));
    }

    /** The halves of a split derive the same origin, so the receiver takes each message from only one of them. */
    private static UUID branchOf(UUID origin, Position lastSent) {
        return MessageQueue.idOf(new TupleWriter().uuid(origin).raw(Position.CODEC.encode(lastSent)));
    }
}
