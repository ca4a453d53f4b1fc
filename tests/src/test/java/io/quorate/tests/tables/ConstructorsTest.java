package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tables.Index;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tests.kit.ShardDriver;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A constructor that changes a value strands neither a row nor an entry of an index. */
class ConstructorsTest {
    record Key(String name) {}

    record LowerKey(String name) {
        LowerKey {
            name = name.toLowerCase(Locale.ROOT);
        }
    }

    record Mail(String address, int rank) {}

    record LowerMail(String address, int rank) {
        LowerMail {
            address = address.toLowerCase(Locale.ROOT);
        }
    }

    record Plain(String name, Optional<Mail> mail) {}

    record Lower(String name, Optional<LowerMail> mail) {}

    record Prefixed(String name, String mail) {
        Prefixed {
            name = name.startsWith("!") ? "!" + name : name;
            mail = "mailto:" + mail;
        }
    }

    sealed interface Call<R> extends Request<R> {}

    record Put(String name) implements Call<Void> {}

    record Delete(String name) implements Call<Boolean> {}

    record Entries() implements Call<Long> {}

    private static <K extends Record, R extends Record> Schema schema(
            Class<K> keyType, Function<String, K> key, Class<R> rowType, Function<String, R> row) {
        Table<K, R> users = Table.of("users", keyType, rowType);
        Index<R> byMail = users.index("by-mail", "mail");
        return Schema.builder("users", Call.class)
                .table(users)
                .index(byMail)
                .command(Put.class, (it, state) -> {
                    state.put(users, row.apply(it.name()));
                    return null;
                })
                .command(Delete.class, (it, state) -> state.delete(users, key.apply(it.name())))
                .queryAll(Entries.class, (it, state) -> state.count(byMail.all()), Long::sum)
                .build();
    }

    private static Supplier<TableApplication> build(Schema schema) {
        return () -> new TableApplication(schema);
    }

    @Test
    void aRowIsRefusedIfEachReadWouldChangeItsKeyOrItsEntry() {
        Schema schema = schema(Key.class, Key::new, Prefixed.class, name -> new Prefixed(name, "a@b"));
        try (ShardDriver shard = ShardDriver.of(build(schema))) {
            TableClient client = TableClient.of(schema, shard::append, shard::query);
            assertThatThrownBy(() -> client.call(new Put("!ann")))
                    .isInstanceOf(Refusal.class)
                    .hasMessageContaining("changes the key [name]");
            assertThatThrownBy(() -> client.call(new Put("ann")))
                    .hasMessageContaining("changes the fields of index by-mail");
        }
    }

    @Test
    void aRowIsRefusedIfNoKeyCouldNameIt() {
        Schema schema = schema(LowerKey.class, LowerKey::new, Plain.class, name -> new Plain(name, Optional.empty()));
        try (ShardDriver shard = ShardDriver.of(build(schema))) {
            TableClient client = TableClient.of(schema, shard::append, shard::query);
            assertThatThrownBy(() -> client.call(new Put("Ann"))).hasMessageContaining("the key's constructor changes");
            client.call(new Put("ann"));
            assertThat(client.call(new Delete("ann"))).isTrue();
        }
    }

    @Test
    void aBuildThatBeginsToNormalizeAnIndexedFieldFindsTheOldEntries() {
        Schema old = schema(Key.class, Key::new, Plain.class, name -> new Plain(name, Optional.of(new Mail("A@B", 0))));
        Schema lower =
                schema(Key.class, Key::new, Lower.class, name -> new Lower(name, Optional.of(new LowerMail("A@B", 0))));
        try (ShardDriver shard = ShardDriver.of(build(old))) {
            TableClient client = TableClient.of(old, shard::append, shard::query);
            client.call(new Put("ann"));
            client.call(new Put("bob"));
            shard.checkpoint();
            shard.restart(build(lower));

            client.call(new Put("ann"));
            assertThat(client.call(new Entries())).isEqualTo(2);
            client.call(new Delete("ann"));
            client.call(new Delete("bob"));
            assertThat(client.call(new Entries())).isZero();
        }
    }
}
