package io.quorate.tables.messages;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Counts.Channel;
import io.quorate.tables.wire.Counts.Peer;
import io.quorate.tables.wire.Counts.Position;
import io.quorate.tables.wire.Counts.Tally;
import io.quorate.tables.wire.Messages.Confirmed;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.tables.wire.Messages.Rewind;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A sender's account of what each receiver has confirmed, and the repair of a receiver that has gone back. A channel has one tally for each
 * series of {@link Origins}, because a receiver that has the last message of a series has the earlier ones too.
 */
public final class SenderChannels {
    private static final TupleCodec<Tally> TALLY = Codecs.NEWEST.of(Tally.class);

    /** The messages of one series in the channel with some keys. */
    private record Flow(UUID series, Bytes keys) {
        static Flow of(UUID origin, Bytes keys) {
            return new Flow(Origins.seriesOf(origin), keys);
        }
    }

    private SenderChannels() {}

    private static Bytes key(UUID log, Bytes keys) {
        return new TupleWriter().raw(LedgerKeys.CHANNELS).uuid(log).bytes(keys).toBytes();
    }

    private static Bytes sharedKey(UUID log, Flow flow) {
        return new TupleWriter()
                .raw(LedgerKeys.REWINDS)
                .uuid(log)
                .uuid(flow.series())
                .bytes(flow.keys())
                .toBytes();
    }

    static Channel of(StateView view, Peer receiver, Bytes keys) {
        return view.get(key(receiver.log(), keys))
                .map(Channel.CODEC::decode)
                .orElse(new Channel(receiver, keys, List.of(), List.of()));
    }

    static void store(StateTransaction transaction, Channel channel) {
        transaction.put(key(channel.receiver().log(), channel.keys()), Channel.CODEC.encode(channel));
    }

    /** Returns the last message that has left the queue for a receiver, or for its parent before a split. */
    static Optional<Tally> lastDelivered(StateView view, UUID log, Bytes keys) {
        List<Channel> toLog = new ArrayList<>();
        view.scanPrefix(LedgerKeys.of(LedgerKeys.CHANNELS, log), (_, row) -> toLog.add(Channel.CODEC.decode(row)));
        return toLog.stream()
                .filter(channel -> channel.keys().equals(keys) || MessageSender.overlap(channel.keys(), keys))
                .flatMap(channel -> channel.delivered().stream())
                .max(Comparator.comparing(tally -> tally.last().id()));
    }

    /** Counts and keeps messages that have left the queue. */
    static void confirm(Confirmed batch, List<Message> messages, LogEntry entry, StateTransaction transaction) {
        if (!messages.isEmpty()) {
            Channel old = of(transaction, batch.receiver(), batch.keys());
            store(
                    transaction,
                    new Channel(batch.receiver(), old.keys(), plus(old.delivered(), messages), old.forgotten()));
            MessageJournal.SENT.append(
                    transaction,
                    new MessageJournal.Row(
                            batch.receiver(), batch.keys(), transaction.wallClockMillis(entry), messages));
        }
    }

    /** Counts the messages of a row that has left the journal. */
    static void forget(MessageJournal.Row row, StateTransaction transaction) {
        Channel old = of(transaction, row.peer(), row.keys());
        store(
                transaction,
                new Channel(old.receiver(), old.keys(), old.delivered(), plus(old.forgotten(), row.messages())));
    }

    private static List<Tally> plus(List<Tally> tallies, List<Message> messages) {
        Map<UUID, Tally> sums = new LinkedHashMap<>();
        Stream.concat(tallies.stream(), byOrigin(messages).stream())
                .forEach(tally -> sums.merge(Origins.seriesOf(tally.origin()), tally, SenderChannels::sum));
        return List.copyOf(sums.values());
    }

    static List<Tally> byOrigin(List<Message> messages) {
        Map<UUID, Tally> sums = new LinkedHashMap<>();
        int first = 0;
        for (int i = 0; i < messages.size(); i++) {
            Message last = messages.get(i);
            if (i + 1 == messages.size() || !messages.get(i + 1).origin().equals(last.origin())) {
                sums.merge(last.origin(), tallyOf(last, i + 1 - first), SenderChannels::sum);
                first = i + 1;
            }
        }
        return List.copyOf(sums.values());
    }

    public static Tally tallyOf(Message last, long count) {
        return new Tally(last.origin(), Position.of(last), RoutingKeys.ofRequest(last.request()), count);
    }

    static Tally sum(Tally one, Tally other) {
        Tally later = one.last().isAfter(other.last()) ? one : other;
        return new Tally(later.origin(), later.last(), later.routingKey(), one.count() + other.count());
    }

    /**
     * Takes one step of a {@link Rewind}, and returns the row at which the next begins. The tallies fall only in the last step, so the
     * receiver takes no message before all that it lacks are pending again.
     */
    static Optional<Long> rewind(Rewind command, LogEntry entry, StateTransaction transaction) {
        if (QueueHead.of(transaction).isEmpty()) {
            return Optional.empty();
        }
        Marks marks = Marks.of(command.marks());
        // A half speaks for its sibling too, because both have the marks of their parent.
        List<Channel> channels = MessageLedger.channelsTo(
                MessageLedger.channels(transaction),
                Optional.of(command.receiver().log()),
                command.keys());
        Set<Flow> behind = new LinkedHashSet<>();
        channels.forEach(channel -> channel.delivered().stream()
                .filter(tally -> !marks.reach(tally))
                .forEach(tally -> behind.add(Flow.of(tally.origin(), channel.keys()))));
        Map<Flow, Message> lastShared = new LinkedHashMap<>();
        List<Message> lacking = new ArrayList<>();
        MessageJournal.Step step = MessageJournal.SENT.read(transaction, command.fromRow());
        for (MessageJournal.Stored stored : step.rows()) {
            MessageJournal.Row row = stored.row();
            if (row.peer().log().equals(command.receiver().log())) {
                List<Message> left = new ArrayList<>();
                for (Message message : row.messages()) {
                    Flow flow = Flow.of(message.origin(), row.keys());
                    boolean lacks = behind.contains(flow)
                            && Position.of(message).isAfter(marks.lastCounted(message.origin(), row.keys()));
                    if (!lacks && behind.contains(flow)) {
                        lastShared.merge(flow, message, BinaryOperator.maxBy(Comparator.comparing(Position::of)));
                    }
                    (lacks ? lacking : left).add(message);
                }
                if (left.size() < row.messages().size()) {
                    MessageJournal.SENT.shorten(transaction, stored, left);
                }
            }
        }
        MessageQueue.restore(transaction, lacking, step.next().isEmpty());
        UUID log = command.receiver().log();
        lastShared.forEach((flow, message) -> noteShared(log, flow, message, marks, transaction));
        if (step.next().isEmpty()) {
            channels.forEach(channel -> lower(channel, command, marks, entry, transaction));
            behind.forEach(flow -> transaction.delete(sharedKey(log, flow)));
        }
        return step.next();
    }

    /** The halves of a receiver may rewind their parent's channel at the same time, so a step never lowers what another has found. */
    private static void noteShared(UUID log, Flow flow, Message message, Marks marks, StateTransaction transaction) {
        Bytes key = sharedKey(log, flow);
        boolean known = transaction
                .get(key)
                .map(TALLY::decode)
                .filter(other -> other.last().isAfter(Position.of(message))
                        && !other.last().isAfter(marks.lastCounted(other.origin(), flow.keys())))
                .isPresent();
        if (!known) {
            transaction.put(key, TALLY.encode(tallyOf(message, 0)));
        }
    }

    /** Lowers a channel to what its receiver has, and records what the sender has forgotten beyond that. */
    private static void lower(
            Channel channel, Rewind command, Marks marks, LogEntry entry, StateTransaction transaction) {
        Predicate<Tally> lacks = tally -> !marks.reach(tally);
        SentPositions sent = new SentPositions(MessageLedger.of(transaction).sent());
        // The receiver may have origins of the series that only another history has.
        Predicate<UUID> shared = origin -> !Origins.isByEpoch(origin) || sent.knows(origin);
        Function<Tally, Optional<Tally>> had =
                tally -> Marks.tally(command.marks(), tally.origin(), channel.keys(), shared);
        channel.forgotten().stream()
                .filter(lacks)
                .forEach(tally -> MessageLosses.missing(command, tally, had.apply(tally), entry, transaction));
        UnaryOperator<List<Tally>> lowered = tallies -> tallies.stream()
                .flatMap(tally -> lacks.test(tally)
                        ? had.apply(tally).flatMap(mark -> lastShared(channel, mark, transaction)).stream()
                        : Stream.of(tally))
                .toList();
        store(
                transaction,
                new Channel(
                        channel.receiver(),
                        channel.keys(),
                        lowered.apply(channel.delivered()),
                        lowered.apply(channel.forgotten())));
    }

    /** Returns the last message up to a receiver's mark that this shard has sent. The mark itself may be of another history. */
    private static Optional<Tally> lastShared(Channel channel, Tally mark, StateView view) {
        Optional<Tally> inJournal = view.get(
                        sharedKey(channel.receiver().log(), Flow.of(mark.origin(), channel.keys())))
                .map(TALLY::decode);
        return Stream.concat(inJournal.stream(), channel.forgotten().stream())
                .filter(tally -> Origins.inOneSeries(tally.origin(), mark.origin()))
                .max(Comparator.comparing(Tally::last))
                .map(last -> mark.last().isAfter(last.last())
                                || Origins.isFolded(mark.origin())
                                        && mark.last().equals(last.last())
                        ? new Tally(last.origin(), last.last(), last.routingKey(), mark.count())
                        : mark);
    }
}
