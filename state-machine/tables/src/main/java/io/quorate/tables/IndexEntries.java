package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Reserved.UnreadyIndex;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * Changes the entries of indexes, and the marks that keep an index from being read. A group is the start of an entry's key: the index's
 * prefix and the row's values. Invariant: a group of a unique index is marked exactly if it has several entries.
 */
final class IndexEntries {
    private static final int MAX_NAMED_DUPLICATES = 10;

    private IndexEntries() {}

    static void add(StateTransaction transaction, Bytes group, Bytes rowKey) {
        transaction.put(StoreKeys.join(group, rowKey), Bytes.EMPTY);
    }

    /** Adds a row that is older than the index, and may therefore be a duplicate. */
    static void backfill(StateTransaction transaction, Index<?> index, Bytes group, Bytes rowKey) {
        add(transaction, group, rowKey);
        if (index.unique && hasAtLeast(transaction, group, 2)) {
            transaction.put(mark(index, group), Bytes.EMPTY);
        }
    }

    static void remove(StateTransaction transaction, Index<?> index, Bytes group, Bytes rowKey) {
        transaction.delete(StoreKeys.join(group, rowKey));
        if (index.unique && transaction.get(mark(index, group)).isPresent() && !hasAtLeast(transaction, group, 2)) {
            transaction.delete(mark(index, group));
        }
    }

    static void checkUnique(StateView view, Index<?> index, Bytes group) {
        if (index.unique && hasAtLeast(view, group, 1)) {
            throw Refusal.of(
                    Refusal.DUPLICATE_VALUE,
                    "the unique " + index + " already has the values "
                            + text(StoreKeys.tail(group, index.prefix.length())));
        }
    }

    /** Returns why an index of the shard's version cannot be read, or empty if it can. Another shard's duplicates are no reason. */
    static Optional<UnreadyIndex> unready(StateView view, Index<?> index) {
        boolean building = view.get(index.unreadyKey).isPresent();
        List<String> duplicates = new ArrayList<>();
        if (index.unique) {
            Span.of(index.unreadyKey, 0)
                    .after(index.unreadyKey)
                    .scan(
                            view,
                            (mark, value) -> duplicates.add(text(StoreKeys.tail(mark, index.unreadyKey.length())))
                                    && duplicates.size() < MAX_NAMED_DUPLICATES);
        }
        return building || !duplicates.isEmpty()
                ? Optional.of(new UnreadyIndex(index.name(), building, duplicates))
                : Optional.empty();
    }

    /** Whether this many keys begin with the elements of a tuple. */
    static boolean hasAtLeast(StateView view, Bytes prefix, int count) {
        int[] found = {0};
        view.scan(prefix, Optional.of(TupleWriter.endOf(prefix)), (key, value) -> ++found[0] < count);
        return found[0] == count;
    }

    private static Bytes mark(Index<?> index, Bytes group) {
        return StoreKeys.join(index.unreadyKey, StoreKeys.tail(group, index.prefix.length()));
    }

    /** Shows strings, numbers and UUIDs as text, and the rare other values as the hexadecimal form of their element. */
    static String text(Bytes tuple) {
        StringJoiner values = new StringJoiner(", ", "(", ")");
        for (TupleReader in = new TupleReader(tuple); in.hasNext(); ) {
            int start = in.position();
            in.skip();
            Bytes element = tuple.slice(start, in.position() - start);
            try {
                values.add(CodecException.quote(RoutingKeys.of(element, 0).utf8()));
            } catch (CodecException other) {
                values.add("0x" + HexFormat.of().formatHex(element.toArray()));
            }
        }
        return values.toString();
    }
}
