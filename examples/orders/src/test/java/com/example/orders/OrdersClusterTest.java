package com.example.orders;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import com.example.orders.Orders.Order;
import com.example.orders.Orders.OrdersOf;
import com.example.orders.Orders.PaidSince;
import com.example.orders.Orders.Pay;
import com.example.orders.Orders.Payment;
import com.example.orders.Orders.Place;
import com.example.orders.Orders.Status;
import io.quorate.failover.operations.OperationsAdmin;
import io.quorate.failover.operations.SplitOptions;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.Page;
import io.quorate.tables.Refusal;
import io.quorate.tables.TableClient;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.IdempotencyKey;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the service as three processes, and takes orders while their leader is killed, their shard is split and their build is changed. */
@Tag("integration")
class OrdersClusterTest {
    private static final ShardId FIRST = new ShardId("orders-1");
    private static final List<String> CUSTOMERS = List.of("ann", "bob", "yan", "zoe");
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String LIBRARIES = System.getProperty("java.class.path");

    private final List<Order> paid = new ArrayList<>();

    @TempDir
    private Path directory;

    private ServiceProcesses nodes;
    private QuorateClient client;
    private ClusterAdmin admin;
    private TableClient orders;

    @BeforeEach
    void connect() {
        nodes = new ServiceProcesses(directory);
        client = QuorateClient.create(
                ClientConfig.of(nodes.addresses().toArray(String[]::new)).withTimeout(TIMEOUT));
        admin = new ClusterAdmin(nodes.addresses(), Optional.empty(), TIMEOUT, line -> {});
    }

    @AfterEach
    void close() {
        ServiceProcesses.NAMES.forEach(nodes::kill);
        client.close();
        admin.close();
    }

    @Test
    void noOrderOrPaymentIsLostThroughAKillASplitAndAnUpgrade() throws IOException {
        String oldBuild = build("old", "src/test/java/com/example/orders/OrdersV1.java");
        String newBuild = build("new", "src/main/java/com/example/orders/Orders.java");
        ServiceProcesses.NAMES.forEach(node -> nodes.start(node, oldBuild));
        Router route =
                await().atMost(TIMEOUT).ignoreExceptions().until(() -> Router.open(client, "orders"), opened -> true);
        orders = TableClient.of(Orders.SCHEMA, route);
        sellToEach();

        orders.call(new Place("eve", "ice", 200));
        String leader = admin.typed().leader(FIRST).self().node().value();
        sellDuring(() -> nodes.kill(leader));
        nodes.start(leader, oldBuild);
        awaitAllReplicas(route);

        orders.call(new Place("ted", "ice", 200));
        sellDuring(this::split);
        assertEquals(2, route.shards().size());

        for (String node : ServiceProcesses.NAMES) {
            sellDuring(() -> nodes.stop(node));
            nodes.start(node, newBuild);
            awaitAllReplicas(route);
        }
        assertEquals(List.of(), dated());
        sellDuring(() -> route.shards().forEach(this::upgrade));

        for (String customer : CUSTOMERS) {
            assertIterableEquals(paidBy(customer), all(after -> orders.call(new OrdersOf(customer, after))));
        }
        assertEquals(
                Set.copyOf(CUSTOMERS),
                Set.copyOf(dated().stream().map(Order::customer).toList()));
        assertIterableEquals(dated(), all(after -> orders.call(new PaidSince(Instant.EPOCH, after))));
        List.of("eve", "ted").forEach(this::awaitExpiry);
        CUSTOMERS.forEach(this::awaitFirstDeliveries);
    }

    /**
     * Compiles a source as the class {@code Orders}, and returns a class path with it. An order of ice expires after seconds, so the test can
     * wait for it. Both builds need that rule, because the new one applies entries of version 1 too.
     */
    private String build(String name, String file) throws IOException {
        Path classes = Files.createDirectory(directory.resolve(name));
        Path source = Files.writeString(
                classes.resolve("Orders.java"),
                Files.readString(Path.of(file))
                        .replace("OrdersV1", "Orders")
                        .replace("ofMinutes(15)", "ofSeconds(place.item().equals(\"ice\") ? 5 : 900)"));
        String[] arguments = {"-proc:none", "-cp", LIBRARIES, "-d", classes.toString(), source.toString()};
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
        return classes + File.pathSeparator + LIBRARIES;
    }

    /** Waits until each node runs its replicas of the route's shards, so that another node can stop. */
    private void awaitAllReplicas(Router route) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> admin.typed().status().stream()
                                .filter(node -> route.shards().stream()
                                        .allMatch(shard -> node.replica(shard).isPresent()))
                                .count()
                        == ServiceProcesses.NAMES.size());
    }

    /** Places and pays orders while a change is made, and a few more after it. */
    private void sellDuring(Runnable change) {
        CompletableFuture<Void> running = CompletableFuture.runAsync(change);
        while (!running.isDone()) {
            sellToEach();
        }
        running.join();
        for (int i = 0; i < 6; i++) {
            sellToEach();
        }
    }

    private void sellToEach() {
        for (String customer : CUSTOMERS) {
            Order placed = orders.call(new Place(customer, "tea", 300), new IdempotencyKey("cart " + paid.size()));
            paid.add(orders.callAsync(new Pay(customer, placed.number())).join());
        }
    }

    private void split() {
        OperationsAdmin operations = OperationsAdmin.of(admin);
        SplitOptions atM = new SplitOptions(FIRST, List.of(), Optional.of("m"), Optional.empty(), TIMEOUT.toMillis());
        operations.await(operations.startSplit(atM).id(), line -> {});
    }

    private void upgrade(ShardId shard) {
        admin.typed().upgradeShard(shard, OptionalInt.of(2), false);
    }

    private List<Order> paidBy(String customer) {
        return paid.stream().filter(order -> order.customer().equals(customer)).toList();
    }

    /** Reads all pages. It asks again while an index is being built. */
    private static List<Order> all(Function<Optional<String>, Page<Order>> read) {
        Instant deadline = Instant.now().plus(TIMEOUT);
        List<Order> rows = new ArrayList<>();
        Optional<String> after = Optional.empty();
        while (true) {
            try {
                Page<Order> page = read.apply(after);
                rows.addAll(page.rows());
                after = page.next();
                if (after.isEmpty()) {
                    return rows;
                }
            } catch (Refusal notReady) {
                if (Instant.now().isAfter(deadline)) {
                    throw notReady;
                }
            }
        }
    }

    /** Returns the orders that have a time of payment, in the order of the index. */
    private List<Order> dated() {
        return paid.stream()
                .filter(order -> order.paidAt().isPresent())
                .sorted(Comparator.comparing((Order order) -> order.paidAt().get())
                        .thenComparing(Order::customer)
                        .thenComparing(Order::number))
                .toList();
    }

    private void awaitExpiry(String customer) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertEquals(
                        List.of(Status.EXPIRED),
                        orders.call(new OrdersOf(customer, Optional.empty()))
                                .map(Order::status)
                                .rows()));
    }

    /** A repeated event is printed as the same line, because it has the same id. */
    private void awaitFirstDeliveries(String customer) {
        List<String> expected = paidBy(customer).stream()
                .map(order -> new Payment(customer, order.number(), order.cents()) + "]")
                .toList();
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertEquals(
                        expected,
                        nodes.printed().stream()
                                .filter(line -> line.startsWith("Event[key=" + customer + ","))
                                .distinct()
                                .map(line -> line.substring(line.indexOf("Payment[")))
                                .toList()));
    }
}
