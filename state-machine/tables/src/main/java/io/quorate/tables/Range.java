package io.quorate.tables;

import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.Span;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * Selects adjacent rows of a table or an index, for {@link Reads}. It begins with {@code all} or {@code where}, and may then bound the next
 * field. Immutable.
 *
 * <pre>{@code
 * ORDERS.where("ann").reversed()                // Ann's orders, the highest number first
 * BY_DATE.where("ann").from(monday).to(friday)  // those from Monday until before Friday
 * }</pre>
 *
 * @param <R> the row
 */
@Stable
public final class Range<R extends Record> {
    final Table<?, R> table;
    final Optional<Index<R>> index;
    final Span span;

    /** The key up to the last of the fixed fields, and the number of those. */
    private final Bytes fixed;

    private final int fixedFields;

    private Range(Table<?, R> table, Optional<Index<R>> index, Span span, Bytes fixed, int fixedFields) {
        this.table = table;
        this.index = index;
        this.span = span;
        this.fixed = fixed;
        this.fixedFields = fixedFields;
    }

    static <R extends Record> Range<R> of(Table<?, R> table) {
        return new Range<>(table, Optional.empty(), Span.of(table.prefix, 0), table.prefix, 0);
    }

    static <R extends Record> Range<R> of(Index<R> index) {
        Span span = Span.of(index.prefix, index.fields.names().size());
        return new Range<>(index.table, Optional.of(index), span, index.prefix, 0);
    }

    Range<R> where(Object... values) {
        Bytes prefix = fixed;
        for (int i = 0; i < values.length; i++) {
            prefix = fields().append(prefix, i, values[i]);
        }
        return new Range<>(table, index, span.between(prefix, TupleWriter.endOf(prefix)), prefix, values.length);
    }

    /**
     * Keeps the rows in which the next field is at least this value.
     *
     * @throws IllegalArgumentException if there is no further field, or it has another type
     */
    public Range<R> from(Object inclusive) {
        return with(span.between(fields().append(fixed, fixedFields, inclusive), span.to()));
    }

    /**
     * Keeps the rows in which the next field is less than this value.
     *
     * @throws IllegalArgumentException if there is no further field, or it has another type
     */
    public Range<R> to(Object exclusive) {
        return with(span.between(span.from(), fields().append(fixed, fixedFields, exclusive)));
    }

    /** Selects the same rows in the opposite order. */
    public Range<R> reversed() {
        return with(span.reversed());
    }

    /** Returns the routing key of all its rows, if {@code where} has fixed that. */
    Optional<Bytes> routingKey() {
        boolean fixesIt = fixedFields > 0
                && fields().names().get(0).equals(table.fields.names().get(0));
        return fixesIt ? Optional.of(RoutingKeys.of(fixed, span.prefix().length())) : Optional.empty();
    }

    /** Returns the routing key if {@code where} has fixed it as a later field of an index. */
    Optional<Bytes> laterRoutingKey() {
        int position = fields().names().indexOf(table.fields.names().get(0));
        if (position < 1 || position >= fixedFields) {
            return Optional.empty();
        }
        Bytes values = StoreKeys.tail(fixed, span.prefix().length());
        TupleReader in = new TupleReader(values);
        for (int i = 0; i < position; i++) {
            in.skip();
        }
        return Optional.of(RoutingKeys.of(values, in.position()));
    }

    /** Returns the bounds of the routing key, of which there may be none. It is empty if {@code where} has fixed that key. */
    Optional<KeyInterval> interval() {
        int position = fields().names().indexOf(table.fields.names().get(0));
        if (position >= 0 && position < fixedFields) {
            return Optional.empty();
        }
        boolean next = position == fixedFields;
        return Optional.of(
                new KeyInterval(bound(span.from(), fixed, next), bound(span.to(), TupleWriter.endOf(fixed), next)));
    }

    private Optional<Bytes> bound(Bytes end, Bytes unbounded, boolean ofRoutingKey) {
        return ofRoutingKey && !end.equals(unbounded)
                ? Optional.of(StoreKeys.tail(end, fixed.length()))
                : Optional.empty();
    }

    private KeyFields<R> fields() {
        return index.map(present -> present.fields).orElse(table.fields);
    }

    private Range<R> with(Span other) {
        return new Range<>(table, index, other, fixed, fixedFields);
    }
}
