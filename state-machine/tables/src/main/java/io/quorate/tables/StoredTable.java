package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.keys.MustHaltException;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.migrations.Backfill;
import io.quorate.tables.migrations.Migration;
import io.quorate.tables.outbox.Captures;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.VersionSupport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A table as one version stores it. Every change of a row passes through here, so that the row's entries and timer change with it.
 *
 * @param name the table's name in this version
 * @param codecs those of this version, for the names of fields
 * @param exists false if a later version adds the table, which is then empty
 * @param timers whether the version has any timer
 * @param backfills those up to this version, the oldest first
 * @param captures the names of the outboxes that get its changes
 */
record StoredTable<R extends Record>(
        Table<?, R> table,
        String name,
        Codecs codecs,
        TupleCodec<?> keys,
        TupleCodec<R> rows,
        List<Index<R>> indexes,
        boolean exists,
        boolean timers,
        List<Backfill<R>> backfills,
        List<String> captures) {

    /** Names the table in a refusal, which must be the same in a build that knows no later name. */
    @Override
    public String toString() {
        return "table " + name;
    }

    Bytes storeKey(Record key) {
        return table.storeKey(key, keys, this);
    }

    Bytes encode(R row) {
        try {
            return rows.encode(row);
        } catch (CodecException e) {
            throw Refusal.of(Refusal.BAD_VALUE, "bad value for " + this + ": " + e.getMessage());
        }
    }

    R decode(Bytes value) {
        return decodeFields(computed(value));
    }

    /** Returns the fields of a stored row, after the backfills that it still needs. */
    Bytes computed(Bytes value) {
        if (backfills.isEmpty()) {
            return value;
        }
        Bytes fields = Backfill.fieldsOf(value);
        for (Backfill<R> backfill : backfills) {
            if (backfill.isDue(value)) {
                fields = backfill.apply(decodeFields(fields));
            }
        }
        return fields;
    }

    /** Describes the work that stores each row as the latest backfill computes it. */
    Migration.Rewrite rewrites() {
        Backfill<R> latest = latestBackfill().orElseThrow();
        return new Migration.Rewrite(table.name(), latest.version(), (transaction, row) -> {
            if (latest.isDue(row.row())) {
                rewrite(transaction, row.key(), row.row(), true);
            }
        });
    }

    Optional<Backfill<R>> latestBackfill() {
        return backfills.isEmpty() ? Optional.empty() : Optional.of(backfills.get(backfills.size() - 1));
    }

    private R decodeFields(Bytes value) {
        return read(new TupleReader(value));
    }

    /** A failure here is not a refusal, because a replica with another build may be able to read the row. */
    R read(TupleReader fields) {
        try {
            R row = rows.read(fields);
            fields.end();
            return row;
        } catch (CodecException e) {
            throw new MustHaltException(
                    "a row of " + table + " cannot be read: " + Refusal.reasonOf(e) + ". Start a build whose "
                            + table.rowType.getSimpleName()
                            + " accepts every stored row, also one in which an added field is empty or zero",
                    e);
        }
    }

    /** @throws Refusal before it writes, if a unique index has the row's values for another row, or the row would not be found again */
    void put(StateTransaction transaction, Bytes key, R row, Bytes value) {
        if (distrustsConstructors(transaction)) {
            checkFoundAgain(transaction, key, row, value);
        }
        if (!indexes.isEmpty()) {
            reindex(transaction, key, row);
        }
        transaction.put(key, latestBackfill().map(latest -> latest.stamp(value)).orElse(value));
    }

    /**
     * Stores a row as it is read, and its entries accordingly. If a write of it would be refused, as for a duplicate, it keeps its bytes: reads
     * still compute it, and {@link RowCheck} reports it if they cannot find it.
     *
     * @param mayMove whether the row goes to the key that its constructor now gives it, if that is free
     */
    void rewrite(StateTransaction transaction, Bytes key, Bytes value, boolean mayMove) {
        R row = decode(value);
        Bytes newKey = table.fields.keyOf(table.prefix, row);
        if (!captures.isEmpty() && (!newKey.equals(key) || isChangedByConstructor(row, value))) {
            captures.forEach(outbox -> Captures.requireReset(outbox, transaction));
        }
        if (newKey.equals(key)) {
            tryPut(transaction, key, row);
        } else if (mayMove && canMove(transaction, key, newKey)) {
            // The old entries go first, because a unique index would take them for those of a duplicate.
            Bytes rowKey = StoreKeys.tail(key, table.prefix.length());
            List<Runnable> undo = new ArrayList<>();
            for (Index<R> index : indexes) {
                storedGroupOfEntry(transaction, index, row, value, rowKey).ifPresent(group -> {
                    index.entries.remove(transaction, group, rowKey);
                    undo.add(() -> index.entries.backfill(transaction, group, rowKey));
                });
            }
            if (tryPut(transaction, newKey, row)) {
                transaction.delete(key);
                captures.forEach(
                        outbox -> Captures.moved(outbox, RoutingKeys.of(key, table.prefix.length()), transaction));
            } else {
                undo.forEach(Runnable::run);
            }
        }
    }

    private boolean isChangedByConstructor(R row, Bytes value) {
        try {
            return !rows.encode(row).equals(computed(value));
        } catch (CodecException staysAsItIs) {
            return false;
        }
    }

    /** A timer has its row's key as its id, and can be neither read nor renamed. */
    private boolean canMove(StateView view, Bytes from, Bytes to) {
        return !timers
                && view.owns(RoutingKeys.of(from, table.prefix.length()))
                && view.owns(RoutingKeys.of(to, table.prefix.length()))
                && view.get(to).isEmpty();
    }

    private boolean tryPut(StateTransaction transaction, Bytes key, R row) {
        try {
            put(transaction, key, row, encode(row));
            return true;
        } catch (Refusal refused) {
            return false;
        }
    }

    /** Adds an older row to a new index. Its bytes then have the values of its entry, so that any later constructor finds that. */
    void addToIndex(StateTransaction transaction, Index<R> index, Bytes key, Bytes value) {
        R row = decode(value);
        if (distrustsConstructors(transaction)
                && !index.fields.keyOf(index.prefix, row).equals(index.storedGroupOf(Backfill.fieldsOf(value)))) {
            rewrite(transaction, key, value, false);
        }
        index.groupOf(row)
                .ifPresent(group ->
                        index.entries.backfill(transaction, group, StoreKeys.tail(key, table.prefix.length())));
    }

    /** Returns why a stored row is not found by the values that it has when it is read. */
    Optional<String> misplacement(StateView view, Bytes key, Bytes value) {
        R row = decode(value);
        if (!table.fields.keyOf(table.prefix, row).equals(key)) {
            return Optional.of("the constructor of " + table.rowType.getSimpleName() + " changes its key");
        } else if (!table.canName(key)) {
            return Optional.of("the constructor of " + table.keyType.getSimpleName() + " changes or rejects its key");
        }
        Bytes rowKey = StoreKeys.tail(key, table.prefix.length());
        return indexes.stream()
                .filter(index ->
                        !storedGroupOfEntry(view, index, row, value, rowKey).equals(index.groupOf(row)))
                .filter(index -> !index.entries.isBuilding(view))
                .findFirst()
                .map(index ->
                        "the constructor of " + table.rowType.getSimpleName() + " changes its fields in " + index);
    }

    /** Release 0.7 assumes that no constructor changes a value, and its replicas must write the same rows. It has no backfills. */
    private boolean distrustsConstructors(StateTransaction transaction) {
        return transaction.featureLevel() >= VersionSupport.KEY_CHECKS || !backfills.isEmpty();
    }

    /** A constructor runs again at each read. It may normalize a value, but a second run must not change a key. */
    private void checkFoundAgain(StateTransaction transaction, Bytes key, R row, Bytes value) {
        if (rows.keeps(row) && table.canName(key, row)) {
            return;
        }
        R again;
        try {
            again = rows.decode(value);
        } catch (CodecException e) {
            throw stranded(table.rowType, "rejects the row as it would be stored: " + Refusal.reasonOf(e));
        }
        if (!table.fields.keyOf(table.prefix, again).equals(key)) {
            throw stranded(
                    table.rowType,
                    "changes the key " + codecs.namesOf(table.rowType, table.fields.names())
                            + " each time the row is read");
        } else if (!table.canName(key) && transaction.get(key).isEmpty()) {
            throw stranded(table.keyType, "changes or rejects the row's key; give both records the same rule");
        }
        for (Index<R> index : indexes) {
            if (!index.groupOf(again).equals(index.groupOf(row))) {
                throw stranded(table.rowType, "changes the fields of " + index + " each time the row is read");
            }
        }
    }

    private Refusal stranded(Class<?> type, String problem) {
        String owner = type == table.rowType ? "row" : "key";
        return Refusal.of(Refusal.BAD_VALUE, "bad value for " + this + ": the " + owner + "'s constructor " + problem);
    }

    /** Returns the group in which a stored row has its entry. An earlier build's constructor may have left values that this one changes. */
    private Optional<Bytes> groupOfEntry(
            StateTransaction transaction, Index<R> index, R row, Bytes value, Bytes rowKey) {
        return distrustsConstructors(transaction)
                ? storedGroupOfEntry(transaction, index, row, value, rowKey)
                : index.groupOf(row);
    }

    private Optional<Bytes> storedGroupOfEntry(StateView view, Index<R> index, R row, Bytes value, Bytes rowKey) {
        Optional<Bytes> group = index.groupOf(row);
        Bytes stored = index.storedGroupOf(Backfill.fieldsOf(value));
        if (group.equals(Optional.of(stored))) {
            return group;
        }
        return Stream.concat(Stream.of(stored), group.stream())
                .filter(each -> view.get(StoreKeys.join(each, rowKey)).isPresent())
                .findFirst();
    }

    private void reindex(StateTransaction transaction, Bytes key, R row) {
        Optional<Bytes> oldValue = transaction.get(key);
        Optional<R> old = oldValue.map(this::decode);
        Bytes rowKey = StoreKeys.tail(key, table.prefix.length());
        List<Runnable> changes = new ArrayList<>();
        for (Index<R> index : indexes) {
            Optional<Bytes> before =
                    old.flatMap(oldRow -> groupOfEntry(transaction, index, oldRow, oldValue.get(), rowKey));
            Optional<Bytes> after = index.groupOf(row);
            if (!before.equals(after)) {
                after.flatMap(group -> index.entries.conflict(transaction, group))
                        .ifPresent(conflict -> {
                            throw Refusal.of(Refusal.DUPLICATE_VALUE, conflict);
                        });
                before.ifPresent(group -> changes.add(() -> index.entries.remove(transaction, group, rowKey)));
                after.ifPresent(group -> changes.add(() -> index.entries.add(transaction, group, rowKey)));
            }
        }
        changes.forEach(Runnable::run);
    }

    void delete(StateTransaction transaction, Bytes key, Bytes value) {
        if (!indexes.isEmpty()) {
            R row = decode(value);
            Bytes rowKey = StoreKeys.tail(key, table.prefix.length());
            for (Index<R> index : indexes) {
                groupOfEntry(transaction, index, row, value, rowKey)
                        .ifPresent(group -> index.entries.remove(transaction, group, rowKey));
            }
        }
        if (timers) {
            transaction.timers().cancel(key);
        }
        transaction.delete(key);
    }
}
