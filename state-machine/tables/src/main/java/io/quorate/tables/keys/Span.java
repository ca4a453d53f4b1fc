package io.quorate.tables.keys;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;

/**
 * A range of the store's keys within one table, index or outbox. Its scans hide the rows that belong to another shard.
 *
 * @param prefix that of the table, index or outbox
 * @param indexFields how many elements lie between the prefix and the row's key
 * @param to exclusive
 */
public record Span(Bytes prefix, int indexFields, Bytes from, Bytes to, boolean descending) {
    // A command can read a page, so these limits are part of every apply function and must not change.
    public static final int MAX_PAGE_ROWS = 10_000;
    static final int MAX_PAGE_BYTES = 1 << 20;
    static final int MAX_HIDDEN_ROWS = 10_000;

    public static Span of(Bytes prefix, int indexFields) {
        return new Span(prefix, indexFields, prefix, TupleWriter.endOf(prefix), false);
    }

    public Span between(Bytes newFrom, Bytes newTo) {
        return new Span(prefix, indexFields, newFrom, newTo, descending);
    }

    public Span reversed() {
        return new Span(prefix, indexFields, from, to, !descending);
    }

    public boolean contains(Bytes key) {
        return key.compareTo(from) >= 0 && key.compareTo(to) < 0;
    }

    /** Returns what is left after a key that this contains. */
    public Span after(Bytes key) {
        return descending ? between(from, key) : between(StoreKeys.successor(key), to);
    }

    /** Returns where the fields of the row's key begin in one of these keys. */
    public int rowKeyOffset(Bytes key) {
        if (indexFields == 0) {
            return prefix.length();
        }
        TupleReader in = new TupleReader(StoreKeys.tail(key, prefix.length()));
        for (int i = 0; i < indexFields; i++) {
            in.skip();
        }
        return prefix.length() + in.position();
    }

    private boolean isOwned(StateView view, Bytes key) {
        return view.owns(RoutingKeys.of(key, rowKeyOffset(key)));
    }

    private void scanAll(StateView view, StateView.Visitor visitor) {
        if (from.compareTo(to) >= 0) {
            return;
        } else if (descending) {
            view.scanReverse(from, Optional.of(to), visitor);
        } else {
            view.scan(from, Optional.of(to), visitor);
        }
    }

    public void scan(StateView view, StateView.Visitor visitor) {
        scanAll(view, (key, value) -> !isOwned(view, key) || visitor.visit(key, value));
    }

    /**
     * Reads one page, whose keys lack the prefix.
     *
     * @param limit from 1 to {@link #MAX_PAGE_ROWS}
     * @param load returns the row for a key and its value
     */
    public RawPage page(StateView view, int limit, BinaryOperator<Bytes> load) {

        class Collector implements StateView.Visitor {
            final List<RawRow> rows = new ArrayList<>();
            Optional<Bytes> next = Optional.empty();
            Bytes last = Bytes.EMPTY;
            long bytes;
            int hidden;

            @Override
            public boolean visit(Bytes key, Bytes value) {
                boolean owned = isOwned(view, key);
                if (owned ? rows.size() == limit || bytes >= MAX_PAGE_BYTES : hidden++ == MAX_HIDDEN_ROWS) {
                    next = Optional.of(last);
                    return false;
                }
                last = StoreKeys.tail(key, prefix.length());
                if (owned) {
                    Bytes row = load.apply(key, value);
                    rows.add(new RawRow(last, row));
                    bytes += key.length() + row.length();
                }
                return true;
            }
        }
        Collector page = new Collector();
        scanAll(view, page);
        return new RawPage(page.rows, page.next);
    }
}
