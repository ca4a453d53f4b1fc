package io.quorate.tables;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * Declares a table: records that are ordered by a unique key. It holds no rows, so keep it in a constant, add it to a {@link Schema}, and pass
 * it to {@link Reads} and {@link Writes}.
 *
 * <pre>{@code
 * record Order(String customer, long number, Status status) {}
 *
 * record OrderKey(String customer, long number) {}
 *
 * static final Table<OrderKey, Order> ORDERS = Table.of("orders", OrderKey.class, Order.class);
 * static final Index<Order> BY_STATUS = ORDERS.index("by-status", "status");
 * }</pre>
 *
 * @param <K> the key
 * @param <R> the row
 */
@Stable
public final class Table<K extends Record, R extends Record> {
    final Class<K> keyType;
    final Class<R> rowType;
    final Bytes prefix;
    final KeyFields<R> fields;

    private final String name;
    private final TupleCodec<K> keys;

    private Table(String name, Class<K> keyType, Class<R> rowType) {
        this.name = name;
        this.keyType = keyType;
        this.rowType = rowType;
        this.prefix = StoreKeys.prefix(StoreKeys.ROWS, name);
        this.keys = Codecs.NEWEST.key(keyType);
        KeyFields.checkRoutingField(keyType, keys.shape());
        Codecs.NEWEST.projection(rowType, keyType); // It checks that the fields have the same types in both.
        this.fields = new KeyFields<>(toString(), rowType, KeyFields.namesOf(keyType));
    }

    /**
     * Declares a table.
     *
     * @param name lower-case letters, digits and dashes. It is part of each stored key, so it stays here after a {@linkplain Schema.Builder#renameTable rename}
     * @param key a record whose fields have the names and types of some of the row's. The first is the routing key
     * @throws IllegalArgumentException if the name is malformed, or the key does not fit the row
     */
    public static <K extends Record, R extends Record> Table<K, R> of(String name, Class<K> key, Class<R> row) {
        return new Table<>(name, key, row);
    }

    /**
     * Declares an index, which orders the rows by these fields and then by their keys. It leaves out a row in which one of them is an empty
     * {@code Optional}.
     *
     * @param name as for a table, and unique among the schema's indexes
     */
    public Index<R> index(String name, String... fieldNames) {
        return new Index<>(name, this, List.of(fieldNames), false);
    }

    /**
     * Declares an index that also refuses a write which would give two rows the same values. Its first field must be the table's routing
     * field, because rows with different routing keys may be in different shards.
     */
    public Index<R> uniqueIndex(String name, String... fieldNames) {
        return new Index<>(name, this, List.of(fieldNames), true);
    }

    /**
     * Declares an outbox of this table's inserts, updates and deletions, whatever causes them. Add it to a version of the schema with {@link
     * Schema.Builder#outbox}. It also gets the rows that exist by then.
     *
     * @param name as for any outbox. Declare one for each copy of the table
     */
    public Outbox<Change<R>> changes(String name) {
        return new Outbox<>(name, Codecs.generic(Change.class, rowType), Optional.of(this));
    }

    /** Selects all rows, in the order of their keys. */
    public Range<R> all() {
        return Range.of(this);
    }

    /**
     * Selects the rows whose keys begin with these values.
     *
     * @throws IllegalArgumentException if the values do not have the types of the key's first fields
     */
    public Range<R> where(Object... firstFields) {
        return all().where(firstFields);
    }

    public String name() {
        return name;
    }

    Bytes storeKey(Record key) {
        return storeKey(key, keys, this);
    }

    /** @param codec a version's codec of the key. It and the owner give the names for a refusal */
    @SuppressWarnings("unchecked")
    Bytes storeKey(Record key, TupleCodec<?> codec, Object owner) {
        TupleWriter out = new TupleWriter().raw(prefix);
        try {
            ((TupleCodec<K>) codec).write(out, keyType.cast(key));
        } catch (CodecException e) {
            throw Refusal.of(Refusal.BAD_VALUE, "bad key for " + owner + ": " + e.getMessage());
        }
        return out.toBytes();
    }

    /** Whether the key's class can name a stored key, which it cannot if its constructor changes or rejects those values. */
    boolean canName(Bytes storeKey) {
        try {
            return storeKey(keys.decode(StoreKeys.tail(storeKey, prefix.length())))
                    .equals(storeKey);
        } catch (CodecException rejected) {
            return false;
        }
    }

    /** Does the same for the key of a row, and mostly needs no bytes for it. */
    boolean canName(Bytes storeKey, R row) {
        return fields.areKeptBy(keys, row) || canName(storeKey);
    }

    @Override
    public String toString() {
        return "table " + name;
    }
}
