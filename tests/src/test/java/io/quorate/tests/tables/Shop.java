package io.quorate.tests.tables;

import io.quorate.tables.Index;
import io.quorate.tables.Outbox;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.Writes;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Two builds of one service. Version 2 renames one of everything, and version 3 drops one of everything. */
interface Shop {
    Duration DELAY = Duration.ofMinutes(1);

    record Note(String owner, String text) {}

    record NoteKey(String owner) {}

    /** The first build. */
    interface Old {
        record Item(String owner, long cents) {}

        record Key(String owner) {}

        sealed interface Call<R> extends Request<R> {}

        record Add(String owner, long cents) implements Call<Item> {}

        record Give(String owner, String to, long cents) implements Call<Void> {}

        record Credit(String owner, long cents) implements Call<Item> {}

        record Grow(String owner) implements Call<Item> {}

        record Cut(String owner, int length) implements Call<Boolean> {}

        record Jot(String owner, String text) implements Call<Void> {}

        record Poke(String owner) implements Call<Void> {}

        record Forget(String owner) implements Call<Boolean> {}

        record Cheap(long cents) implements Call<List<Item>> {}

        Table<Key, Item> ITEMS = Table.of("items", Key.class, Item.class);
        Index<Item> BY_PRICE = ITEMS.index("by-price", "cents");
        Table<NoteKey, Note> NOTES = Table.of("notes", NoteKey.class, Note.class);
        Outbox<Item> SALES = Outbox.of("sales", Item.class);
        Outbox<Note> MAILS = Outbox.of("mails", Note.class);

        Schema SCHEMA = Schema.builder("shop", Call.class)
                .table(ITEMS)
                .index(BY_PRICE)
                .table(NOTES)
                .index(NOTES.index("by-text", "text"))
                .outbox(SALES)
                .outbox(MAILS)
                .allowImports()
                .command(Add.class, (it, state) -> {
                    Item item = state.insert(ITEMS, new Item(it.owner(), it.cents()));
                    state.schedule(ITEMS, new Key(it.owner()), DELAY, new Grow(it.owner()));
                    state.emit(SALES, item);
                    return item;
                })
                .command(Give.class, (it, state) -> {
                    state.send(it.cents() > 0 ? new Credit(it.to(), it.cents()) : new Poke(it.to()));
                    return null;
                })
                .message(Credit.class, (it, state) -> add(state, it.owner(), it.cents()))
                .timer(Grow.class, (it, state) -> add(state, it.owner(), 1))
                .command(
                        Cut.class,
                        (it, state) -> state.delete(ITEMS, new Key(it.owner().substring(0, it.length()))))
                .command(Jot.class, (it, state) -> {
                    state.emit(MAILS, state.put(NOTES, new Note(it.owner(), it.text())));
                    state.schedule(NOTES, new NoteKey(it.owner()), DELAY, new Forget(it.owner()));
                    return null;
                })
                .message(Poke.class, (it, state) -> {
                    state.insert(ITEMS, new Item(it.owner(), 0));
                    return null;
                })
                .timer(
                        Forget.class,
                        (it, state) -> it.owner().startsWith("kept") || state.delete(NOTES, new NoteKey(it.owner())))
                .queryAll(Cheap.class, (it, state) -> state.list(BY_PRICE.all().to(it.cents())), Shop::join)
                .build();

        private static Item add(Writes state, String owner, long cents) {
            return state.put(
                    ITEMS,
                    new Item(
                            owner,
                            cents
                                    + state.get(ITEMS, new Key(owner))
                                            .map(Item::cents)
                                            .orElse(0L)));
        }
    }

    /** The second build. */
    interface New {
        record Item(String seller, long price) {}

        record Key(String seller) {}

        sealed interface Call<R> extends Request<R> {}

        record Offer(String owner, long price) implements Call<Item> {}

        record Give(String owner, String to, long cents) implements Call<Void> {}

        record Deposit(String owner, long cents) implements Call<Item> {}

        record Rise(String owner) implements Call<Item> {}

        record Cut(String owner, int length) implements Call<Boolean> {}

        record Jot(String owner, String text) implements Call<Void> {}

        record Poke(String owner) implements Call<Void> {}

        record Forget(String owner) implements Call<Boolean> {}

        record Below(long price) implements Call<List<Item>> {}

        Table<Key, Item> ITEMS = Table.of("items", Key.class, Item.class);
        Index<Item> BY_PRICE = ITEMS.index("by-price", "price");
        Table<NoteKey, Note> NOTES = Table.of("notes", NoteKey.class, Note.class);
        Outbox<Item> SALES = Outbox.of("sales", Item.class);
        Outbox<Note> MAILS = Outbox.of("mails", Note.class);

        Schema SCHEMA = dropping().build();

        static Schema.Builder first() {
            return Schema.builder("shop", Call.class)
                    .table(ITEMS)
                    .index(BY_PRICE)
                    .table(NOTES)
                    .index(NOTES.index("by-text", "text"))
                    .outbox(SALES)
                    .outbox(MAILS)
                    .allowImports()
                    .command(Offer.class, (it, state) -> {
                        Item item = state.insert(ITEMS, new Item(it.owner(), it.price()));
                        state.schedule(ITEMS, new Key(it.owner()), DELAY, new Rise(it.owner()));
                        state.emit(SALES, item);
                        return item;
                    })
                    .command(Give.class, (it, state) -> {
                        state.send(it.cents() > 0 ? new Deposit(it.to(), it.cents()) : new Poke(it.to()));
                        return null;
                    })
                    .message(Deposit.class, (it, state) -> add(state, it.owner(), it.cents()))
                    .timer(Rise.class, (it, state) -> add(state, it.owner(), 1))
                    .command(
                            Cut.class,
                            (it, state) ->
                                    state.delete(ITEMS, new Key(it.owner().substring(0, it.length()))))
                    .command(Jot.class, (it, state) -> {
                        state.emit(MAILS, state.put(NOTES, new Note(it.owner(), it.text())));
                        state.schedule(NOTES, new NoteKey(it.owner()), DELAY, new Forget(it.owner()));
                        return null;
                    })
                    .message(Poke.class, (it, state) -> {
                        state.insert(ITEMS, new Item(it.owner(), 0));
                        return null;
                    })
                    .timer(
                            Forget.class,
                            (it, state) ->
                                    it.owner().startsWith("kept") || state.delete(NOTES, new NoteKey(it.owner())))
                    .queryAll(
                            Below.class,
                            (it, state) -> state.list(BY_PRICE.all().to(it.price())),
                            Shop::join);
        }

        static Schema.Builder renaming() {
            return first().version(2)
                    .renameTable(ITEMS, "offers")
                    .renameField(Item.class, "owner", "seller")
                    .renameField(Key.class, "owner", "seller")
                    .renameField(Item.class, "cents", "price")
                    .renameField(Offer.class, "cents", "price")
                    .renameField(Below.class, "cents", "price")
                    .renameRequest("Add", Offer.class)
                    .renameRequest("Credit", Deposit.class)
                    .renameRequest("Grow", Rise.class)
                    .renameRequest("Cheap", Below.class);
        }

        static Schema.Builder dropping() {
            return renaming()
                    .version(3)
                    .dropTable(NOTES)
                    .dropOutbox(MAILS)
                    .dropCommand(Jot.class)
                    .dropCommand(Poke.class)
                    .dropCommand(Forget.class);
        }

        private static Item add(Writes state, String seller, long cents) {
            return state.put(
                    ITEMS,
                    new Item(
                            seller,
                            cents
                                    + state.get(ITEMS, new Key(seller))
                                            .map(Item::price)
                                            .orElse(0L)));
        }
    }

    private static <T> List<T> join(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
