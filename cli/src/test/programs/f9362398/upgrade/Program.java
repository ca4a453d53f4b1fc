import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.Caller;
import io.quorate.tables.Outbox;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.Watch;
import io.quorate.tables.Writes;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import io.quorate.wal.log.IdempotencyKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/**
 * Upgrades a route to a schema with renames and drops, and uses callers, watches and the codes of refusals. The arguments are the file for the
 * results, a directory, and two free addresses.
 */
public final class Program {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final IdempotencyKey KEY = new IdempotencyKey("first");

    record Note(String author, String text) {}

    record Author(String author) {}

    private static final Table<Author, Note> NOTES = Table.of("notes", Author.class, Note.class);
    private static final Outbox<Author> MAILS = Outbox.of("mails", Author.class);

    /** The source of the first build. */
    static final class Before {
        record Item(String owner, String name, String source) {}

        record Key(String owner, String name) {}

        sealed interface Call<R> extends Request<R> {}

        record Add(String owner, String name) implements Call<Item> {}

        record Jot(String author, String text) implements Call<Note> {}

        record ItemsOf(String owner) implements Call<List<Item>> {}

        static final Table<Key, Item> ITEMS = Table.of("items", Key.class, Item.class);

        static final Schema SCHEMA = Schema.builder("market", Call.class)
                .table(ITEMS)
                .table(NOTES)
                .outbox(MAILS)
                .command(Add.class, (it, state) -> state.insert(ITEMS, new Item(it.owner(), it.name(), describe(state.caller()))))
                .command(Jot.class, (it, state) -> state.put(NOTES, new Note(it.author(), it.text())))
                .query(ItemsOf.class, (it, state) -> state.list(ITEMS.where(it.owner())))
                .build();
    }

    /** The source of the second build. */
    static final class After {
        record Item(String seller, String name, String source) {}

        record Key(String seller, String name) {}

        sealed interface Call<R> extends Request<R> {}

        record Offer(String seller, String name) implements Call<Item> {}

        record Jot(String author, String text) implements Call<Note> {}

        record ItemsOf(String seller) implements Call<List<Item>> {}

        record Pass(String seller, String name, String to) implements Call<Boolean> {}

        record Restock(String seller, String name) implements Call<Item> {}

        record Fail(String seller, boolean byException) implements Call<Boolean> {}

        static final Table<Key, Item> ITEMS = Table.of("items", Key.class, Item.class);

        static final Schema SCHEMA = Schema.builder("market", Call.class)
                .table(ITEMS)
                .table(NOTES)
                .outbox(MAILS)
                .command(Offer.class, (it, state) -> offer(state, it.seller(), it.name()))
                .command(Jot.class, (it, state) -> state.put(NOTES, new Note(it.author(), it.text())))
                .query(ItemsOf.class, (it, state) -> state.list(ITEMS.where(it.seller())))
                .version(2)
                .renameTable(ITEMS, "offers")
                .renameField(Item.class, "owner", "seller")
                .renameField(Key.class, "owner", "seller")
                .renameField(Offer.class, "owner", "seller")
                .renameField(ItemsOf.class, "owner", "seller")
                .renameRequest("Add", Offer.class)
                .command(Pass.class, After::pass)
                .timer(Restock.class, (it, state) -> offer(state, it.seller(), "more " + it.name()))
                .command(Fail.class, After::fail)
                .version(3)
                .dropTable(NOTES)
                .dropOutbox(MAILS)
                .dropCommand(Jot.class)
                .build();

        private static Item offer(Writes state, String seller, String name) {
            return state.insert(ITEMS, new Item(seller, name, describe(state.caller())));
        }

        private static boolean pass(Pass pass, Writes state) {
            state.send(new Offer(pass.to(), pass.name()));
            state.schedule(ITEMS, new Key(pass.seller(), pass.name()), Duration.ofMillis(1), new Restock(pass.seller(), pass.name()));
            return true;
        }

        private static boolean fail(Fail fail, Writes state) {
            offer(state, fail.seller(), "undone");
            throw fail.byException() ? new IllegalStateException("a bug") : new Refusal("sold-out", "nothing is left");
        }
    }

    private static String describe(Caller caller) {
        return "name " + caller.name() + ", ann " + caller.is("ann") + ", anonymous " + caller.isAnonymous() + ", timer " + caller.isTimer()
                + ", message " + caller.isMessage();
    }

    public static void main(String[] args) throws Exception {
        try (QuorateNode node = start(Before.SCHEMA, args)) {
            TableClient market = TableClient.of(Before.SCHEMA, Router.open(node.client(), "market"));
            Results.show("first build", market.call(new Before.Add("ann", "tea"), KEY), market.call(new Before.Jot("zoe", "hello")));
        }
        try (QuorateNode node = start(After.SCHEMA, args);
                ClusterAdmin admin = ClusterAdmin.of(args[2])) {
            TableClient old = TableClient.of(Before.SCHEMA, Router.open(node.client(), "market"));
            TableClient market = TableClient.of(After.SCHEMA, Router.open(node.client(), "market"));
            try (Watch<List<After.Item>> watch = market.watch(new After.ItemsOf("zoe"))) {
                Results.show("before the upgrade", watch.next(), market.call(new After.ItemsOf("ann")));
                Results.show("upgraded", admin.typed().upgradeRoute("market", OptionalInt.empty(), false).keySet());
                Results.show("unchanged", watch.next(Duration.ofMillis(50)));
                market.call(new After.Pass("ann", "tea", "zoe"));
                Results.show("from a message", watch.nextAsync().get(2, TimeUnit.MINUTES));
            }
            awaitTimer(market);
            Results.show("old client", old.call(new Before.Add("ann", "tea"), KEY), old.call(new Before.Add("bob", "jam")));
            Results.fails("dropped command", () -> old.call(new Before.Jot("zoe", "again")));
            refusals(market);
        }
        Results.save(args[0]);
    }

    private static QuorateNode start(Schema schema, String[] args) throws IOException, InterruptedException {
        KeyRanges ranges = new KeyRanges(List.of(new KeyRanges.Range("", "m", new ShardId("low")), new KeyRanges.Range("m", "", new ShardId("high"))));
        QuorateNode node = QuorateNode.builder("n1", args[2], Path.of(args[1]))
                .application(() -> new TableApplication(schema))
                .bootstrap(List.of(args[2]))
                .initialShard("low", "market")
                .initialShard("high", "market", Consensus.of("paxos"))
                .initialRoute("market", ranges)
                .start();
        node.awaitFormed(TIMEOUT);
        return node;
    }

    private static void awaitTimer(TableClient market) {
        try (Watch<List<After.Item>> watch = market.watch(new After.ItemsOf("ann"))) {
            List<After.Item> items = watch.next();
            Results.show("from a timer", items.size() > 1 ? items : watch.next(TIMEOUT).orElseThrow());
        }
    }

    private static void refusals(TableClient market) {
        for (Request<?> request : List.of(new After.Offer("bob", "jam"), new After.Fail("bob", false), new After.Fail("bob", true))) {
            try {
                throw new AssertionError(request + " has the result " + market.call(request));
            } catch (Refusal refusal) {
                Results.show("code of " + request, refusal.code());
            }
        }
        Results.show("after the refusals", market.call(new After.ItemsOf("bob")));
    }
}
