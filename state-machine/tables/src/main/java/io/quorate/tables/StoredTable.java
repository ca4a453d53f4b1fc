package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.codec.Codec;
import io.quorate.tables.codec.CodecException;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A table as one version stores it. Every change of a row passes through here, so that the row's entries and timer change with it.
 *
 * @param exists false if a later version adds the table, which is then empty
 * @param timers whether the version has any timer
 */
record StoredTable<R extends Record>(
        Table<?, R> table, Codec<R> rows, List<Index<R>> indexes, boolean exists, boolean timers) {

    Bytes encode(R row) {
        try {
            return rows.encode(row);
        } catch (CodecException e) {
            throw new Refusal("bad value for " + table + ": " + e.getMessage());
        }
    }

    /** A failure here is not a refusal, because a replica with another build may be able to read the row. */
    R decode(Bytes value) {
        try {
            return rows.decode(value);
        } catch (CodecException e) {
            throw new IllegalStateException(
                    "a row of " + table + " cannot be read: " + Refusal.reasonOf(e) + ". Start a build whose "
                            + table.rowType.getSimpleName()
                            + " accepts every stored row, also one in which an added field is empty or zero",
                    e);
        }
    }

    /** @throws Refusal before it writes, if a unique index has the row's values for another row */
    void put(StateTransaction transaction, Bytes key, R row, Bytes value) {
        if (!indexes.isEmpty()) {
            reindex(transaction, key, row);
        }
        transaction.put(key, value);
    }

    private void reindex(StateTransaction transaction, Bytes key, R row) {
        Optional<R> old = transaction.get(key).map(this::decode);
        Bytes rowKey = StoreKeys.tail(key, table.prefix.length());
        List<Runnable> changes = new ArrayList<>();
        for (Index<R> index : indexes) {
            Optional<Bytes> before = old.flatMap(index::groupOf);
            Optional<Bytes> after = index.groupOf(row);
            if (!before.equals(after)) {
                after.ifPresent(group -> IndexEntries.checkUnique(transaction, index, group));
                before.ifPresent(group -> changes.add(() -> IndexEntries.remove(transaction, index, group, rowKey)));
                after.ifPresent(group -> changes.add(() -> IndexEntries.add(transaction, group, rowKey)));
            }
        }
        changes.forEach(Runnable::run);
    }

    void delete(StateTransaction transaction, Bytes key, Bytes value) {
        if (!indexes.isEmpty()) {
            R row = decode(value);
            Bytes rowKey = StoreKeys.tail(key, table.prefix.length());
            for (Index<R> index : indexes) {
                index.groupOf(row).ifPresent(group -> IndexEntries.remove(transaction, index, group, rowKey));
            }
        }
        if (timers) {
            transaction.timers().cancel(key);
        }
        transaction.delete(key);
    }
}
