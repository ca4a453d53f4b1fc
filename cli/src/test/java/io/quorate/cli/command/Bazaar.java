package io.quorate.cli.command;

import io.quorate.tables.Outbox;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;

/** A service whose front end may check out, but must neither settle a payment nor list the customers. */
public final class Bazaar extends TableApplication {
    record Customer(String customer) {}

    record Order(String customer, boolean paid) {}

    sealed interface Call<R> extends Request<R> {}

    record Checkout(String customer) implements Call<Order> {}

    record Settle(String customer) implements Call<Order> {}

    record Cart(String customer) implements Call<Order> {}

    record Count() implements Call<Long> {}

    record Customers() implements Call<Long> {}

    static final Table<Customer, Order> ORDERS = Table.of("orders", Customer.class, Order.class);
    static final Outbox<Order> PAYMENTS = Outbox.of("payments", Order.class);
    static final Outbox<Order> SHIPMENTS = Outbox.of("shipments", Order.class);

    static final Schema SCHEMA = Schema.builder("bazaar", Call.class)
            .table(ORDERS)
            .outbox(PAYMENTS)
            .outbox(SHIPMENTS)
            .allowImports()
            .command(Checkout.class, (checkout, db) -> {
                db.emit(PAYMENTS, new Order(checkout.customer(), false));
                return db.put(ORDERS, new Order(checkout.customer(), false));
            })
            .command(Settle.class, (settle, db) -> db.put(ORDERS, new Order(settle.customer(), true)))
            .query(
                    Cart.class,
                    (cart, db) -> db.get(ORDERS, new Customer(cart.customer())).orElseThrow())
            .queryAll(Count.class, (count, db) -> db.count(ORDERS.all()), Long::sum)
            .queryAll(Customers.class, (list, db) -> db.count(ORDERS.all()), Long::sum)
            .build();

    public Bazaar() {
        super(SCHEMA);
    }
}
