package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.keys.Revisions;
import io.quorate.tables.outbox.Captures;
import io.quorate.tables.outbox.Emitter;
import io.quorate.tables.outbox.StoredOutbox;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Emits the events of one command: those of its handler, and the changes of captured tables. Before it writes, it refuses an event that finds no
 * room, or that no consumer could ever get.
 *
 * @param passing notes a refusal whose cause will pass
 */
record Emitting(Layout layout, StateTransaction transaction, Emitter emitter, UnaryOperator<Refusal> passing) {
    private static final Bytes RESET_KEY = Bytes.utf8(StoredOutbox.RESET_KEY);

    static Emitter emitter(
            Layout layout, LogEntry entry, StateTransaction transaction, LongSupplier revision, EmitTimes times) {
        return new Emitter(
                entry,
                transaction,
                revision,
                layout.outboxes().areQueues(transaction.featureLevel()),
                ofEvents -> times.note(ofEvents, transaction.wallClockMillis(entry)));
    }

    /** For a command of the library, which runs no handler. */
    static Emitting of(Layout layout, LogEntry entry, StateTransaction transaction, EmitTimes times) {
        Emitter emitter = emitter(layout, entry, transaction, () -> Revisions.of(entry, transaction), times);
        return new Emitting(layout, transaction, emitter, UnaryOperator.identity());
    }

    <E extends Record> void emit(Outbox<E> outbox, E event, Bytes value, Bytes routingKey) {
        StoredOutbox stored = layout.outboxes().of(outbox);
        if (emitter.isBounded()) {
            checkReadable(outbox, event, value);
            check(stored, routingKey);
        }
        emitter.add(stored, routingKey.utf8(), value);
    }

    private <E extends Record> void checkReadable(Outbox<E> outbox, E event, Bytes value) {
        if (value.length() > StoredOutbox.MAX_EVENT_BYTES) {
            throw Refusal.of(
                    Refusal.BAD_VALUE, "an event of " + outbox + " exceeds " + StoredOutbox.MAX_EVENT_BYTES + " bytes");
        }
        TupleCodec<E> codec = layout.events(outbox);
        try {
            if (!codec.keeps(event)) {
                codec.decode(value);
            }
        } catch (CodecException e) {
            throw Refusal.of(
                    Refusal.BAD_VALUE,
                    "bad value for " + outbox + ": the event's constructor rejects it as it would be stored: "
                            + Refusal.reasonOf(e));
        }
    }

    private void check(StoredOutbox outbox, Bytes routingKey) {
        if (routingKey.length() > StoredOutbox.MAX_KEY_BYTES) {
            throw Refusal.of(
                    Refusal.BAD_VALUE,
                    "a routing key of outbox " + outbox.name() + " exceeds " + StoredOutbox.MAX_KEY_BYTES + " bytes");
        }
        emitter.shortage(outbox).ifPresent(reason -> {
            throw passing.apply(Refusal.of(Refusal.BACKLOG_FULL, reason));
        });
    }

    /** Runs the write of one row, and emits its change if the table is captured. */
    void write(StoredTable<?> stored, Bytes key, Runnable write) {
        if (stored.captures().isEmpty()) {
            write.run();
            return;
        }
        List<StoredOutbox> outboxes = layout.outboxes().capturing(stored.table());
        Bytes routingKey = RoutingKeys.of(key, stored.table().prefix.length());
        // Both halves of a split would deliver the events of that key. A row from before the capture can still be
        // deleted.
        if (routingKey.equals(RESET_KEY) && transaction.get(key).isEmpty()) {
            throw Refusal.of(
                    Refusal.BAD_VALUE,
                    "the routing key " + StoredOutbox.RESET_KEY + " is reserved in " + stored + ", which is captured");
        }
        outboxes.forEach(outbox -> check(outbox, routingKey));
        Captures.capture(outboxes, key, emitter, transaction, write);
    }
}
