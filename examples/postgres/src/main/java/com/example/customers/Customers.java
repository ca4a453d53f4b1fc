package com.example.customers;

import io.quorate.tables.Change;
import io.quorate.tables.Outbox;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;

/** A service whose table is captured. */
public final class Customers extends TableApplication {
    record Customer(String name, String city, long cents) {}

    record Name(String name) {}

    sealed interface Call<R> extends Request<R> {}

    record Save(String name, String city, long cents) implements Call<Customer> {}

    record Remove(String name) implements Call<Boolean> {}

    static final Table<Name, Customer> CUSTOMERS = Table.of("customers", Name.class, Customer.class);
    static final Outbox<Change<Customer>> CHANGES = CUSTOMERS.changes("to-postgres");

    static final Schema SCHEMA = Schema.builder("customers", Call.class)
            .table(CUSTOMERS)
            .outbox(CHANGES)
            .command(Save.class, (it, state) -> state.put(CUSTOMERS, new Customer(it.name(), it.city(), it.cents())))
            .command(Remove.class, (it, state) -> state.delete(CUSTOMERS, new Name(it.name())))
            .build();

    public Customers() {
        super(SCHEMA);
    }
}
