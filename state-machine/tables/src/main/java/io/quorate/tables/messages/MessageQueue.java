package io.quorate.tables.messages;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.Revisions;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.Counts.Load;
import io.quorate.tables.wire.Counts.Position;
import io.quorate.tables.wire.Messages.Id;
import io.quorate.tables.wire.Messages.Limits;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.tables.wire.Messages.Settle;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.TraceParent;
import io.quorate.wal.log.VersionSupport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The messages that a shard has sent, and that no receiver is known to have handled, in the order of their ids. Both halves of a split keep
 * all of them, and the receivers drop the repeats.
 *
 * <p>Invariant: the ids of one origin rise, and only one history adds to them. So a shard takes a new origin in each timeline: after a split,
 * a promotion, a restore or a recovery. From feature level 14 it also takes one in each leader's epoch, as {@link Origins} explains. Below
 * that level, {@link ForkedMessages} restores the invariant for the uncommitted entries that a recovery keeps.
 *
 * <p>A row has the origin, the time and the request. From feature level 13, the name of the request that has sent it comes first.
 */
final class MessageQueue {
    private static final Bytes PREFIX = StoreKeys.start(StoreKeys.MESSAGES);
    private static final Optional<Bytes> END = Optional.of(TupleWriter.endOf(PREFIX));
    private static final Bytes LIMITS =
            new TupleWriter().integer(0).string("stalled").toBytes();
    private static final Bytes UNCOUNTED =
            new TupleWriter().integer(0).string("uncounted").toBytes();
    private static final int PAGE_ROWS = 256;
    /** The type code of a string in a tuple. */
    private static final int STRING = 2;

    private static final int BYTES = 1;

    private MessageQueue() {}

    static boolean isCounting(StateTransaction transaction) {
        return transaction.featureLevel() >= VersionSupport.SERVICES;
    }

    static boolean hasEpochOrigins(StateTransaction transaction) {
        return transaction.featureLevel() >= VersionSupport.SAFE_DEFAULTS;
    }

    /** Notes the last pending message of each origin, once, because those from before feature level 13 are not counted yet. */
    static void beginCounting(StateTransaction transaction) {
        if (transaction.get(LedgerKeys.LOG).isEmpty()) {
            transaction.put(LedgerKeys.LOG, Bytes.EMPTY);
            Map<UUID, Position> last = new LinkedHashMap<>();
            scan(transaction, Id.NONE, message -> {
                last.put(message.origin(), Position.of(message));
                return true;
            });
            last.forEach((origin, position) -> noteLast(transaction, origin, position));
        }
    }

    /** Notes that an origin has sent its messages at least up to one. */
    static void noteLast(StateTransaction transaction, UUID origin, Position last) {
        Bytes key = LedgerKeys.of(LedgerKeys.ORIGINS, origin);
        Optional<Position> known = transaction.get(key).map(Position.CODEC::decode);
        transaction.put(key, Position.CODEC.encode(known.orElse(Position.NONE).max(last)));
        if (known.isEmpty() && hasEpochOrigins(transaction) && Origins.isByEpoch(origin)) {
            OriginFolding.foldSent(origin, transaction);
        }
    }

    /** Returns the last message that was deleted for a receiver below feature level 13, since the sender has that level. */
    static Id lastUncounted(StateView view) {
        return view.get(UNCOUNTED).map(MessageQueue::idIn).orElse(Id.NONE);
    }

    static Limits limits(StateView view) {
        return view.get(LIMITS).map(Limits.CODEC::decode).orElse(Limits.NONE);
    }

    /** Adds a message that no handler sends. */
    static void add(LogEntry entry, StateTransaction transaction, String sender, Id id, Bytes request) {
        store(
                transaction,
                append(entry, transaction, QueueHead.of(transaction), sender, id, request, Optional.empty()));
    }

    /**
     * Writes a message, and returns the head that the caller must {@link #store}.
     *
     * @param sender the name of the request whose bound it counts in, or empty
     */
    static QueueHead append(
            LogEntry entry,
            StateTransaction transaction,
            Optional<QueueHead> stored,
            String sender,
            Id id,
            Bytes request,
            Optional<TraceParent> trace) {
        QueueHead head = current(entry, transaction, stored);
        Message message = new Message(
                head.origin(), id, transaction.wallClockMillis(entry), request, trace.map(TraceParent::encode));
        boolean counting = isCounting(transaction);
        if (counting && head.last().isEmpty()) {
            beginCounting(transaction);
        }
        String counted = counting ? sender : "";
        Optional<Position> last = counting ? Optional.of(Position.of(message)) : Optional.empty();
        return head.plus(counted, 1, put(transaction, counted, message), last);
    }

    private static QueueHead current(LogEntry entry, StateTransaction transaction, Optional<QueueHead> stored) {
        long timeline = transaction.timelineOf(entry);
        Optional<Long> epoch = hasEpochOrigins(transaction) ? Optional.of(entry.epoch()) : Optional.empty();
        if (stored.isEmpty()) {
            return QueueHead.first(newOrigin(entry, transaction, stored), timeline, epoch);
        }
        QueueHead old = stored.get();
        if (old.timeline() == timeline && old.epoch().equals(epoch)) {
            return old;
        }
        old.last().ifPresent(last -> noteLast(transaction, old.origin(), last));
        return old.in(newOrigin(entry, transaction, stored), timeline, epoch);
    }

    /** Returns the size of the row. */
    private static int put(StateTransaction transaction, String sender, Message message) {
        TupleWriter out = sender.isEmpty() ? new TupleWriter() : new TupleWriter().string(sender);
        out.uuid(message.origin()).integer(message.sentMillis());
        message.trace().ifPresent(out::bytes);
        Bytes row = out.raw(message.request()).toBytes();
        transaction.put(key(message.id()), row);
        return row.length();
    }

    static boolean has(StateView view, Position position) {
        return view.get(key(position.id()))
                .filter(row -> Position.of(message(position.id(), row)).equals(position))
                .isPresent();
    }

    /** Gives a pending message another origin. It keeps its place in the queue, and is left alone if it was not sent at feature level 13. */
    static void relabel(StateTransaction transaction, Message message, UUID origin) {
        Bytes row = transaction.get(key(message.id())).orElseThrow();
        if (row.at(0) == STRING) {
            Message relabelled =
                    new Message(origin, message.id(), message.sentMillis(), message.request(), message.trace());
            put(transaction, new TupleReader(row).string(), relabelled);
            noteLast(transaction, origin, Position.of(message));
        }
    }

    static void store(StateTransaction transaction, QueueHead head) {
        transaction.put(LedgerKeys.QUEUE_HEAD, head.encode());
    }

    /** No two shards of a route apply the same command, because it names keys that only one of them owns. */
    private static UUID newOrigin(LogEntry entry, StateTransaction transaction, Optional<QueueHead> before) {
        long timeline = transaction.timelineOf(entry);
        TupleWriter seed = new TupleWriter()
                .integer(timeline)
                .integer(entry.lsn().value())
                .integer(entry.timestampMillis())
                .bytes(entry.payload());
        before.ifPresent(head -> seed.uuid(head.origin()));
        if (!hasEpochOrigins(transaction)) {
            return idOf(seed);
        }
        // An epoch's number may repeat after a start on an old disk image, so the rest of the seed is still needed.
        UUID hash = idOf(seed.integer(entry.epoch()).integer(transaction.wallClockMillis(entry)));
        return before.filter(head -> head.timeline() == timeline && head.epoch().isPresent())
                .map(head -> Origins.next(head.origin(), hash))
                .orElseGet(() -> Origins.first(hash));
    }

    static UUID idOf(TupleWriter seed) {
        Bytes digest = StoreKeys.fingerprint(seed.toBytes());
        return new UUID(digest.longAt(0), digest.longAt(Long.BYTES));
    }

    private static Bytes key(Id id) {
        return new TupleWriter()
                .raw(PREFIX)
                .integer(id.revision())
                .integer(id.position())
                .toBytes();
    }

    /** A message that has left the queue, with the request that has sent it and the size of its row. */
    record Taken(Message message, String sender, int bytes) {}

    static void settle(Settle settle, LogEntry entry, StateTransaction transaction) {
        List<Taken> taken = new ArrayList<>();
        Function<Id, Optional<Taken>> take = id -> transaction.get(key(id)).map(row -> {
            transaction.delete(key(id));
            taken.add(new Taken(
                    message(id, row), row.at(0) == STRING ? new TupleReader(row).string() : "", row.length()));
            return taken.get(taken.size() - 1);
        });
        settle.handled().forEach(take::apply);
        if (isCounting(transaction) && !settle.handled().isEmpty()) {
            Id last = settle.handled().stream().reduce(lastUncounted(transaction), Id::max);
            transaction.put(
                    UNCOUNTED,
                    new TupleWriter()
                            .integer(last.revision())
                            .integer(last.position())
                            .toBytes());
        }
        List<Bytes> undelivered = new ArrayList<>();
        settle.confirmed().forEach(batch -> undelivered.addAll(DeliveredBatch.apply(batch, take, entry, transaction)));
        Optional<QueueHead> stored = QueueHead.of(transaction);
        if (stored.isEmpty() && settle.confirmed().isEmpty()) {
            return;
        }
        Map<String, Load> freed = new LinkedHashMap<>();
        taken.forEach(row -> freed.merge(
                row.sender(), new Load(row.sender(), 1, row.bytes()), (sum, one) -> sum.plus(1, one.bytes())));
        QueueHead head = stored.orElseGet(() -> current(entry, transaction, stored));
        for (Load load : freed.values()) {
            head = head.plus(load.request(), -load.messages(), -load.bytes(), Optional.empty());
        }
        store(
                transaction,
                head.settled(settle.routed(), settle.jammed(), !settle.blocked().isEmpty()));
        Limits limits = new Limits(settle.stalled(), settle.blocked());
        if (!limits.equals(limits(transaction))) {
            transaction.put(LIMITS, Limits.CODEC.encode(limits));
        }
        for (int i = 0; i < undelivered.size(); i++) {
            Id id = new Id(Revisions.of(entry, transaction), i);
            // It needs a sender, because the rest of a replay may pass it too.
            String name = new TupleReader(undelivered.get(i)).string();
            add(entry, transaction, name, id, undelivered.get(i));
        }
    }

    /**
     * Makes delivered messages pending again, under their old ids.
     *
     * @param complete true if no more follow, so that the couriers must read the queue from its start
     */
    static void restore(StateTransaction transaction, List<Message> messages, boolean complete) {
        long bytes = 0;
        for (Message message : messages) {
            bytes += put(transaction, "", message);
        }
        QueueHead head = QueueHead.of(transaction).orElseThrow().plus("", messages.size(), bytes, Optional.empty());
        store(transaction, complete ? head.rewound() : head);
    }

    private static Message message(Id id, Bytes row) {
        TupleReader in = new TupleReader(row);
        if (row.at(0) == STRING) {
            in.skip();
        }
        UUID origin = in.uuid();
        long sentMillis = in.integer();
        // A request begins with its name, which is a string.
        Optional<Bytes> trace = row.at(in.position()) == BYTES ? Optional.of(in.bytes()) : Optional.empty();
        return new Message(origin, id, sentMillis, in.rest(), trace);
    }

    /** Visits the messages after an id, until the visitor returns false. */
    static void scan(StateView view, Id after, Predicate<Message> visitor) {
        view.scan(
                StoreKeys.successor(key(after)),
                END,
                (key, row) -> visitor.test(message(idIn(StoreKeys.tail(key, PREFIX.length())), row)));
    }

    private static Id idIn(Bytes tail) {
        TupleReader id = new TupleReader(tail);
        return new Id(id.integer(), (int) id.integer());
    }

    static RawPage page(StateView view, Optional<Bytes> after) {
        return StoreKeys.page(
                view, PREFIX, after, PAGE_ROWS, row -> message(Id.NONE, row).request());
    }

    static Optional<Message> oldest(StateView view) {
        List<Message> found = new ArrayList<>(1);
        if (QueueHead.of(view).filter(head -> head.messages() > 0).isPresent()) {
            scan(view, Id.NONE, pending -> !found.add(pending));
        }
        return found.stream().findFirst();
    }
}
