package io.quorate.tables.wire;

import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.wire.Messages.Id;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.wal.log.Bytes;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** What senders and receivers store and tell each other about their messages, from feature level 13 on. Fields may only be appended. */
public final class Counts {
    private Counts() {}

    /** The place of a message in its origin. The time comes first, because a sender that starts on an old disk image uses its ids again. */
    public record Position(long sentMillis, Id id) implements Comparable<Position> {
        /** Comes before every message. */
        public static final Position NONE = new Position(0, Id.NONE);

        public static final TupleCodec<Position> CODEC = Codecs.NEWEST.of(Position.class);

        private static final Comparator<Position> ORDER =
                Comparator.comparingLong(Position::sentMillis).thenComparing(Position::id);

        public static Position of(Message message) {
            return new Position(message.sentMillis(), message.id());
        }

        @Override
        public int compareTo(Position other) {
            return ORDER.compare(this, other);
        }

        public boolean isAfter(Position other) {
            return compareTo(other) > 0;
        }

        public Position max(Position other) {
            return isAfter(other) ? this : other;
        }
    }

    /**
     * The shard at the other end.
     *
     * @param log the id of its log, which its standbys, halves and restored copies share, and a shard that was filled by an import does not
     * @param lsn the entry of that log at which it sent or applied a batch, or 0
     */
    public record Peer(UUID log, String shard, long lsn) {}

    /** A number of messages of one origin or series for one receiver, with the origin, the position and the routing key of the last. */
    public record Tally(UUID origin, Position last, Bytes routingKey, long count) {}

    /**
     * A receiver has handled all messages of one origin for some keys, up to one.
     *
     * @param sender empty if the messages were not counted; {@code count} and {@code routingKey} are then unset
     * @param named the messages after this position are in a {@link Loss}
     */
    public record Mark(
            Bytes keys,
            Id last,
            long sentMillis,
            Optional<Peer> sender,
            long count,
            Bytes routingKey,
            Optional<Position> named) {
        public Position position() {
            return new Position(sentMillis, last);
        }

        public Mark namedAfter(Position valid) {
            return new Mark(keys, last, sentMillis, sender, count, routingKey, Optional.of(valid));
        }

        /** Returns the last message that is not known to be undone. */
        public Position lastValid() {
            return named.filter(position()::isAfter).orElse(position());
        }
    }

    /** All marks of one origin. */
    public record OriginMarks(UUID origin, List<Mark> marks) {}

    /**
     * What a sender knows of one receiver, by series of origins. Invariant: {@code forgotten <= delivered}, and the messages between them are kept.
     *
     * @param delivered what the receiver has confirmed
     * @param forgotten what cannot be sent again
     */
    public record Channel(Peer receiver, Bytes keys, List<Tally> delivered, List<Tally> forgotten) {
        public static final TupleCodec<Channel> CODEC = Codecs.NEWEST.of(Channel.class);
    }

    /** The messages of an origin or a series in {@code (after, upTo]}. */
    public record Range(UUID origin, Position after, Position upTo) {}

    /**
     * The messages of an origin in {@code (after, upTo]}, which a receiver looks for in its journal from a row on.
     *
     * @param more further messages of the origin's series, from feature level 14
     */
    public record Search(UUID origin, Position after, Position upTo, long nextRow, List<Range> more) {
        public List<Range> ranges() {
            return Stream.concat(Stream.of(new Range(origin, after, upTo)), more.stream())
                    .toList();
        }

        public Search plus(Range range) {
            return new Search(
                    origin,
                    after,
                    upTo,
                    nextRow,
                    Stream.concat(more.stream(), Stream.of(range)).toList());
        }

        public Search from(long row) {
            return new Search(origin, after, upTo, row, more);
        }
    }

    /** Why messages are not applied exactly once. */
    public enum LossKind {
        /** The sender has gone back to before it sent them, and the receiver has applied them. */
        UNDONE,
        /** The receiver has gone back to before it applied them, and the sender no longer keeps them. */
        MISSING
    }

    /**
     * Messages that no delivery can mend, as the shard that found them stores it.
     *
     * @param sender empty, as the receiver may be, if it is the shard that has found the loss while it applied an entry
     * @param count an upper bound if it is above {@code listed}
     * @param listed how many of them the shard can list
     * @param fromMillis the messages were sent from this time to {@code toMillis}
     * @param search present while the list is still being made
     * @param reported true once the cluster has it as a possible loss
     */
    public record Loss(
            UUID id,
            LossKind kind,
            String sender,
            String receiver,
            long count,
            long listed,
            long foundMillis,
            long fromMillis,
            long toMillis,
            Optional<Search> search,
            boolean reported) {
        public static final TupleCodec<Loss> CODEC = Codecs.NEWEST.of(Loss.class);

        /** @param finder the shard that stores the loss */
        public String summary(String finder) {
            String from = sender.isEmpty() ? finder : sender;
            String to = receiver.isEmpty() ? finder : receiver;
            String messages = count + (count == 1 ? " message" : " messages");
            if (kind == LossKind.MISSING) {
                String after = fromMillis == 0 ? "" : "after " + Instant.ofEpochMilli(fromMillis) + " and ";
                return to + " has gone back and lost " + messages + " from " + from
                        + ", which no longer keeps them; they were sent " + after + "up to "
                        + Instant.ofEpochMilli(toMillis);
            }
            String cause = sender.isEmpty()
                    ? " has replayed its log with a build that does not send "
                    : " has gone back to before it sent ";
            return from + cause + (listed < count ? "up to " : "") + messages + " that " + to + " has applied";
        }

        /** Adds to the summary how an operator finds the messages. */
        public String describe(String finder) {
            return summary(finder)
                    + (kind == LossKind.MISSING
                            ? "; the log or an archive of " + sender + " has the commands that sent them"
                            : "; 'quorate tables lost " + finder + "' lists "
                                    + (listed < count ? "the last " + listed : "them"));
        }

        public Loss with(long newCount, long newListed, Optional<Search> rest, boolean nowReported) {
            return new Loss(
                    id,
                    kind,
                    sender,
                    receiver,
                    newCount,
                    newListed,
                    foundMillis,
                    fromMillis,
                    toMillis,
                    rest,
                    nowReported);
        }
    }

    /** The number and the size of the stored messages that belong to one request. */
    public record Load(String request, long messages, long bytes) {
        public static final TupleCodec<Load> CODEC = Codecs.NEWEST.of(Load.class);

        // These limits decide which commands are refused, so they are part of every apply function and must not change.
        public static final long MAX_MESSAGES = 100_000;
        public static final long MAX_BYTES = 64L << 20;

        public Load plus(long moreMessages, long moreBytes) {
            return new Load(request, Math.max(0, messages + moreMessages), Math.max(0, bytes + moreBytes));
        }

        public boolean reaches(int factor) {
            return messages >= factor * MAX_MESSAGES || bytes >= factor * MAX_BYTES;
        }
    }

    /**
     * The extent of a journal, whose rows are numbered from {@code firstRow} up to before {@code nextRow}.
     *
     * @param oldestMillis when the first row was written
     * @param forgottenMillis the latest time at which a message was sent that has left the journal
     */
    public record JournalHead(long firstRow, long nextRow, long bytes, long oldestMillis, long forgottenMillis) {
        public static final JournalHead EMPTY = new JournalHead(0, 0, 0, 0, 0);
        public static final TupleCodec<JournalHead> CODEC = Codecs.NEWEST.of(JournalHead.class);
    }
}
