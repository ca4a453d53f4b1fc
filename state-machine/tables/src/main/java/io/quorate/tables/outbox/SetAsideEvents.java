package io.quorate.tables.outbox;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.keys.Span;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.OutboxRequests.Resolve;
import io.quorate.tables.wire.OutboxRequests.SetAside;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.StoredEvent;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.Optional;

/** The events that have failed too often, as an operator lists and settles them. */
final class SetAsideEvents {
    private SetAsideEvents() {}

    static Bytes rowOf(long atMillis, int attempts, String reason, Bytes stored) {
        return SetAside.CODEC.encode(new SetAside(atMillis, attempts, reason, stored));
    }

    static RawPage page(StoredOutbox outbox, Optional<Bytes> after, StateView view) {
        Span all = Span.of(outbox.setAside(), 0);
        return after.map(tail -> all.after(StoreKeys.join(outbox.setAside(), tail)))
                .orElse(all)
                .page(view, OutboxRequests.MAX_EVENTS, (_, row) -> {
                    if (ReadyEvents.fitsAnswer(row)) {
                        return row;
                    }
                    SetAside kept = SetAside.CODEC.decode(row);
                    return rowOf(kept.atMillis(), kept.attempts(), kept.reason(), Bytes.EMPTY);
                });
    }

    /** Returns the number of events that it has found. */
    static int resolve(
            StoredOutbox outbox, Resolve command, LogEntry entry, Emitter emitter, StateTransaction transaction) {
        OutboxLoad load = emitter.load(outbox);
        int found = 0;
        for (EventKey event : command.events()) {
            Bytes key = outbox.setAsideKey(event);
            Optional<Bytes> row = transaction.get(key);
            if (row.isEmpty() || !outbox.isOwned(transaction, event.key())) {
                continue;
            }
            transaction.delete(key);
            load.countSetAside(-1, key, row.get());
            found++;
            if (command.sendAgain()) {
                StoredEvent stored =
                        StoredEvent.decode(SetAside.CODEC.decode(row.get()).stored());
                if (outbox.source().isPresent()) {
                    Captures.resend(outbox, event.key(), stored.value(), emitter, transaction);
                } else {
                    emitter.add(outbox, event.key(), stored.resent(event).encode());
                }
            }
        }
        load.storeUnlessEmpty(transaction, entry.timestampMillis());
        return found;
    }
}
