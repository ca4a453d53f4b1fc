package com.example.orders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.example.orders.Orders.Cancel;
import com.example.orders.Orders.Expire;
import com.example.orders.Orders.Order;
import com.example.orders.Orders.OrdersOf;
import com.example.orders.Orders.PaidSince;
import com.example.orders.Orders.Pay;
import com.example.orders.Orders.Payment;
import com.example.orders.Orders.Place;
import com.example.orders.Orders.Status;
import io.quorate.tables.Page;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.TableClient;
import io.quorate.tests.kit.ApplicationCheck;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the rules on a shard without a node, and lets Quorate's kit check that replicas agree. */
class OrdersTest {
    private final ShardDriver shard = ShardDriver.of(OrdersV1::new);
    private final TableClient orders = TableClient.of(Orders.SCHEMA, shard.route());

    @AfterEach
    void close() {
        shard.close();
    }

    private void upgrade() {
        shard.restart(Orders::new);
        shard.upgrade(2);
    }

    @Test
    void anOrderIsPaidCancelledOrExpires() {
        upgrade();
        long tea = orders.call(new Place("ann", "tea", 300)).number();
        long jam = orders.call(new Place("ann", "jam", 450)).number();
        long pie = orders.call(new Place("ann", "pie", 900)).number();
        orders.call(new Pay("ann", tea));
        orders.call(new Cancel("ann", jam));
        shard.advanceTime(Duration.ofMinutes(15));

        assertEquals(
                List.of(Status.PAID, Status.CANCELLED, Status.EXPIRED),
                orders.call(new OrdersOf("ann", Optional.empty()))
                        .map(Order::status)
                        .rows());
        Refusal late = assertThrows(Refusal.class, () -> orders.call(new Pay("ann", pie)));
        assertEquals("the order is EXPIRED", late.getMessage());
        List<Payment> payments = new ArrayList<>();
        orders.deliver(Orders.PAYMENTS, event -> payments.add(event.value()));
        assertEquals(List.of(new Payment("ann", tea, 300)), payments);
    }

    @Test
    void aCustomersOrdersComeInPages() {
        upgrade();
        for (int i = 0; i < 25; i++) {
            orders.call(new Place("ann", "item " + i, 100));
            orders.call(new Place("bob", "item " + i, 100));
        }
        Page<Order> first = orders.call(new OrdersOf("ann", Optional.empty()));
        Page<Order> second = orders.call(new OrdersOf("ann", first.next()));

        assertEquals(List.of(20, 5), List.of(first.rows().size(), second.rows().size()));
        assertEquals(Optional.empty(), second.next());
    }

    @Test
    void theSecondVersionRecordsAndIndexesTheTimeOfPayment() {
        Order before = orders.call(
                new Pay("ann", orders.call(new Place("ann", "tea", 300)).number()));
        upgrade();
        Order after = orders.call(
                new Pay("bob", orders.call(new Place("bob", "jam", 450)).number()));

        assertEquals(Optional.empty(), before.paidAt());
        assertEquals(Optional.of(shard.now()), after.paidAt());
        assertEquals(
                List.of(before),
                orders.call(new OrdersOf("ann", Optional.empty())).rows());
        assertEquals(
                List.of(after),
                orders.call(new PaidSince(Instant.EPOCH, Optional.empty())).rows());
    }

    @Test
    void replicasAgreeThroughCrashesSplitsAndTheUpgrade() {
        ApplicationCheck.of(Orders::new, OrdersTest::command)
                .queries(random -> Orders.SCHEMA.encode(
                        random.nextBoolean()
                                ? new OrdersOf(customer(random), Optional.empty())
                                : new PaidSince(Instant.EPOCH, Optional.empty())))
                .upgradeFrom(OrdersV1::new)
                .alsoRejectedCommands()
                .check();
    }

    /** Few customers and low numbers make commands meet. One in ten is cut short. */
    private static Bytes command(RandomGenerator random) {
        String customer = customer(random);
        long number = random.nextInt(30);
        List<Request<Order>> requests = List.of(
                new Place(customer, "tea", random.nextInt(5)),
                new Pay(customer, number),
                new Pay(customer, number),
                new Cancel(customer, number),
                new Expire(customer, number));
        Bytes command = Orders.SCHEMA.encode(requests.get(random.nextInt(requests.size())));
        return random.nextInt(10) == 0 ? command.slice(0, random.nextInt(command.length())) : command;
    }

    private static String customer(RandomGenerator random) {
        return List.of("ann", "bob", "zoë").get(random.nextInt(3));
    }
}
