package io.quorate.tables;

import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.wire.OmittedFields;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Finds the rows that a request names in {@link Request#rowKeys}. Immutable. */
final class RowKeys {
    private final Map<Class<?>, List<Table<?, ?>>> tablesByKey;

    RowKeys(Collection<Table<?, ?>> tables) {
        this.tablesByKey = tables.stream().collect(Collectors.groupingBy(table -> table.keyType));
    }

    /** Returns the store's keys for {@link Request#rowKeys}, in each table that has such a key. */
    List<Bytes> storeKeys(Request<?> request) {
        List<Bytes> keys = new ArrayList<>();
        for (Record key : request.rowKeys()) {
            tablesOf(key).forEach(table -> keys.add(storeKey(table, key)));
        }
        return keys;
    }

    /** Returns the routing key of a request's first field, and those of its rows. */
    List<Bytes> routingKeys(Bytes first, Request<?> request) {
        List<Bytes> keys = new ArrayList<>(List.of(first));
        for (Record key : request.rowKeys()) {
            Table<?, ?> table = tablesOf(key).get(0);
            keys.add(RoutingKeys.of(storeKey(table, key), table.prefix.length()));
        }
        return keys;
    }

    private static Bytes storeKey(Table<?, ?> table, Record key) {
        try {
            return table.storeKey(key);
        } catch (Refusal bad) {
            throw new IllegalArgumentException(bad.getMessage(), bad);
        }
    }

    private List<Table<?, ?>> tablesOf(Record key) {
        List<Table<?, ?>> tables = tablesByKey.get(key.getClass());
        if (tables == null) {
            throw new IllegalArgumentException(
                    "rowKeys() has returned a " + key.getClass().getSimpleName() + ", which is the key of no table");
        }
        return tables;
    }

    /** Returns the keys of the rows that a command names, and none if it is malformed. */
    static List<Bytes> rowsOf(Schema schema, Bytes command) {
        TupleReader in = OmittedFields.readerOf(command);
        try {
            Handler<?, ?> handler = schema.newest().command(in.string());
            return handler.namesRows() ? schema.rowKeys().storeKeys(handler.decode(in)) : List.of();
        } catch (IllegalArgumentException malformed) {
            return List.of();
        }
    }
}
