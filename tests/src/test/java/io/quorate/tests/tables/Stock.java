package io.quorate.tests.tables;

import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** An application whose rows an operator asks for and corrects. Version 2 computes a field, and version 3 adds a unique index. */
final class Stock extends TableApplication {
    /** Stands for a build whose constructor rejects rows that an earlier one has stored. */
    static final ThreadLocal<Boolean> STRICT = ThreadLocal.withInitial(() -> false);

    record Bin(String aisle, int shelf) {}

    record Item(
            String shop,
            int id,
            String code,
            Bin bin,
            BigDecimal price,
            Optional<String> note,
            List<String> tags,
            int twice) {
        Item {
            if (id < 0 || STRICT.get()) {
                throw new IllegalArgumentException("the id is not allowed");
            }
            shop = shop.toLowerCase(Locale.ROOT);
            code = code.strip();
        }

        Item computed() {
            return new Item(shop, id, code, bin, price, note, tags, twice + 2 * id);
        }
    }

    record Key(String shop, int id) {}

    sealed interface Call<R> extends Request<R> {}

    record Add(String shop, int from, int to, String note) implements Call<Void> {}

    record Reserve(String shop, int id) implements Call<Void> {}

    record Expire(String shop, int id) implements Call<Boolean> {}

    static final Table<Key, Item> ITEMS = Table.of("items", Key.class, Item.class);

    static final Schema SCHEMA = Schema.builder("stock", Call.class)
            .table(ITEMS)
            .index(ITEMS.uniqueIndex("by-code", "shop", "code"))
            .index(ITEMS.index("by-bin", "bin"))
            .command(Add.class, (it, state) -> {
                for (int id = it.from(); id < it.to(); id++) {
                    Optional<String> note = Optional.of(it.note()).filter(text -> !text.isEmpty());
                    Bin bin = new Bin("a", id % 3);
                    state.put(
                            ITEMS, new Item(it.shop(), id, "c" + id, bin, new BigDecimal("1.50"), note, List.of(), 0));
                }
                return null;
            })
            .command(Reserve.class, (it, state) -> {
                state.schedule(ITEMS, new Key(it.shop(), it.id()), Duration.ofHours(1), new Expire(it.shop(), it.id()));
                return null;
            })
            .timer(Expire.class, (it, state) -> state.delete(ITEMS, new Key(it.shop(), it.id())))
            .version(2)
            .added(Item.class, "twice")
            .backfill(ITEMS, Item::computed)
            .version(3)
            .index(ITEMS.uniqueIndex("by-note", "shop", "note"))
            .build();

    Stock() {
        super(SCHEMA);
    }
}
