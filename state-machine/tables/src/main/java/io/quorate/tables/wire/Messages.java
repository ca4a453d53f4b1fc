package io.quorate.tables.wire;

import io.quorate.statemachine.app.Inspectable.MessageCounts;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Counts.Load;
import io.quorate.tables.wire.Counts.OriginMarks;
import io.quorate.tables.wire.Counts.Peer;
import io.quorate.tables.wire.Counts.Position;
import io.quorate.tables.wire.Counts.Tally;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.TraceParent;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The requests that carry commands from one shard to another. Each has the form of a {@link Reserved} request with the name {@code Messages}. A field named {@code keys} holds {@linkplain io.quorate.statemachine.route.MessageSender#decodeKeys encoded keys}.
 */
public final class Messages {
    /** The first bytes of each request. A node knows them too, and takes such a command only from a node or an operator. */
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

    /** A request that changes nothing. */
    public sealed interface Query extends Request {}

    /** A command that runs no handler, and changes only the queue, the counts or the holds. */
    public sealed interface Bookkeeping extends Request {}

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

        public Id max(Id other) {
            return isAfter(other) ? this : other;
        }

        public boolean isAfter(Id other) {
            return compareTo(other) > 0;
        }
    }

    /**
     * @param origin names the history that has sent it, within which ids rise and wall-clock times do not fall
     * @param trace an encoded {@link TraceParent}, from feature level 14
     */
    public record Message(UUID origin, Id id, long sentMillis, Bytes request, Optional<Bytes> trace) {
        public static final TupleCodec<Message> CODEC = Codecs.NEWEST.of(Message.class);

        /** A message that is not traced. */
        public Message(UUID origin, Id id, long sentMillis, Bytes request) {
            this(origin, id, sentMillis, request, Optional.empty());
        }

        public Optional<TraceParent> traceParent() {
            return trace.filter(bytes -> bytes.length() == TraceParent.BYTES)
                    .map(bytes -> TraceParent.decode(bytes, 0));
        }
    }

    /** Returns a command as a log below feature level 14 may hold it. A sender may have that level before its receiver. */
    public static Bytes withoutTraces(Bytes command) {
        if (decode(command).orElse(null) instanceof Deliver batch
                && batch.messages().stream().anyMatch(message -> message.trace().isPresent())) {
            List<Message> plain = batch.messages().stream()
                    .map(it -> new Message(it.origin(), it.id(), it.sentMillis(), it.request()))
                    .toList();
            return new Deliver(batch.keys(), plain, batch.sender(), batch.before()).encode();
        }
        return command;
    }

    /**
     * A command that applies messages in order, and is answered with a {@link Receipt}. Each earlier message of the sender for these keys
     * must have been handled.
     *
     * @param sender present if both shards count, which needs feature level 13
     * @param before the previous message for these keys; a receiver that lacks it takes none
     */
    public record Deliver(Bytes keys, List<Message> messages, Optional<Peer> sender, Optional<Tally> before)
            implements Request {}

    /**
     * How many of the first messages are applied or kept as refused, now or earlier.
     *
     * @param obstacle why the next one must wait
     * @param congested true if it waits only until the receiver's own messages are delivered
     * @param cause given only to a sender that counts
     */
    public record Receipt(int handled, Optional<String> obstacle, boolean congested, Optional<Cause> cause) {
        public static final TupleCodec<Receipt> CODEC = Codecs.NEWEST.of(Receipt.class);
    }

    /** The obstacles that a courier acts on. */
    public enum Cause {
        /** The receiver has gone back, and lacks earlier messages. */
        GAP,
        /** A backup holds the receiver for a moment. */
        HELD,
        /** The handler finds no room for its own messages, although no receiver of those is stalled. */
        JAM
    }

    /**
     * A command that takes handled messages out of their sender's queue. The fields after {@code routed} need feature level 13.
     *
     * @param handled those of receivers that do not count; they are deleted
     * @param stalled the keys of each receiver that takes none
     * @param routed true if the sender is one of several shards of a route
     * @param confirmed those of receivers that count; they are kept in the journal
     * @param jammed true if the sender's messages wait in a cycle of full queues
     */
    public record Settle(
            List<Id> handled,
            List<Bytes> stalled,
            boolean routed,
            List<Confirmed> confirmed,
            List<Blocked> blocked,
            boolean jammed)
            implements Bookkeeping {}

    /** The messages of one batch that its receiver has handled. They are logged whole, so that a replay by another build can tell what it has not sent. */
    public record Confirmed(Peer receiver, Bytes keys, List<Message> messages) {}

    /** The receiver of some keys keeps too many refused messages of one request. */
    public record Blocked(Bytes keys, String request) {}

    /** A query for the next messages of some receivers, which is answered with {@link Collected}. */
    public record Collect(List<Cursor> cursors) implements Query {}

    /**
     * @param maxBytes of one batch, which has at least one message if any is found
     * @param receiver its log, if it counts
     */
    public record Cursor(Bytes keys, Id after, int maxBytes, int maxMessages, Optional<UUID> receiver) {}

    /** The receivers that get no more messages, as the last {@link Settle} has said. */
    public record Limits(List<Bytes> stalled, List<Blocked> blocked) {
        public static final Limits NONE = new Limits(List.of(), List.of());
        public static final TupleCodec<Limits> CODEC = Codecs.NEWEST.of(Limits.class);
    }

    /**
     * @param inUse true if the shard declares messages, or has ever sent or received one
     * @param routed true if any {@link Settle} has said so
     * @param rewinds changes when messages have returned to the queue, perhaps before a cursor
     * @param batches one for each cursor, or none if no message is pending
     */
    public record Collected(
            boolean hasSent,
            boolean inUse,
            boolean routed,
            long pending,
            long rewinds,
            Limits limits,
            List<Load> loads,
            List<Batch> batches) {
        public static final TupleCodec<Collected> CODEC = Codecs.NEWEST.of(Collected.class);
    }

    /**
     * All messages for a cursor's keys up to {@code last}, and whether the queue goes on after that.
     *
     * @param settled the last message for these keys that has left the queue
     */
    public record Batch(List<Message> messages, Id last, boolean more, Optional<Tally> settled) {}

    /** A query for the shard's {@code MessageLedger}. */
    public record ReadLedger() implements Query {}

    /** A query for the pending messages. It is answered with a {@link Reserved.RawPage} of their requests. */
    public record ReadPending(Optional<Bytes> after) implements Query {}

    /** A query for the messages of a loss. It is answered with a {@link Reserved.RawPage} of {@link Message}. */
    public record ReadLost(UUID loss, Optional<Bytes> after) implements Query {}

    /** A command that tells a shard the id of its log, unless it has one. It answers with the shard's {@code MessageLedger}. */
    public record Introduce(UUID log) implements Bookkeeping {}

    /**
     * A command that returns to the queue what a receiver with these marks has lost. It reads a part of the journal, and answers with the
     * row at which the next step begins. After the last step, the answer is empty.
     */
    public record Rewind(Peer receiver, Bytes keys, List<OriginMarks> marks, String sender, long fromRow)
            implements Bookkeeping {}

    /** A command that tells a receiver that the messages of an origin in {@code (after, upTo]} are undone. There are at most {@code count}. */
    public record Disown(UUID origin, Position after, Position upTo, String sender, String receiver, long count)
            implements Bookkeeping {}

    /** A query for a part of a receiver's journal: the messages of an origin in {@code (after, upTo]}. It is answered with {@link Applied}. */
    public record ReadApplied(UUID origin, Bytes keys, Position after, Position upTo, long fromRow) implements Query {}

    /**
     * Messages that a receiver has handled, with its marks at that moment.
     *
     * @param nextRow present if the journal goes on
     * @param forgottenMillis the journal may lack messages that were sent up to this time
     */
    public record Applied(List<Position> positions, Optional<Long> nextRow, OriginMarks marks, long forgottenMillis) {
        public static final TupleCodec<Applied> CODEC = Codecs.NEWEST.of(Applied.class);
    }

    /**
     * A command that tells a sender all that a receiver has handled in {@code (after, upTo]}. The other pending messages of the
     * origin get a new one. It answers with the last handled position that the sender knows.
     *
     * @param log the receiver's
     */
    public record Relabel(UUID log, Bytes keys, Position after, Position upTo, Applied applied)
            implements Bookkeeping {}

    /** A command that takes the next step with a loss. It answers with the loss, or with nothing if that is gone. */
    public record AdvanceLoss(UUID loss, LossStep step) implements Bookkeeping {}

    /** What becomes of a loss, in this order. */
    public enum LossStep {
        LIST,
        REPORT,
        DISCARD
    }

    /**
     * A command that deletes old rows of the journals, and answers with true if more are due.
     *
     * @param keepBytes a row goes if its journal is larger than this, or if it is older than {@code keepMillis}
     * @param standbys the entries up to which the standbys of these peers have their logs; a row that they may need stays
     * @param maxBytes a row goes in any case if its journal is larger than this
     */
    public record Forget(long keepBytes, long keepMillis, List<Standbys> standbys, long maxBytes)
            implements Bookkeeping {
        public static final TupleCodec<Boolean> ANSWER = Codecs.NEWEST.of(Boolean.class);
    }

    /** A command of a purge that replaces the routing keys in the shard's ledger. It needs feature level 14. */
    public record EraseRoutingKeys() implements Bookkeeping {}

    /** The last entry that all standbys of a shard have. */
    public record Standbys(String shard, long lsn) {}

    /** A command after which the shard applies no message for some time, at most a minute, or until the {@link Release}. A repeat renews it. */
    public record Hold(UUID id, long millis) implements Bookkeeping {}

    /** A command that ends a {@link Hold}. */
    public record Release(UUID id) implements Bookkeeping {}

    /** A query that is answered with {@link MessageCounts}. */
    public record Count() implements Query {
        public static final TupleCodec<MessageCounts> ANSWER = Codecs.NEWEST.of(MessageCounts.class);
    }

    /** A query for the refused messages that the shard owns. It is answered with a {@link Reserved.RawPage} of {@link Refused}. */
    public record ReadRefused(Optional<Bytes> after) implements Query {}

    /** A message that its handler has refused, as its receiver keeps it. */
    public record Refused(long atMillis, Bytes request, String reason, Optional<String> code) {
        public static final TupleCodec<Refused> CODEC = Codecs.NEWEST.of(Refused.class);
    }

    /** A command that deletes refused messages by the keys of their rows, and may send them again. It answers with their number. */
    public record Resolve(List<Bytes> rows, boolean sendAgain) implements Request {
        public static final TupleCodec<Integer> ANSWER = Codecs.NEWEST.of(Integer.class);
    }
}
