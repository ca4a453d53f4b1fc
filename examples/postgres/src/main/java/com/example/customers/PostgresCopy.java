package com.example.customers;

import com.example.customers.Customers.Customer;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.Change;
import io.quorate.tables.Event;
import io.quorate.tables.TableClient;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;

/** Keeps the tables of schema.sql in step with the service. Any number of these programs can share the work. */
public final class PostgresCopy {
    private static final String STORE = """
            insert into customer_rows as kept values (?, ?, ?, ?, ?, ?) on conflict (name) do update
            set (city, cents, deleted, revision, position) =
                (excluded.city, excluded.cents, excluded.deleted, excluded.revision, excluded.position)
            where (excluded.revision, excluded.position) > (kept.revision, kept.position)""";
    private static final String RESET = "update last_reset set revision = greatest(revision, ?)";

    private PostgresCopy() {}

    /** Takes the addresses of some nodes, separated by commas, and a JDBC URL. */
    public static void main(String[] arguments) {
        QuorateClient client = QuorateClient.of(arguments[0].split(","));
        TableClient customers = TableClient.of(Customers.SCHEMA, Router.open(client, "customers"))
                .withDelivery(Duration.ofSeconds(5), Integer.MAX_VALUE);
        customers.relayBatches(
                Customers.CHANGES,
                events -> {
                    long lastReset = store(arguments[1], events);
                    if (events.stream().anyMatch(event -> event.revision() <= lastReset)) {
                        customers.resendRows(Customers.CHANGES);
                    }
                },
                Executors.newSingleThreadScheduledExecutor());
    }

    /** Stores the events, and returns the revision of the last reset. */
    static long store(String url, List<Event<Change<Customer>>> events) {
        try (var database = DriverManager.getConnection(url);
                var store = database.prepareStatement(STORE);
                var reset = database.prepareStatement(RESET)) {
            for (Event<Change<Customer>> event : events) {
                Change<Customer> change = event.value();
                if (change.kind() == Change.Kind.RESET) {
                    reset.setLong(1, event.revision());
                    reset.execute();
                    continue;
                }
                store.setString(
                        1, change.after().or(change::before).orElseThrow().name());
                store.setString(2, change.after().map(Customer::city).orElse(null));
                store.setObject(3, change.after().map(Customer::cents).orElse(null), Types.BIGINT);
                store.setBoolean(4, change.after().isEmpty());
                store.setLong(5, event.revision());
                store.setInt(6, event.position());
                store.addBatch();
            }
            store.executeBatch();
            var last = database.createStatement().executeQuery("select revision from last_reset");
            last.next();
            return last.getLong(1);
        } catch (SQLException e) {
            throw new IllegalStateException("PostgreSQL has not stored the changes", e);
        }
    }
}
