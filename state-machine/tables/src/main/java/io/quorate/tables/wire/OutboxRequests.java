package io.quorate.tables.wire;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * The requests of an outbox's consumers and operators. Each has the form of a {@link Reserved} request. The commands need feature level 14, or a
 * schema that captures a table or limits an outbox.
 */
public final class OutboxRequests {
    /** The first bytes of a consumer's request. */
    private static final Bytes START =
            new TupleWriter().raw(Reserved.MARK).string("Outbox").toBytes();

    /** The first bytes of an operator's request. {@code NodeCommands} knows them too. */
    private static final Bytes OPERATOR_START =
            new TupleWriter().raw(Reserved.MARK).string("OutboxAdmin").toBytes();

    private static final TupleCodec<Request> CODEC = Codecs.NEWEST.of(Request.class);

    public static final int MAX_EVENTS = 256;
    public static final long MIN_LEASE_MILLIS = 1000;
    public static final long MAX_LEASE_MILLIS = 3_600_000;
    public static final int MAX_REASON_CHARS = 1000;

    private OutboxRequests() {}

    /** A command or a query. */
    public sealed interface Request {
        String outbox();

        default Bytes encode() {
            TupleWriter out = new TupleWriter().raw(this instanceof OfOperator ? OPERATOR_START : START);
            CODEC.write(out, this);
            return out.toBytes();
        }
    }

    /** A request that the permission for an outbox does not cover. */
    public sealed interface OfOperator extends Request {}

    /** A consumer's command about the events of one lease. It can be divided into several. */
    public sealed interface OnLease extends Request {
        List<EventKey> events();

        OnLease with(List<EventKey> some);
    }

    public static boolean isOne(Bytes request) {
        return request.startsWith(START) || request.startsWith(OPERATOR_START);
    }

    /** Returns the bytes that come before the name of a request. */
    public static Bytes startOf(Bytes request) {
        return request.startsWith(OPERATOR_START) ? OPERATOR_START : START;
    }

    /** @throws CodecException if the bytes, for which {@link #isOne} holds, are malformed */
    public static Request decode(Bytes request) {
        boolean ofOperator = request.startsWith(OPERATOR_START);
        int start = startOf(request).length();
        Request decoded = CODEC.decode(request.slice(start, request.length() - start));
        if (ofOperator != decoded instanceof OfOperator) {
            throw new CodecException("the request of an outbox has the wrong prefix");
        }
        return decoded;
    }

    /**
     * A query for the first pending events of the keys that are neither leased nor paused. It is answered with {@link Ready}.
     *
     * @param after the {@link Ready#next} of the previous page
     * @param maxAttempts that of the claim which will follow
     */
    public record ReadReady(String outbox, Optional<String> after, int maxEvents, int maxAttempts) implements Request {}

    /**
     * A page of events, by routing key and then in their order.
     *
     * @param next the last routing key that was examined, if there may be more
     * @param cut the page's routing keys that have further events
     * @param catalog changes whenever the shard's catalog does
     * @param leases false if the shard takes no {@link Claim} yet
     * @param rowsDue whether an {@link Advance} would add events of a captured table, now or perhaps once these are done
     * @param clockMillis the cluster time by which the keys were judged, which is that of the outbox's last command
     * @param freeAtMillis the cluster time at which the first of the skipped keys becomes ready
     */
    public record Ready(
            List<ReadyEvent> events,
            Optional<String> next,
            List<String> cut,
            Bytes catalog,
            boolean leases,
            boolean rowsDue,
            long clockMillis,
            Optional<Long> freeAtMillis) {
        public static final TupleCodec<Ready> CODEC = Codecs.NEWEST.lenient().of(Ready.class);
    }

    /** @param stored a {@link StoredEvent}, or no bytes if that is too large for an answer */
    public record ReadyEvent(EventKey key, Bytes stored) {}

    /**
     * A command that leases the routing keys of some events. It is answered with {@link Claimed}.
     *
     * @param events those of a {@link Ready} page, so each key begins with its first pending event
     * @param maxAttempts an event is set aside when it has failed this often
     */
    public record Claim(String outbox, long leaseMillis, int maxAttempts, List<EventKey> events) implements Request {}

    /** @param attempts for each event of the claim, the number of this attempt from 1, or 0 if its key was not leased */
    public record Claimed(long lease, List<Integer> attempts) {
        public static final TupleCodec<Claimed> CODEC = Codecs.NEWEST.lenient().of(Claimed.class);
    }

    /** A command that renews a lease from now on. It answers whether the lease still had the keys of all these events. */
    public record Extend(String outbox, long lease, long leaseMillis, List<EventKey> events) implements OnLease {
        public static final TupleCodec<Boolean> ANSWER = Codecs.NEWEST.of(Boolean.class);

        @Override
        public Extend with(List<EventKey> some) {
            return new Extend(outbox, lease, leaseMillis, some);
        }
    }

    /** What a consumer has made of an event. Only {@code DONE} has an effect after the lease has gone to another consumer. */
    public enum Verdict {
        /** The event is deleted. */
        DONE,
        /** The lease of its key ends, and the key pauses, or the event is set aside after its last attempt. */
        FAILED,
        /** The lease of its key ends, and the event is set aside at once. */
        HOPELESS,
        /** The lease of its key ends, and no attempt is counted. */
        RELEASED
    }

    /** A command that settles events, and is answered with no bytes. Of several failed events of one key, the first counts. */
    public record Settle(String outbox, long lease, Verdict verdict, List<EventKey> events, String reason)
            implements OnLease {
        @Override
        public Settle with(List<EventKey> some) {
            return new Settle(outbox, lease, verdict, some, reason);
        }
    }

    /**
     * A command that brings the outbox's clock up to date, and adds the next events that are {@linkplain Ready#rowsDue due}. It answers whether any
     * were due.
     */
    public record Advance(String outbox) implements Request {
        public static final TupleCodec<Boolean> ANSWER = Codecs.NEWEST.of(Boolean.class);
    }

    /** A command after which a captured table's rows are all sent again. */
    public record ResendRows(String outbox) implements Request {}

    /** A query for the set-aside events that the shard owns. It is answered with a {@link Reserved.RawPage} of {@link SetAside}. */
    public record ReadSetAside(String outbox, Optional<Bytes> after) implements OfOperator {}

    /** @param stored a {@link StoredEvent}. An answer has no bytes here if that is too large */
    public record SetAside(long atMillis, int attempts, String reason, Bytes stored) {
        public static final TupleCodec<SetAside> CODEC = Codecs.NEWEST.of(SetAside.class);
    }

    /** A command that deletes set-aside events, and may emit them again. It answers with the number that it has found. */
    public record Resolve(String outbox, List<EventKey> events, boolean sendAgain) implements OfOperator {
        public static final TupleCodec<Integer> ANSWER = Codecs.NEWEST.of(Integer.class);
    }

    /** A command that deletes all events of a captured table, and tells the consumer to begin again. */
    public record Reset(String outbox) implements OfOperator {}
}
