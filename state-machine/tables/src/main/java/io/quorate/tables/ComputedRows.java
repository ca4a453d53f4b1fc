package io.quorate.tables;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/** Shows the state to readers that have only the catalog, such as an export: each row without its stamp, and after its backfills. */
record ComputedRows(Layout layout, StateView stored) implements StateView {
    private static final Bytes ROWS = StoreKeys.start(StoreKeys.ROWS);

    static StateView of(Layout layout, StateView stored) {
        return layout.backfilled().isEmpty() ? stored : new ComputedRows(layout, stored);
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        return stored.get(key).map(value -> computed(key, value));
    }

    @Override
    public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
        stored.scan(from, to, (key, value) -> visitor.visit(key, computed(key, value)));
    }

    @Override
    public boolean owns(Bytes routingKey) {
        return stored.owns(routingKey);
    }

    private Bytes computed(Bytes key, Bytes value) {
        return key.startsWith(ROWS)
                ? layout.table(new TupleReader(StoreKeys.tail(key, ROWS.length())).string())
                        .computed(value)
                : value;
    }
}
