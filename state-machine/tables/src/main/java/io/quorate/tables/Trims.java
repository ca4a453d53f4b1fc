package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.keys.StepRows;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.messages.RefusedMessages;
import io.quorate.tables.outbox.Outboxes;
import io.quorate.tables.outbox.StoredOutbox;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.Optional;
import java.util.function.Predicate;

/** Drops each row of another shard together with its index entries and its timer, and then the events of that shard. It emits no change. */
final class Trims {
    private Trims() {}

    static Optional<Bytes> step(
            Layout layout, LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction transaction) {
        Bytes start = from.isEmpty() ? StoreKeys.start(StoreKeys.ROWS) : from;
        StepRows step = StepRows.read(transaction, start, StoreKeys.start(StoreKeys.ENTRIES));
        boolean queues = layout.outboxes().areQueues(transaction.featureLevel());
        for (RawRow row : step.rows()) {
            TupleReader in = new TupleReader(row.key());
            boolean event = in.integer() == StoreKeys.EVENTS;
            String name = in.string();
            if (keeps.test(RoutingKeys.of(row.key(), in.position()))) {
                continue;
            }
            Optional<StoredOutbox> outbox = event && queues && !RefusedMessages.isOne(row.key())
                    ? layout.outboxes().find(Outboxes.outboxOf(name))
                    : Optional.empty();
            if (outbox.isPresent()) {
                Outboxes.trim(outbox.get(), row, entry, transaction);
            } else if (event) {
                RefusedMessages.trimmed(transaction, row);
                RefusedMessages.deleteEvent(transaction, row.key());
            } else {
                layout.table(name).delete(transaction, row.key(), row.row());
            }
        }
        return step.next();
    }
}
