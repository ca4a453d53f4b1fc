package io.quorate.tables;

import io.quorate.tables.indexes.IndexEntries;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.Catalog;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * Declares a second order of a table's rows, which each write keeps up to date. {@link Table#index} and {@link Table#uniqueIndex} create
 * one. Each shard indexes its own rows, so an index that does not begin with the routing field is for a {@linkplain Schema.Builder#queryAll
 * query on all shards}.
 *
 * <p>If a later version adds the index, each shard builds it in steps after the upgrade, while it serves. Until then a read of the index is
 * refused; see {@link Reads#isReady}. A new unique index also stays unready while older rows have equal values. The refusal names them, and
 * the index becomes ready once commands have changed or deleted those rows.
 *
 * @param <R> the row
 */
@Stable
public final class Index<R extends Record> {
    final Table<?, R> table;
    final boolean unique;
    final Bytes prefix;
    final IndexEntries entries;
    final KeyFields<R> fields;

    private final String name;

    Index(String name, Table<?, R> table, List<String> fieldNames, boolean unique) {
        this.name = name;
        this.table = table;
        this.unique = unique;
        this.prefix = StoreKeys.prefix(StoreKeys.ENTRIES, name);
        this.entries = new IndexEntries(name, unique);
        if (fieldNames.isEmpty()) {
            throw new IllegalArgumentException(this + " needs a field");
        }
        this.fields = new KeyFields<>(toString(), table.rowType, fieldNames);
        String routingField = table.fields.names().get(0);
        if (unique && !fieldNames.get(0).equals(routingField)) {
            throw new IllegalArgumentException("the unique " + this + " must begin with the routing field "
                    + routingField + ", because a split may put other rows into different shards");
        }
    }

    /** Selects all rows that the index has, in its order. */
    public Range<R> all() {
        return Range.of(this);
    }

    /**
     * Selects the rows that have these values in the index's first fields. For an {@code Optional} field, pass the value itself.
     *
     * @throws IllegalArgumentException if the values do not have the types of those fields
     */
    public Range<R> where(Object... firstFields) {
        return all().where(firstFields);
    }

    public String name() {
        return name;
    }

    /** Returns the part of the row's entry before the row's key, or empty if the row has no entry. */
    Optional<Bytes> groupOf(R row) {
        return fields.hasEmptyOptional(row) ? Optional.empty() : Optional.of(fields.keyOf(prefix, row));
    }

    /** Returns the group of the values in a row's bytes. It differs from {@link #groupOf} if the row's constructor changes them. */
    Bytes storedGroupOf(Bytes row) {
        return fields.storedKeyOf(prefix, row);
    }

    Catalog.IndexInfo info() {
        return new Catalog.IndexInfo(name, table.name(), fields.names(), unique);
    }

    @Override
    public String toString() {
        return "index " + name;
    }
}
