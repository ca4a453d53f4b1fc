package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.keys.MustHaltException;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.Correction;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.tables.wire.RowQuery;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/** Checks and applies a {@link Correction}. A stored row keeps its timer, and a deleted one loses it, as in a handler. */
final class Corrections {
    private Corrections() {}

    /** @throws CodecException if no state would accept the command */
    static void validate(Layout layout, Correction correction) {
        layout.table(correction.table());
        RoutingKeys.of(correction.key(), 0);
    }

    /** Finds an unreadable row before its correction is logged, because applying that would halt every replica. */
    static RowQuery.Checked check(StoredTable<?> stored, RowQuery.Check check, StateView view) {
        Optional<Bytes> value = view.get(StoreKeys.join(stored.table().prefix, check.key()))
                .filter(any -> view.owns(RoutingKeys.of(check.key(), 0)));
        try {
            if (!stored.indexes().isEmpty()) {
                value.ifPresent(stored::decode);
            }
            value = value.map(stored::computed);
        } catch (MustHaltException e) {
            return new RowQuery.Checked(Optional.empty(), Optional.of(e.getMessage()), Optional.empty());
        }
        try {
            check.replacement().ifPresent(row -> construct(stored, check.key(), row));
            return new RowQuery.Checked(value, Optional.empty(), Optional.empty());
        } catch (CodecException e) {
            // This text is never logged, so it may quote any exception of the constructor.
            String cause = Optional.ofNullable(e.getCause())
                    .map(Throwable::getMessage)
                    .filter(message -> !e.getMessage().contains(message))
                    .map(message -> ": " + Bytes.utf8(message).utf8())
                    .orElse("");
            return new RowQuery.Checked(value, Optional.empty(), Optional.of(e.getMessage() + cause));
        }
    }

    /** @throws Refusal with a code other than {@link Refusal#BAD_REQUEST}, which is that of a shard below feature level 13 */
    static <R extends Record> Bytes apply(StoredTable<R> stored, Correction correction, Emitting changes) {
        StateTransaction transaction = changes.transaction();
        if (!transaction.owns(RoutingKeys.of(correction.key(), 0))) {
            throw Refusal.of(Refusal.WRONG_SHARD, "the row belongs to another shard; name the route");
        }
        Bytes key = StoreKeys.join(stored.table().prefix, correction.key());
        Optional<Bytes> value = transaction.get(key);
        if (!value.map(stored::computed).map(StoreKeys::fingerprint).equals(correction.expected())) {
            throw Refusal.of(Correction.ROW_CHANGED, "the row has changed since it was shown");
        }
        if (correction.row().isEmpty()) {
            value.ifPresent(present -> changes.write(stored, key, () -> stored.delete(transaction, key, present)));
            return Bytes.EMPTY;
        }
        R row;
        try {
            row = construct(stored, correction.key(), correction.row().get());
        } catch (CodecException e) {
            throw Refusal.of(Refusal.BAD_VALUE, Refusal.reasonOf(e));
        }
        Bytes fields = stored.encode(row);
        changes.write(stored, key, () -> stored.put(transaction, key, row, fields));
        return fields;
    }

    private static <R extends Record> R construct(StoredTable<R> stored, Bytes key, Bytes fields) {
        R row = stored.rows().decode(fields);
        Bytes constructed = stored.table().fields.keyOf(Bytes.EMPTY, row);
        if (!constructed.equals(key)) {
            throw new CodecException("the row's constructor changes its key "
                    + stored.codecs()
                            .namesOf(
                                    stored.table().rowType,
                                    stored.table().fields.names()) + " to " + StoreKeys.text(constructed));
        }
        return row;
    }
}
