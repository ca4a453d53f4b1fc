import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.rocksdb.RowCaching;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.Index;
import io.quorate.tables.Outbox;
import io.quorate.tables.Page;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.Writes;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import io.quorate.wal.log.IdempotencyKey;
import java.io.Closeable;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Uses tables, with timers, events and messages. The arguments are the file for the results, a directory, and two free addresses. */
public final class Program {
    private static final ShardId LOW = new ShardId("low");
    private static final ShardId HIGH = new ShardId("high");

    enum Status { OPEN, EXPIRED }

    record Order(String customer, int number, String item, BigDecimal price, Status status, Optional<String> note) {}

    record Key(String customer, int number) {}

    record Change(String customer, int number) {}

    sealed interface Call<R> extends Request<R> {}

    record Place(String customer, int number, String item, BigDecimal price) implements Call<Order> {}

    record Remove(String customer, int number) implements Call<Boolean> {}

    record Limit(String customer, int number, Duration delay) implements Call<Boolean> {}

    record Keep(String customer, int number) implements Call<Boolean> {}

    record Expire(String customer, int number) implements Call<Boolean> {}

    record Give(String customer, int number, String to) implements Call<Boolean> {}

    record Receive(String customer, int number, String item) implements Call<Order> {}

    record Get(String customer, int number) implements Call<Optional<Order>> {}

    record Ranges(String customer) implements Call<List<String>> {}

    record ByItem(Optional<String> after) implements Call<Page<Order>> {}

    private static final Table<Key, Order> ORDERS = Table.of("orders", Key.class, Order.class);
    private static final Index<Order> BY_ITEM = ORDERS.index("by-item", "item");
    private static final Index<Order> ONE_OF_EACH = ORDERS.uniqueIndex("one-of-each", "customer", "item");
    private static final Outbox<Change> PLACED = Outbox.of("placed", Change.class);
    private static final Outbox<Change> EXPIRED = Outbox.of("expired", Change.class);

    private static final Schema SCHEMA = Schema.builder("orders", Call.class)
            .table(ORDERS)
            .index(BY_ITEM)
            .index(ONE_OF_EACH)
            .outbox(PLACED)
            .outbox(EXPIRED)
            .command(Place.class, Program::place)
            .command(Remove.class, (it, state) -> state.delete(ORDERS, new Key(it.customer(), it.number())))
            .command(Limit.class, Program::limit)
            .command(Keep.class, (it, state) -> state.cancel(ORDERS, new Key(it.customer(), it.number())))
            .command(Give.class, Program::give)
            .message(Receive.class, (it, state) -> place(new Place(it.customer(), it.number(), it.item(), BigDecimal.ONE), state))
            .timer(Expire.class, Program::expire)
            .query(Get.class, (it, state) -> state.get(ORDERS, new Key(it.customer(), it.number())))
            .query(Ranges.class, (it, state) -> List.of(
                    "count " + state.count(ORDERS.where(it.customer())),
                    "last " + state.first(ORDERS.where(it.customer()).reversed()),
                    "between " + state.list(ORDERS.where(it.customer()).from(2).to(3)),
                    "unique " + state.list(ONE_OF_EACH.where(it.customer(), "tea")),
                    "version " + state.version()))
            .queryAll(ByItem.class, (it, state) -> state.page(BY_ITEM.all(), it.after(), 2), Page::merge)
            .version(2)
            .added(Order.class, "note")
            .build();

    private static Order place(Place it, Writes state) {
        state.emit(PLACED, new Change(it.customer(), it.number()));
        Order order = state.insert(ORDERS, new Order(it.customer(), it.number(), it.item(), it.price(), Status.OPEN, Optional.empty()));
        if (it.price().signum() <= 0) {
            throw new Refusal("the price must be positive");
        }
        return order;
    }

    private static boolean give(Give it, Writes state) {
        Key key = new Key(it.customer(), it.number());
        state.send(new Receive(it.to(), 100 + it.number(), "used " + state.get(ORDERS, key).orElseThrow().item()));
        return state.delete(ORDERS, key);
    }

    private static boolean limit(Limit it, Writes state) {
        state.schedule(ORDERS, new Key(it.customer(), it.number()), it.delay(), new Expire(it.customer(), it.number()));
        return true;
    }

    private static boolean expire(Expire it, Writes state) {
        Order old = state.get(ORDERS, new Key(it.customer(), it.number())).orElseThrow();
        state.put(ORDERS, new Order(old.customer(), old.number(), old.item(), old.price(), Status.EXPIRED, Optional.of("late")));
        state.emit(EXPIRED, new Change(it.customer(), it.number()));
        return true;
    }

    public static void main(String[] args) throws Exception {
        Place tea = new Place("ann", 1, "tea", new BigDecimal("3.50"));
        Results.show("schema", SCHEMA.name(), SCHEMA.version(), SCHEMA.oldestVersion(), SCHEMA.encode(tea), SCHEMA.decode(SCHEMA.encode(tea)));
        Results.fails("index of no field", () -> ORDERS.index("wrong", "colour"));
        try (QuorateNode node = QuorateNode.builder("n1", args[2], Path.of(args[1]))
                .application(() -> new TableApplication(SCHEMA))
                .rowCache(RowCaching.VERIFY)
                .bootstrap(List.of(args[2]))
                .initialShard("low", "orders")
                .initialShard("high", "orders", Consensus.of("paxos"))
                .initialRoute("customers", new KeyRanges(List.of(new KeyRanges.Range("", "m", LOW), new KeyRanges.Range("m", "", HIGH))))
                .start()) {
            node.awaitFormed(Duration.ofMinutes(2));
            TableClient orders = TableClient.of(SCHEMA, Router.open(node.client(), "customers"));
            for (String customer : List.of("ann", "zoe")) {
                write(orders, customer);
                timers(orders, customer);
            }
            pages(orders);
            List<String> events = new ArrayList<>();
            long delivered = orders.deliver(PLACED, event -> events.add(event.key() + " " + event.position() + " " + event.value()));
            Results.show("events", delivered, events.stream().sorted(), orders.deliver(PLACED, event -> {}));
            messages(orders);
        }
        Results.save(args[0]);
    }

    private static void write(TableClient orders, String customer) throws Exception {
        Place tea = new Place(customer, 1, "tea", new BigDecimal("3.50"));
        IdempotencyKey key = new IdempotencyKey("first-" + customer);
        Results.show("repeated", orders.call(tea, key), orders.call(tea, key));
        Results.show("async", orders.callAsync(new Place(customer, 2, "jam", BigDecimal.ONE)).get(2, TimeUnit.MINUTES));
        orders.call(new Place(customer, 3, "pie", BigDecimal.TEN));
        orders.call(new Place(customer, 4, "egg", BigDecimal.TEN));
        Results.fails("same key", () -> orders.call(new Place(customer, 1, "rye", BigDecimal.ONE)));
        Results.fails("same item", () -> orders.call(new Place(customer, 5, "tea", BigDecimal.ONE)));
        Results.fails("refusal", () -> orders.call(new Place(customer, 5, "air", BigDecimal.ZERO)));
        Results.show("undone", orders.call(new Get(customer, 5)));
        Results.show("removal", orders.call(new Remove(customer, 4)), orders.call(new Remove(customer, 4)));
        Results.show("ranges", orders.call(new Ranges(customer)));
    }

    private static void timers(TableClient orders, String customer) throws Exception {
        orders.call(new Limit(customer, 1, Duration.ofDays(1)));
        Results.show("cancelled", orders.call(new Keep(customer, 1)), orders.call(new Keep(customer, 1)));
        Results.fails("a timer from a client", () -> orders.call(new Expire(customer, 1)));
        CompletableFuture<Change> heard = new CompletableFuture<>();
        ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
        try (Closeable relay = orders.relay(EXPIRED, event -> {
            if (event.value().customer().equals(customer)) {
                heard.complete(event.value());
            }
        }, scheduler)) {
            orders.call(new Limit(customer, 2, Duration.ofMillis(1)));
            Results.show("fired", heard.get(2, TimeUnit.MINUTES), orders.call(new Get(customer, 2)));
        } finally {
            scheduler.shutdownNow();
        }
    }

    private static void messages(TableClient orders) throws InterruptedException {
        Results.fails("a message from a client", () -> orders.call(new Receive("zoe", 9, "air")));
        Results.show("sent", orders.call(new Give("ann", 3, "zoe")), orders.call(new Get("ann", 3)));
        while (orders.call(new Get("zoe", 103)).isEmpty()) {
            Thread.sleep(20);
        }
        Results.show("received", orders.call(new Get("zoe", 103)));
    }

    private static void pages(TableClient orders) {
        List<String> rows = new ArrayList<>();
        Optional<String> after = Optional.empty();
        do {
            Page<String> page = orders.call(new ByItem(after)).map(order -> order.item() + " of " + order.customer());
            rows.addAll(page.rows());
            after = page.next();
        } while (after.isPresent());
        Results.show("pages of all shards", rows);
    }
}
