package io.quorate.tables.indexes;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.Span;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.Reserved.UnreadyIndex;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Changes the entries of one index, and the marks that keep it from being read. A group is the start of an entry's key: the index's
 * prefix and the row's values. Invariant: a group of a unique index is marked exactly if it has several entries.
 */
public final class IndexEntries {
    private static final int MAX_NAMED_DUPLICATES = 10;

    private final String name;
    private final boolean unique;
    private final Bytes prefix;
    private final Bytes unreadyKey;

    public IndexEntries(String name, boolean unique) {
        this.name = name;
        this.unique = unique;
        this.prefix = StoreKeys.prefix(StoreKeys.ENTRIES, name);
        this.unreadyKey = StoreKeys.unready(name);
    }

    /** Deletes all entries and marks. */
    public void drop(StateTransaction transaction) {
        transaction.deleteRange(prefix, Optional.of(TupleWriter.endOf(prefix)));
        transaction.deleteRange(unreadyKey, Optional.of(TupleWriter.endOf(unreadyKey)));
    }

    public boolean isBuilding(StateView view) {
        return view.get(unreadyKey).isPresent();
    }

    public void add(StateTransaction transaction, Bytes group, Bytes rowKey) {
        transaction.put(StoreKeys.join(group, rowKey), Bytes.EMPTY);
    }

    /** Adds a row that is older than the index, and may therefore be a duplicate. */
    public void backfill(StateTransaction transaction, Bytes group, Bytes rowKey) {
        add(transaction, group, rowKey);
        if (unique && StoreKeys.hasAtLeast(transaction, group, 2)) {
            transaction.put(mark(group), Bytes.EMPTY);
        }
    }

    public void remove(StateTransaction transaction, Bytes group, Bytes rowKey) {
        transaction.delete(StoreKeys.join(group, rowKey));
        if (unique && transaction.get(mark(group)).isPresent() && !StoreKeys.hasAtLeast(transaction, group, 2)) {
            transaction.delete(mark(group));
        }
    }

    /** Returns why a unique index takes no further entry in a group. */
    public Optional<String> conflict(StateView view, Bytes group) {
        return unique && StoreKeys.hasAtLeast(view, group, 1)
                ? Optional.of("the unique index " + name + " already has the values "
                        + StoreKeys.text(StoreKeys.tail(group, prefix.length())))
                : Optional.empty();
    }

    /** Returns why an index of the shard's version cannot be read, or empty if it can. Another shard's duplicates are no reason. */
    public Optional<UnreadyIndex> unready(StateView view) {
        boolean building = isBuilding(view);
        List<String> duplicates = new ArrayList<>();
        if (unique) {
            Span.of(unreadyKey, 0)
                    .after(unreadyKey)
                    .scan(
                            view,
                            (mark, value) -> duplicates.add(StoreKeys.text(StoreKeys.tail(mark, unreadyKey.length())))
                                    && duplicates.size() < MAX_NAMED_DUPLICATES);
        }
        return building || !duplicates.isEmpty()
                ? Optional.of(new UnreadyIndex(name, building, duplicates))
                : Optional.empty();
    }

    private Bytes mark(Bytes group) {
        return StoreKeys.join(unreadyKey, StoreKeys.tail(group, prefix.length()));
    }
}
