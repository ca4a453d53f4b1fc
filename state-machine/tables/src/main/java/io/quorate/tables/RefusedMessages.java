package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Messages.Id;
import io.quorate.tables.wire.Messages.Refused;
import io.quorate.tables.wire.Messages.Resolve;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.Optional;

/** Keeps the messages that their handlers have refused, for an operator. They are the events of an outbox, so a split divides them. */
final class RefusedMessages {
    /** Bounds the time of one count. */
    static final int MAX_COUNTED = 10_000;

    private static final int PAGE_ROWS = 256;
    /** No declared outbox has a space in its name. */
    private static final Bytes PREFIX = new TupleWriter()
            .integer(StoreKeys.EVENTS)
            .string("refused messages")
            .toBytes();

    private static final Span ALL = Span.of(PREFIX, 0);

    private RefusedMessages() {}

    static void keep(StateTransaction transaction, Bytes request, long revision, long millis, Refusal refusal) {
        Bytes key = new TupleWriter()
                .raw(PREFIX)
                .string(Handler.routingKeyOf(request).utf8())
                .integer(revision)
                .toBytes();
        // The round trip replaces a lone surrogate, which a tuple cannot hold.
        String reason = Bytes.utf8(refusal.getMessage()).utf8();
        transaction.put(key, Refused.CODEC.encode(new Refused(millis, request, reason, refusal.code())));
    }

    static long count(StateView view) {
        long[] count = {0};
        ALL.scan(view, (key, row) -> ++count[0] < MAX_COUNTED);
        return count[0];
    }

    static RawPage page(StateView view, Optional<Bytes> after) {
        return after.map(tail -> ALL.after(StoreKeys.join(PREFIX, tail)))
                .orElse(ALL)
                .page(view, PAGE_ROWS, (key, row) -> row);
    }

    /** Returns the number of messages that it has found. */
    static int resolve(Resolve command, LogEntry entry, StateTransaction transaction) {
        long revision = Revisions.of(entry, transaction);
        int found = 0;
        for (Bytes tail : command.rows()) {
            Bytes key = StoreKeys.join(PREFIX, tail);
            Optional<Bytes> row = transaction.get(key);
            if (row.isPresent() && transaction.owns(RoutingKeys.of(tail, 0))) {
                transaction.delete(key);
                if (command.sendAgain()) {
                    Bytes request = Refused.CODEC.decode(row.get()).request();
                    MessageQueue.add(
                            entry, transaction, MessageQueue.head(transaction), new Id(revision, found), request);
                }
                found++;
            }
        }
        return found;
    }
}
