package io.quorate.tables.messages;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.wire.Counts.Mark;
import io.quorate.tables.wire.Counts.Peer;
import io.quorate.tables.wire.Counts.Position;
import io.quorate.tables.wire.Counts.Tally;
import io.quorate.tables.wire.Messages.Deliver;
import io.quorate.tables.wire.Messages.Disown;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What a receiver remembers in order to recognize a repeat, while it applies one batch. A mark says that all messages of an origin for some
 * keys were handled, up to an id. So the marks grow with the shards and their splits, and not with the messages, the keys or, thanks to
 * {@link OriginFolding}, the elections. Both halves of a split keep all marks. A mark names its keys, because a changed route may bring older
 * messages for other keys.
 */
final class MessageMarks {
    private final LogEntry entry;
    private final StateTransaction transaction;
    private final Map<UUID, List<Mark>> stored = new HashMap<>();
    private final Marks marks = new Marks(this::of);
    private final List<Message> handled = new ArrayList<>();

    MessageMarks(LogEntry entry, StateTransaction transaction) {
        this.entry = entry;
        this.transaction = transaction;
    }

    private List<Mark> of(UUID origin) {
        return stored.computeIfAbsent(origin, absent -> stored(transaction, origin));
    }

    static List<Mark> stored(StateView view, UUID origin) {
        return view.get(LedgerKeys.of(LedgerKeys.MARKS, origin))
                .map(row -> Marks.Row.CODEC.decode(row).marks())
                .orElse(List.of());
    }

    private void put(UUID origin, List<Mark> now) {
        stored.put(origin, now);
        transaction.put(LedgerKeys.of(LedgerKeys.MARKS, origin), Marks.Row.CODEC.encode(new Marks.Row(now)));
    }

    /** Returns true if the receiver has gone back to before the batch's predecessor. */
    boolean hasGapBefore(Deliver batch) {
        return batch.before().filter(before -> !marks.reach(before)).isPresent();
    }

    boolean isRepeat(Message message, Bytes routingKey) {
        return marks.reach(message.origin(), Position.of(message), routingKey);
    }

    /** Notes a message that was no repeat, and has now been handled. */
    void handled(Message message) {
        handled.add(message);
    }

    /** Stores the marks and, if the sender counts, the handled messages. */
    void store(Deliver batch) {
        if (handled.isEmpty()) {
            return;
        }
        batch.sender().ifPresent(sender -> {
            checkContinues(batch, sender);
            MessageJournal.APPLIED.append(
                    transaction,
                    new MessageJournal.Row(sender, batch.keys(), transaction.wallClockMillis(entry), handled));
        });
        List<UUID> begun = new ArrayList<>();
        for (Tally more : SenderChannels.byOrigin(handled)) {
            if (of(more.origin()).isEmpty() && Origins.isByEpoch(more.origin())) {
                begun.add(more.origin());
            }
            noteUncounted(batch, more);
            Optional<Mark> old = marks.find(more.origin(), batch.keys());
            Optional<Peer> sender = batch.sender().or(() -> old.flatMap(Mark::sender));
            List<Mark> now = new ArrayList<>(of(more.origin()));
            old.ifPresent(now::remove);
            now.add(new Mark(
                    batch.keys(),
                    more.last().id(),
                    more.last().sentMillis(),
                    sender,
                    sender.isPresent() ? old.map(Mark::count).orElse(0L) + more.count() : 0,
                    sender.isPresent() ? more.routingKey() : Bytes.EMPTY,
                    Optional.empty()));
            put(more.origin(), now);
        }
        if (MessageQueue.hasEpochOrigins(transaction)) {
            begun.forEach(origin -> OriginFolding.foldMarks(origin, transaction));
        }
    }

    /** The journal lacks the messages that were not counted, which matters once their origin has counted ones too. */
    private void noteUncounted(Deliver batch, Tally handledNow) {
        boolean counted = batch.sender().isPresent();
        for (Mark mark : of(handledNow.origin())) {
            if (mark.sender().isPresent() != counted) {
                MessageJournal.APPLIED.beginAfter(
                        transaction,
                        counted ? mark.sentMillis() : handledNow.last().sentMillis());
            }
        }
    }

    /**
     * A sender that starts on an old image of its disk keeps its origin, so its new messages would hide the undone ones from a later
     * comparison. They show here, as a mark between the first new message and its predecessor.
     */
    private void checkContinues(Deliver batch, Peer sender) {
        Message first = handled.get(0);
        UUID origin = first.origin();
        // After a rewind, a batch may repeat messages from before its predecessor.
        Optional<Position> before = Stream.concat(
                        batch.before().filter(tally -> tally.origin().equals(origin)).map(Tally::last).stream(),
                        batch.messages().stream()
                                .takeWhile(message -> !message.equals(first))
                                .filter(message -> message.origin().equals(origin))
                                .map(Position::of))
                .reduce(Position::max);
        // A batch without a predecessor is its sender's first. Earlier ones can only be from its sibling.
        boolean isFirst = batch.before().isEmpty()
                && marks.find(origin, batch.keys())
                        .flatMap(Mark::sender)
                        .filter(earlier -> earlier.shard().equals(sender.shard()))
                        .isPresent();
        before.or(() -> isFirst ? Optional.of(Position.NONE) : Optional.empty())
                .ifPresent(last -> marks.find(origin, batch.keys())
                        .filter(mark ->
                                mark.sender().isPresent() && mark.lastValid().isAfter(last))
                        .map(mark -> new Disown(origin, last, mark.lastValid(), sender.shard(), "", mark.count()))
                        .ifPresent(undone -> MessageLosses.undone(undone, entry, transaction)));
    }

    /** Records undone messages, unless the marks have changed since the courier read them. */
    void disown(Disown command) {
        List<Mark> old = of(command.origin());
        Predicate<Mark> ahead =
                mark -> mark.sender().isPresent() && mark.lastValid().isAfter(command.after());
        if (old.stream()
                .filter(ahead)
                .map(Mark::lastValid)
                .reduce(Position::max)
                .equals(Optional.of(command.upTo()))) {
            put(
                    command.origin(),
                    old.stream()
                            .map(mark -> ahead.test(mark) ? mark.namedAfter(command.after()) : mark)
                            .toList());
            if (command.count() > 0) {
                MessageLosses.undone(command, entry, transaction);
            }
        }
    }
}
