package io.quorate.tests.tables;

import io.quorate.tables.Change;
import io.quorate.tables.Event;
import io.quorate.tables.Outbox;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A captured table. Version 2 adds, renames and backfills a field, version 3 adds a timer and a second capture, and version 4 drops the first. */
public final class Shelves extends TableApplication {
    static final int LIMIT = 200;

    record Key(String shop, long id) {}

    record Place(Optional<String> aisle, int shelf) {}

    record Item(String shop, long id, Optional<String> note, Place place, long count, long twice) {
        Key key() {
            return new Key(shop, id);
        }
    }

    sealed interface Call<R> extends Request<R> {}

    /** A negative count is refused after the write. */
    record Put(String shop, long id, long count) implements Call<Item> {}

    record Delete(String shop, long id) implements Call<Boolean> {}

    record DeleteLater(String shop, long id) implements Call<Boolean> {}

    record Expire(String shop, long id) implements Call<Boolean> {}

    record Send(String shop, String to, long id) implements Call<Boolean> {}

    record Items() implements Call<List<Item>> {}

    static final Table<Key, Item> ITEMS = Table.of("items", Key.class, Item.class);
    static final Outbox<Change<Item>> CHANGES = ITEMS.changes("changes");
    static final Outbox<Change<Item>> SECOND = ITEMS.changes("second");

    static final Schema SCHEMA = Schema.builder("shelves", Call.class)
            .table(ITEMS)
            .outbox(CHANGES)
            .limitOutbox(CHANGES, LIMIT, 1 << 20)
            .allowImports()
            .refusalCodes()
            .command(Put.class, Shelves::put)
            .command(Delete.class, (it, state) -> state.delete(ITEMS, new Key(it.shop(), it.id())))
            .command(Send.class, (it, state) -> {
                state.send(new Put(it.to(), it.id(), 1));
                return true;
            })
            .queryAll(
                    Items.class,
                    (_, state) -> state.list(ITEMS.all()),
                    (some, more) -> Stream.concat(some.stream(), more.stream()).toList())
            .version(2)
            .added(Item.class, "twice")
            .renameField(Item.class, "remark", "note")
            .backfill(ITEMS, it -> new Item(it.shop(), it.id(), it.note(), it.place(), it.count(), 2 * it.count()))
            .version(3)
            .outbox(SECOND)
            .timer(Expire.class, (it, state) -> state.delete(ITEMS, new Key(it.shop(), it.id())))
            .command(DeleteLater.class, (it, state) -> {
                Key key = new Key(it.shop(), it.id());
                state.get(ITEMS, key)
                        .ifPresent(
                                _ -> state.schedule(ITEMS, key, Duration.ofMinutes(1), new Expire(it.shop(), it.id())));
                return true;
            })
            .version(4)
            .dropOutbox(CHANGES)
            .build();

    public Shelves() {
        super(SCHEMA);
    }

    /** An even count gives nulls at both depths, and an odd one gives texts with a zero byte. */
    private static Item put(Put put, Writes state) {
        Optional<String> text = Optional.of("a\0b").filter(_ -> put.count() % 2 == 1);
        Item item = state.put(ITEMS, new Item(put.shop(), put.id(), text, new Place(text, 0), put.count(), 0));
        if (put.count() < 0) {
            throw new Refusal("negative", "the count is negative");
        }
        return item;
    }

    /** Applies an event as the manual says. */
    static void apply(Event<Change<Item>> event, Map<Key, Item> copy, Runnable resendRows) {
        Change<Item> change = event.value();
        if (change.kind() == Change.Kind.RESET) {
            copy.clear();
            resendRows.run();
        }
        change.before().ifPresent(row -> copy.remove(row.key()));
        change.after().ifPresent(row -> copy.put(row.key(), row));
    }
}
