package io.quorate.tables;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.Span;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.tables.wire.RowQuery;
import io.quorate.tables.wire.RowQuery.Condition;
import io.quorate.wal.log.Bytes;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Answers one {@link RowQuery}. It compares the encoded fields, so a step runs no constructor unless a backfill is due. */
final class RowQueries {
    private static final int MAX_STEP_KEYS = 20_000;
    private static final int MAX_STEP_BYTES = 8 << 20;
    private static final int MAX_PAGE_BYTES = 1 << 20;
    private static final TupleCodec<Object> DECIMALS = TupleCodec.of(Shape.Scalar.DECIMAL);

    private final StateView view;
    private final StoredTable<?> stored;
    private final List<Condition> conditions;
    private final Span span;
    private int readKeys;
    private long readBytes;
    private long answerBytes;
    private Optional<Bytes> next = Optional.empty();

    private RowQueries(Layout layout, RowQuery.Filter filter, Optional<Bytes> after, StateView view) {
        this.view = view;
        this.stored = layout.table(filter.table());
        this.conditions = filter.conditions();
        Span all = filter.index().map(name -> entries(layout, name)).orElse(Span.of(stored.table().prefix, 0));
        Bytes start = StoreKeys.join(all.prefix(), filter.prefix());
        Span range = all.between(start, TupleWriter.endOf(start));
        Optional<Bytes> last = after.map(key -> StoreKeys.join(all.prefix(), key));
        if (last.isPresent() && !range.contains(last.get())) {
            throw new CodecException("the key to continue after is outside the range");
        }
        this.span = last.map(range::after).orElse(range);
    }

    static Bytes answer(Layout layout, Bytes query, StateView view) {
        RowQuery.Question question = RowQuery.decode(query).question();
        return switch (question) {
            case RowQuery.Find find ->
                RawPage.CODEC.encode(new RowQueries(layout, find.filter(), find.after(), view).find(find.limit()));
            case RowQuery.Count count ->
                RowQuery.Counted.CODEC.encode(
                        new RowQueries(layout, count.filter(), count.after(), view).count(count.field()));
            case RowQuery.Check check ->
                RowQuery.Checked.CODEC.encode(Corrections.check(layout.table(check.table()), check, view));
        };
    }

    /** A unique index with duplicates has all its entries, and an operator needs it to find them. */
    private Span entries(Layout layout, String name) {
        Index<?> index = stored.indexes().stream()
                .filter(each -> each.name().equals(name))
                .findAny()
                .orElseThrow(() -> layout.unknown("index", name));
        if (index.entries.isBuilding(view)) {
            throw new CodecException(index + " is being built");
        }
        return Span.of(index.prefix, index.fields.names().size());
    }

    private RawPage find(int limit) {
        List<RawRow> rows = new ArrayList<>();
        step(true, (key, row) -> {
            rows.add(new RawRow(StoreKeys.tail(key, span.prefix().length()), row));
            answerBytes += key.length() + row.length();
            return rows.size() < limit && answerBytes < MAX_PAGE_BYTES;
        });
        return new RawPage(rows, next);
    }

    private RowQuery.Counted count(Optional<Integer> field) {
        Map<Bytes, long[]> counts = new HashMap<>();
        step(field.isPresent() || !conditions.isEmpty(), (key, row) -> {
            Bytes value = field.isPresent() ? element(row, field.get()) : Bytes.EMPTY;
            long[] count = counts.get(value);
            if (count == null) {
                count = new long[1];
                counts.put(value.compact(), count);
                answerBytes += value.length();
            }
            count[0]++;
            return counts.size() <= RowQuery.MAX_GROUPS && answerBytes <= RowQuery.MAX_GROUP_BYTES;
        });
        Map<Bytes, Long> groups = new HashMap<>();
        counts.forEach((value, count) -> groups.put(value, count[0]));
        return new RowQuery.Counted(groups, next);
    }

    /**
     * Visits the matching rows, until the visitor returns false or the step has read enough. The keys of other shards count as read.
     *
     * @param readsFields false if neither the visitor nor a condition does, which saves a lookup for each entry of an index
     */
    private void step(boolean readsFields, StateView.Visitor visitor) {
        view.scan(span.from(), Optional.of(span.to()), (key, value) -> {
            boolean wanted = true;
            int rowKey = span.rowKeyOffset(key);
            readBytes += key.length() + value.length();
            if (view.owns(RoutingKeys.of(key, rowKey))) {
                Bytes row = readsFields
                        ? stored.computed(span.indexFields() == 0 ? value : load(StoreKeys.tail(key, rowKey)))
                        : Bytes.EMPTY;
                wanted = !matches(row) || visitor.visit(key, row);
            }
            if (!wanted || ++readKeys == MAX_STEP_KEYS || readBytes >= MAX_STEP_BYTES) {
                next = Optional.of(StoreKeys.tail(key, span.prefix().length()));
            }
            return next.isEmpty();
        });
    }

    private Bytes load(Bytes rowKey) {
        Bytes row = view.get(StoreKeys.join(stored.table().prefix, rowKey))
                .orElseThrow(() -> new IllegalStateException("an index entry of " + stored.table() + " has no row"));
        readBytes += row.length();
        return row;
    }

    private boolean matches(Bytes row) {
        for (Condition condition : conditions) {
            Bytes value = element(row, condition.field());
            boolean equal = value.isEmpty()
                    ? condition.zero()
                    : value.equals(condition.value()) || condition.decimal() && isSameNumber(value, condition.value());
            if (!equal) {
                return false;
            }
        }
        return true;
    }

    private static boolean isSameNumber(Bytes stored, Bytes wanted) {
        return !new TupleReader(stored).nil()
                && ((BigDecimal) DECIMALS.decode(stored)).compareTo((BigDecimal) DECIMALS.decode(wanted)) == 0;
    }

    /** Returns no bytes if the row leaves the field out. */
    private static Bytes element(Bytes row, int field) {
        TupleReader in = new TupleReader(row);
        int start = 0;
        for (int i = 0; i <= field; i++) {
            if (!in.hasNext()) {
                return Bytes.EMPTY;
            }
            start = in.position();
            in.skip();
        }
        return row.slice(start, in.position() - start);
    }
}
