package io.quorate.tables.wire;

import io.quorate.statemachine.app.Inspectable.MessageCounts;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The requests that carry commands from one shard to another. Each has the form of a {@link Reserved} request with the name {@code Messages},
 * which a node of 0.7 rejects as malformed. A field named {@code keys} holds {@linkplain io.quorate.statemachine.route.MessageSender#decodeKeys encoded keys}.
 */
public final class Messages {
    /** The first bytes of each request. */
    public static final Bytes START =
            new TupleWriter().raw(Reserved.MARK).string("Messages").toBytes();

    private static final TupleCodec<Request> CODEC = Codecs.NEWEST.of(Request.class);

    private Messages() {}

    /** A command or a query. */
    public sealed interface Request {
        default Bytes encode() {
            TupleWriter out = new TupleWriter().raw(START);
            CODEC.write(out, this);
            return out.toBytes();
        }
    }

    /** Returns empty for the bytes of any other request. */
    public static Optional<Request> decode(Bytes request) {
        return request.startsWith(START)
                ? Optional.of(CODEC.decode(request.slice(START.length(), request.length() - START.length())))
                : Optional.empty();
    }

    /** The place of a message in its sender's queue: the revision of the sending command, and the number of its earlier messages. */
    public record Id(long revision, int position) implements Comparable<Id> {
        /** Comes before every message. */
        public static final Id NONE = new Id(0, 0);

        private static final Comparator<Id> ORDER =
                Comparator.comparingLong(Id::revision).thenComparingInt(Id::position);

        @Override
        public int compareTo(Id other) {
            return ORDER.compare(this, other);
        }

        public boolean isAfter(Id other) {
            return compareTo(other) > 0;
        }
    }

    /** @param origin names the history that has sent it, within which ids rise and wall-clock times do not fall */
    public record Message(UUID origin, Id id, long sentMillis, Bytes request) {}

    /**
     * A command that applies messages in order, and is answered with a {@link Receipt}. Each earlier message of the sender for these keys
     * must have been handled.
     */
    public record Deliver(Bytes keys, List<Message> messages) implements Request {}

    /**
     * How many of the first messages are applied or kept as refused, now or earlier.
     *
     * @param obstacle why the next one must wait
     * @param congested true if it waits only until the receiver's own messages are delivered
     */
    public record Receipt(int handled, Optional<String> obstacle, boolean congested) {
        public static final TupleCodec<Receipt> CODEC = Codecs.NEWEST.of(Receipt.class);
    }

    /**
     * A command that deletes handled messages at their sender.
     *
     * @param stalled the keys of each receiver that takes none
     * @param routed true if the sender is one of several shards of a route
     */
    public record Settle(List<Id> handled, List<Bytes> stalled, boolean routed) implements Request {}

    /** A query for the next messages of some receivers, which is answered with {@link Collected}. */
    public record Collect(List<Cursor> cursors) implements Request {}

    /** @param maxBytes of one batch, which has at least one message if any is found */
    public record Cursor(Bytes keys, Id after, int maxBytes) {}

    /**
     * @param routed true if any {@link Settle} has said so
     * @param batches one for each cursor, or none if no message is pending
     */
    public record Collected(boolean hasSent, boolean routed, long pending, List<Batch> batches) {
        public static final TupleCodec<Collected> CODEC = Codecs.NEWEST.of(Collected.class);
    }

    /** All messages for a cursor's keys up to {@code last}, and whether the queue goes on after that. */
    public record Batch(List<Message> messages, Id last, boolean more) {}

    /** A query that is answered with {@link MessageCounts}. */
    public record Count() implements Request {
        public static final TupleCodec<MessageCounts> ANSWER = Codecs.NEWEST.of(MessageCounts.class);
    }

    /** A query for the refused messages that the shard owns. It is answered with a {@link Reserved.RawPage} of {@link Refused}. */
    public record ReadRefused(Optional<Bytes> after) implements Request {}

    /** A message that its handler has refused, as its receiver keeps it. */
    public record Refused(long atMillis, Bytes request, String reason, Optional<String> code) {
        public static final TupleCodec<Refused> CODEC = Codecs.NEWEST.of(Refused.class);
    }

    /** A command that deletes refused messages by the keys of their rows, and may send them again. It answers with their number. */
    public record Resolve(List<Bytes> rows, boolean sendAgain) implements Request {
        public static final TupleCodec<Integer> ANSWER = Codecs.NEWEST.of(Integer.class);
    }
}
