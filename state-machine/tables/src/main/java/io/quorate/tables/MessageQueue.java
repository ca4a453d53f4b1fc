package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Messages.Id;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.tables.wire.Messages.Settle;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The messages that a shard has sent, and that no receiver is known to have handled, in the order of their ids. Both halves of a split keep
 * all of them, and the receivers drop the repeats.
 *
 * <p>Invariant: the ids of one origin rise, and only one history adds to them. So a shard takes a new origin in each timeline: after a split,
 * a promotion, a restore or a recovery.
 */
final class MessageQueue {
    // These limits decide which commands are refused, so they are part of every apply function and must not change.
    /** From this many pending messages or bytes, a receiver that takes none gets no more. From twice as many, no receiver does. */
    static final long MAX_MESSAGES = 100_000;

    static final long MAX_BYTES = 64L << 20;

    private static final Bytes PREFIX = StoreKeys.start(StoreKeys.MESSAGES);
    private static final Optional<Bytes> END = Optional.of(TupleWriter.endOf(PREFIX));
    private static final Bytes HEAD =
            new TupleWriter().integer(0).string("messages").toBytes();
    private static final Bytes STALLED =
            new TupleWriter().integer(0).string("stalled").toBytes();

    /** The origin of new messages with the timeline that it belongs to, the size of the queue, and whether it has ever had several receivers. */
    record Head(UUID origin, long timeline, long messages, long bytes, boolean routed) {
        private static final TupleCodec<Head> CODEC = Codecs.NEWEST.of(Head.class);

        private Head plus(long moreMessages, long moreBytes, boolean nowRouted) {
            return new Head(origin, timeline, messages + moreMessages, bytes + moreBytes, routed || nowRouted);
        }

        private boolean reaches(int factor) {
            return messages >= factor * MAX_MESSAGES || bytes >= factor * MAX_BYTES;
        }
    }

    private record Stalled(List<Bytes> keys) {
        static final TupleCodec<Stalled> CODEC = Codecs.NEWEST.of(Stalled.class);
    }

    private MessageQueue() {}

    /** Returns empty if the shard has never sent a message. */
    static Optional<Head> head(StateView view) {
        return view.get(HEAD).map(Head.CODEC::decode);
    }

    /**
     * Returns whether the queue takes a message for a key.
     *
     * @param forwards true if a message's handler sends it. That one is not held up by the total, or two full shards would wait for each other
     */
    static boolean hasRoom(StateView view, Optional<Head> head, Bytes routingKey, boolean forwards) {
        if (head.isEmpty() || !head.get().reaches(1)) {
            return true;
        }
        return (forwards || !head.get().reaches(2))
                && stalled(view).stream()
                        .noneMatch(keys -> MessageSender.decodeKeys(keys).test(routingKey));
    }

    private static List<Bytes> stalled(StateView view) {
        return view.get(STALLED).map(row -> Stalled.CODEC.decode(row).keys()).orElse(List.of());
    }

    static void add(LogEntry entry, StateTransaction transaction, Optional<Head> stored, Id id, Bytes request) {
        long timeline = transaction.timelineOf(entry);
        Head head = stored.filter(old -> old.timeline() == timeline)
                .orElseGet(() -> new Head(
                        newOrigin(entry, timeline, stored),
                        timeline,
                        stored.map(Head::messages).orElse(0L),
                        stored.map(Head::bytes).orElse(0L),
                        stored.map(Head::routed).orElse(false)));
        Bytes row = new TupleWriter()
                .uuid(head.origin())
                .integer(transaction.wallClockMillis(entry))
                .raw(request)
                .toBytes();
        transaction.put(key(id), row);
        transaction.put(HEAD, Head.CODEC.encode(head.plus(1, row.length(), false)));
    }

    /** No two shards of a route apply the same command, because it names keys that only one of them owns. */
    private static UUID newOrigin(LogEntry entry, long timeline, Optional<Head> before) {
        TupleWriter seed = new TupleWriter()
                .integer(timeline)
                .integer(entry.lsn().value())
                .integer(entry.timestampMillis())
                .bytes(entry.payload());
        before.ifPresent(head -> seed.uuid(head.origin()));
        Bytes digest = StoredCatalog.fingerprint(seed.toBytes());
        return new UUID(digest.longAt(0), digest.longAt(Long.BYTES));
    }

    private static Bytes key(Id id) {
        return new TupleWriter()
                .raw(PREFIX)
                .integer(id.revision())
                .integer(id.position())
                .toBytes();
    }

    static void settle(Settle settle, StateTransaction transaction) {
        Optional<Head> head = head(transaction);
        if (head.isEmpty()) {
            return;
        }
        long messages = 0;
        long bytes = 0;
        for (Id id : settle.handled()) {
            Bytes key = key(id);
            Optional<Bytes> row = transaction.get(key);
            if (row.isPresent()) {
                transaction.delete(key);
                messages++;
                bytes += row.get().length();
            }
        }
        transaction.put(HEAD, Head.CODEC.encode(head.get().plus(-messages, -bytes, settle.routed())));
        if (!settle.stalled().equals(stalled(transaction))) {
            transaction.put(STALLED, Stalled.CODEC.encode(new Stalled(settle.stalled())));
        }
    }

    /** Visits the messages after an id, until the visitor returns false. */
    static void scan(StateView view, Id after, Predicate<Message> visitor) {
        view.scan(StoreKeys.successor(key(after)), END, (key, row) -> {
            TupleReader id = new TupleReader(StoreKeys.tail(key, PREFIX.length()));
            TupleReader in = new TupleReader(row);
            UUID origin = in.uuid();
            long sentMillis = in.integer();
            return visitor.test(new Message(origin, new Id(id.integer(), (int) id.integer()), sentMillis, in.rest()));
        });
    }

    static Optional<Message> oldest(StateView view) {
        List<Message> found = new ArrayList<>(1);
        if (head(view).filter(head -> head.messages() > 0).isPresent()) {
            scan(view, Id.NONE, pending -> !found.add(pending));
        }
        return found.stream().findFirst();
    }
}
