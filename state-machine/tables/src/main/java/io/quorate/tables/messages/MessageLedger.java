package io.quorate.tables.messages;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.wire.Counts.Channel;
import io.quorate.tables.wire.Counts.JournalHead;
import io.quorate.tables.wire.Counts.Load;
import io.quorate.tables.wire.Counts.Loss;
import io.quorate.tables.wire.Counts.OriginMarks;
import io.quorate.tables.wire.Counts.Position;
import io.quorate.tables.wire.Messages;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.BiFunction;

/**
 * What one shard has counted of its messages, as a sender and as a receiver. It grows with the route's shards, splits and timelines, and not
 * with the messages or the elections.
 *
 * @param inUse true if the shard has ever sent or received a message
 * @param counted false if it has, but only below feature level 13
 * @param log the id of the shard's log, once a courier has stored it
 * @param sent the last message of each origin
 * @param refused the refused messages that the shard keeps, by request
 */
public record MessageLedger(
        boolean inUse,
        boolean counted,
        Optional<UUID> log,
        List<Sent> sent,
        List<Channel> channels,
        List<OriginMarks> marks,
        List<Load> refused,
        List<Loss> losses,
        List<JournalHead> journals) {
    private static final TupleCodec<MessageLedger> CODEC = Codecs.NEWEST.of(MessageLedger.class);

    /** The last message of an origin. */
    public record Sent(UUID origin, Position last) {}

    public static MessageLedger of(StateView view) {
        Optional<QueueHead> head = QueueHead.of(view);
        Optional<Bytes> log = view.get(LedgerKeys.LOG);
        List<Sent> sent =
                rows(view, LedgerKeys.ORIGINS, (key, row) -> new Sent(key.uuid(), Position.CODEC.decode(row)));
        head.ifPresent(queue -> queue.last().ifPresent(last -> sent.add(new Sent(queue.origin(), last))));
        List<OriginMarks> marks = rows(
                view,
                LedgerKeys.MARKS,
                (key, row) ->
                        new OriginMarks(key.uuid(), Marks.Row.CODEC.decode(row).marks()));
        boolean inUse = head.isPresent() || !marks.isEmpty();
        return new MessageLedger(
                inUse,
                log.isPresent() || !inUse,
                log.filter(row -> !row.isEmpty()).map(row -> new TupleReader(row).uuid()),
                sent,
                channels(view),
                marks,
                rows(view, LedgerKeys.REFUSED, (key, row) -> Load.CODEC.decode(row)),
                rows(view, LedgerKeys.LOSSES, (key, row) -> Loss.CODEC.decode(row)),
                rows(view, LedgerKeys.JOURNALS, (key, row) -> JournalHead.CODEC.decode(row)));
    }

    /** Returns {@link Position#NONE} for an origin that the shard does not know. */
    public Position lastSent(UUID origin) {
        return new SentPositions(sent).last(origin);
    }

    public static List<Channel> channels(StateView view) {
        return rows(view, LedgerKeys.CHANNELS, (key, row) -> Channel.CODEC.decode(row));
    }

    private static <T> List<T> rows(StateView view, Bytes prefix, BiFunction<TupleReader, Bytes, T> decode) {
        List<T> all = new ArrayList<>();
        view.scanPrefix(
                prefix,
                (key, row) -> all.add(decode.apply(
                        new TupleReader(key.slice(prefix.length(), key.length() - prefix.length())), row)));
        return all;
    }

    /** Returns true for the key of an application's row that {@link #ofRows} needs. */
    public static boolean covers(Bytes storeKey) {
        return storeKey.startsWith(LedgerKeys.COUNTS)
                || storeKey.startsWith(LedgerKeys.MARKS)
                || storeKey.equals(LedgerKeys.QUEUE_HEAD);
    }

    public static MessageLedger ofRows(SortedMap<Bytes, Bytes> rows) {
        return of(new StateView() {
            @Override
            public Optional<Bytes> get(Bytes key) {
                return Optional.ofNullable(rows.get(key));
            }

            @Override
            public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
                for (Map.Entry<Bytes, Bytes> row : to.map(end -> rows.subMap(from, end))
                        .orElseGet(() -> rows.tailMap(from))
                        .entrySet()) {
                    if (!visitor.visit(row.getKey(), row.getValue())) {
                        return;
                    }
                }
            }
        });
    }

    /** Returns the query whose answer {@link #decode} reads. */
    public static Bytes query() {
        return new Messages.ReadLedger().encode();
    }

    public static MessageLedger decode(Bytes answer) {
        return CODEC.decode(answer);
    }

    public Bytes encode() {
        return CODEC.encode(this);
    }

    /**
     * Returns the channels whose messages the receiver with some keys must have marks for: its own, and those from before its splits.
     *
     * @param receiver its log, or empty for any
     */
    public static List<Channel> channelsTo(List<Channel> channels, Optional<UUID> receiver, Bytes keys) {
        return channels.stream()
                .filter(channel -> receiver.isEmpty()
                        || receiver.get().equals(channel.receiver().log()))
                .filter(channel -> MessageSender.overlap(channel.keys(), keys))
                .toList();
    }
}
