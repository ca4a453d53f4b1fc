package com.example.orders;

import io.quorate.tables.Caller;
import io.quorate.tables.Index;
import io.quorate.tables.Outbox;
import io.quorate.tables.Page;
import io.quorate.tables.Reads;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Takes orders and their payments. Each key, request and event begins with the customer, so a route divides the shards by customer. */
public final class Orders extends TableApplication {
    enum Status {
        PLACED,
        PAID,
        CANCELLED,
        EXPIRED
    }

    record Order(String customer, long number, String item, long cents, Status status, Optional<Instant> paidAt) {}

    record OrderKey(String customer, long number) {}

    record Payment(String customer, long number, long cents) {}

    sealed interface Call<R> extends Request<R> {}

    record Place(String customer, String item, long cents) implements Call<Order> {}

    record Pay(String customer, long number) implements Call<Order> {}

    record Cancel(String customer, long number) implements Call<Order> {}

    record Expire(String customer, long number) implements Call<Order> {}

    record OrdersOf(String customer, Optional<String> after) implements Call<Page<Order>> {}

    record Count(String customer) implements Call<Long> {}

    record PaidSince(Instant time, Optional<String> after) implements Call<Page<Order>> {}

    static final Table<OrderKey, Order> ORDERS = Table.of("orders", OrderKey.class, Order.class);
    static final Index<Order> BY_PAYMENT = ORDERS.index("by-payment", "paidAt");
    static final Outbox<Payment> PAYMENTS = Outbox.of("payments", Payment.class);

    static final Schema SCHEMA = Schema.builder("orders", Call.class)
            .table(ORDERS)
            .outbox(PAYMENTS)
            .command(Place.class, Orders::place)
            .command(Pay.class, Orders::pay)
            .command(Cancel.class, (it, state) -> close(state, it.customer(), it.number(), Status.CANCELLED))
            .timer(Expire.class, (it, state) -> close(state, it.customer(), it.number(), Status.EXPIRED))
            .query(OrdersOf.class, (it, state) -> state.page(ORDERS.where(it.customer()), it.after(), 20))
            .query(Count.class, Orders::count)
            .version(2)
            .added(Order.class, "paidAt")
            .index(BY_PAYMENT)
            .queryAll(
                    PaidSince.class,
                    (it, state) -> state.page(BY_PAYMENT.all().from(it.time()), it.after(), 20),
                    Page::merge)
            .build();

    public Orders() {
        super(SCHEMA);
    }

    private static Order place(Place place, Writes state) {
        if (place.cents() <= 0) {
            throw new Refusal("the price must be positive");
        }
        String customer = place.customer();
        long number = state.revision();
        Order order = new Order(customer, number, place.item(), place.cents(), Status.PLACED, Optional.empty());
        state.insert(ORDERS, order);
        state.schedule(ORDERS, new OrderKey(customer, number), Duration.ofMinutes(15), new Expire(customer, number));
        return order;
    }

    private static long count(Count count, Reads state) {
        Caller caller = state.caller();
        if (!caller.is(count.customer()) && !caller.is("support")) {
            throw new Refusal(caller + " may not count the orders of " + count.customer());
        }
        return state.count(ORDERS.where(count.customer()));
    }

    private static Order pay(Pay pay, Writes state) {
        Order paid = close(state, pay.customer(), pay.number(), Status.PAID);
        state.emit(PAYMENTS, new Payment(paid.customer(), paid.number(), paid.cents()));
        return paid;
    }

    private static Order close(Writes state, String customer, long number, Status status) {
        OrderKey key = new OrderKey(customer, number);
        Order order = state.get(ORDERS, key).orElseThrow(() -> new Refusal("there is no such order"));
        if (order.status() != Status.PLACED) {
            throw new Refusal("the order is " + order.status());
        }
        state.cancel(ORDERS, key);
        // A shard at version 1 leaves this field out of the row and the result.
        Optional<Instant> paidAt = status == Status.PAID ? Optional.of(state.now()) : Optional.empty();
        return state.put(ORDERS, new Order(customer, number, order.item(), order.cents(), status, paidAt));
    }
}
