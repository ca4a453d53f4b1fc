package io.quorate.tests.tables;

import io.quorate.tables.Index;
import io.quorate.tables.Outbox;
import io.quorate.tables.Reads;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import java.util.List;

/** An application whose requests use a second routing key in every way, and name it only if they are told to. */
final class Depot extends TableApplication {
    record Stock(int depot, long count) {}

    record Key(int depot) {}

    enum Use {
        GET,
        WHERE,
        INDEX,
        ALL,
        PUT,
        DELETE,
        EMIT
    }

    sealed interface Call<R> extends Request<R> {}

    /** Adds one to its depot's count, and then uses the other depot. */
    record Change(int depot, int other, Use use, boolean named) implements Call<Long> {
        @Override
        public List<Key> rowKeys() {
            return named ? List.of(new Key(other)) : List.of();
        }
    }

    record Look(int depot, int other, Use use) implements Call<Long> {}

    record Find(int depot) implements Call<Long> {}

    static final Table<Key, Stock> STOCK = Table.of("stock", Key.class, Stock.class);
    static final Index<Stock> BY_COUNT = STOCK.index("by-count", "count", "depot");
    static final Outbox<Stock> ALERTS = Outbox.of("alerts", Stock.class);

    static final Schema SCHEMA = schema("depot");

    static Schema schema(String name) {
        return Schema.builder(name, Call.class)
                .table(STOCK)
                .index(BY_COUNT)
                .outbox(ALERTS)
                .allowImports()
                .command(Change.class, Depot::change)
                .query(Look.class, (it, state) -> read(state, it.other(), it.use()))
                .queryAll(Find.class, (it, state) -> read(state, it.depot(), Use.GET), Long::sum)
                .build();
    }

    Depot() {
        super(SCHEMA);
    }

    private static long change(Change it, Writes state) {
        long own = add(state, it.depot());
        switch (it.use()) {
            case PUT -> add(state, it.other());
            case DELETE -> state.delete(STOCK, new Key(it.other()));
            case EMIT -> state.emit(ALERTS, new Stock(it.other(), own));
            default -> {}
        }
        return it.use() == Use.EMIT ? own : read(state, it.other(), it.use());
    }

    private static long add(Writes state, int depot) {
        return state.put(STOCK, new Stock(depot, read(state, depot, Use.GET) + 1))
                .count();
    }

    private static long read(Reads state, int depot, Use use) {
        return switch (use) {
            case WHERE -> state.first(STOCK.where(depot)).map(Stock::count).orElse(0L);
            case INDEX -> state.count(BY_COUNT.where(1L, depot));
            case ALL -> state.count(STOCK.all());
            default -> state.get(STOCK, new Key(depot)).map(Stock::count).orElse(0L);
        };
    }
}
