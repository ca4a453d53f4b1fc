package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tables.Change;
import io.quorate.tables.Outbox;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.SchemaEdits;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.calls.JsonOutbox.Received;
import io.quorate.tables.consumer.LeaseTerms;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.OutboxRequests.Verdict;
import io.quorate.tests.kit.ShardDriver;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A copy follows a table through builds that change its constructor, and through the edits of {@code quorate dev}. */
class CaptureEditsTest {
    record Key(String name) {}

    record User(String name) {}

    record LowerUser(String name) {
        LowerUser {
            name = name.toLowerCase(Locale.ROOT);
        }
    }

    sealed interface Call<R> extends Request<R> {}

    record Add(String name) implements Call<Boolean> {}

    record Drop(String name) implements Call<Boolean> {}

    private static final Table<Key, User> USERS = Table.of("users", Key.class, User.class);
    private static final Outbox<Change<User>> CHANGES = USERS.changes("changes");
    private static final Schema PLAIN = backfilled(USERS, User::new);
    private static final Schema LOWER = backfilled(Table.of("users", Key.class, LowerUser.class), LowerUser::new);

    private final ShardDriver driver = ShardDriver.of(() -> new TableApplication(PLAIN), 1);
    private final TableClient users = TableClient.of(PLAIN, driver.route());
    private final JsonConsumer json = new JsonConsumer(driver, "changes", LeaseTerms.DEFAULT);
    private final Set<String> copy = new TreeSet<>();

    @AfterEach
    void close() {
        driver.close();
    }

    private static <R extends Record> Schema.Builder schema(Table<Key, R> table, Function<String, R> row) {
        return Schema.builder("users", Call.class)
                .table(table)
                .command(Add.class, (it, state) -> state.put(table, row.apply(it.name())) != null)
                .command(Drop.class, (it, state) -> state.delete(table, new Key(it.name())));
    }

    private static <R extends Record> Schema backfilled(Table<Key, R> table, Function<String, R> row) {
        return schema(table, row)
                .outbox(table.changes("changes"))
                .version(2)
                .backfill(table, UnaryOperator.identity())
                .build();
    }

    private Set<String> follow() {
        long delivered;
        do {
            delivered = users.deliver(CHANGES, event -> {
                if (event.value().kind() == Change.Kind.RESET) {
                    copy.clear();
                    users.resendRows(CHANGES);
                }
                event.value().before().ifPresent(row -> copy.remove(row.name()));
                event.value().after().ifPresent(row -> copy.add(row.name()));
            });
        } while (delivered > 0);
        return copy;
    }

    private void moveRows() {
        driver.restart(() -> new TableApplication(LOWER));
        driver.upgrade(2);
    }

    @Test
    void aRowThatAConstructorMovesLeavesItsOldKey() {
        List.of("Ann", "bob").forEach(name -> users.call(new Add(name)));
        assertThat(follow()).containsExactly("Ann", "bob");

        moveRows();

        assertThat(follow()).containsExactly("ann", "bob");
    }

    @Test
    void aPausedChangeOfAMovedRowDoesNotComeAfterTheReset() {
        users.call(new Add("Ann"));
        json.settle(Verdict.FAILED, json.receive());
        moveRows();
        follow();
        driver.advanceTime(Duration.ofMinutes(1));

        assertThat(follow()).containsExactly("ann");
    }

    @Test
    void aResentChangeOfAMovedRowDoesNotOvertakeItsDeletion() {
        users.call(new Add("Ann"));
        List<Received> failed = json.receive();
        json.settle(Verdict.HOPELESS, failed);
        moveRows();
        follow();
        driver.apply(
                new OutboxRequests.Resolve("changes", List.of(failed.getFirst().key()), true).encode());
        json.settle(Verdict.FAILED, json.receive());
        users.call(new Drop("ann"));
        follow();
        driver.advanceTime(Duration.ofMinutes(1));

        assertThat(follow()).isEmpty();
    }

    private void edit(Schema.Builder schema) {
        TableApplication application = new TableApplication(schema.build());
        SchemaEdits.allow(application);
        driver.restart(() -> application);
        assertThat(driver.apply(SchemaEdits.adoption()).refused()).isFalse();
    }

    @Test
    void aCaptureThatAnEditRemovesAndAddsAgainMissesNoChange() {
        users.call(new Add("ann"));
        follow();
        edit(schema(USERS, User::new));
        users.call(new Drop("ann"));
        users.call(new Add("bob"));

        edit(schema(USERS, User::new).outbox(CHANGES));

        assertThat(follow()).containsExactly("bob");
    }

    @Test
    void anotherEditSendsNoRowAgain() {
        users.call(new Add("ann"));
        follow();

        edit(schema(USERS, User::new).outbox(CHANGES).allowImports());

        assertThat(json.receive()).isEmpty();
    }
}
