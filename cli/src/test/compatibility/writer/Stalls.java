package fixture;

import io.quorate.tables.Outbox;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import java.io.File;

/**
 * Stores the caller of each command in its row. The second version renames a table, a field and a command, and the third drops a table, an
 * outbox and a command.
 */
public final class Stalls extends TableApplication {
    /** While this file exists, a node that starts has only version 1. */
    private static final File OLD_BUILD = new File("/tmp/quorate-fixture/old-build");

    record Note(String author, String text) {}

    record Author(String author) {}

    record Mail(String author) {}

    private static final Table<Author, Note> NOTES = Table.of("notes", Author.class, Note.class);
    private static final Outbox<Mail> MAILS = Outbox.of("mails", Mail.class);

    /** The source as it was before the renames. */
    static final class Before {
        record Item(String owner, int number, String caller) {}

        record Key(String owner, int number) {}

        sealed interface Call<R> extends Request<R> {}

        record Add(String owner, int number) implements Call<String> {}

        record Jot(String author, String text) implements Call<Boolean> {}

        static final Table<Key, Item> ITEMS = Table.of("items", Key.class, Item.class);

        static final Schema SCHEMA = Schema.builder("stalls", Call.class)
                .table(ITEMS)
                .table(NOTES)
                .outbox(MAILS)
                .command(Add.class, Before::add)
                .command(Jot.class, (it, state) -> jot(state, it.author(), it.text()))
                .build();

        private static String add(Add add, Writes state) {
            requireNext(add.number(), state.count(ITEMS.where(add.owner())));
            return state.insert(ITEMS, new Item(add.owner(), add.number(), callerOf(state))).caller();
        }
    }

    /** The present source. */
    static final class After {
        record Item(String seller, int number, String caller) {}

        record Key(String seller, int number) {}

        sealed interface Call<R> extends Request<R> {}

        record Offer(String seller, int number) implements Call<String> {}

        record Jot(String author, String text) implements Call<Boolean> {}

        static final Table<Key, Item> ITEMS = Table.of("items", Key.class, Item.class);

        static final Schema SCHEMA = Schema.builder("stalls", Call.class)
                .table(ITEMS)
                .table(NOTES)
                .outbox(MAILS)
                .command(Offer.class, After::offer)
                .command(Jot.class, (it, state) -> jot(state, it.author(), it.text()))
                .version(2)
                .renameTable(ITEMS, "offers")
                .renameField(Item.class, "owner", "seller")
                .renameField(Key.class, "owner", "seller")
                .renameField(Offer.class, "owner", "seller")
                .renameRequest("Add", Offer.class)
                .version(3)
                .dropTable(NOTES)
                .dropOutbox(MAILS)
                .dropCommand(Jot.class)
                .build();

        private static String offer(Offer offer, Writes state) {
            requireNext(offer.number(), state.count(ITEMS.where(offer.seller())));
            return state.insert(ITEMS, new Item(offer.seller(), offer.number(), callerOf(state))).caller();
        }
    }

    public Stalls() {
        super(OLD_BUILD.exists() ? Before.SCHEMA : After.SCHEMA);
    }

    /** Makes the outcome of a command depend on when it runs, so that a stored answer differs from a second run. */
    private static void requireNext(int number, long count) {
        if (number != count + 1) {
            throw new Refusal("not-next", "the next number is " + (count + 1));
        }
    }

    private static String callerOf(Writes state) {
        return state.caller().name().orElse("-");
    }

    private static boolean jot(Writes state, String author, String text) {
        state.put(NOTES, new Note(author, text));
        return true;
    }
}
