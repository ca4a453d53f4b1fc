package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.Index;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tests.kit.ApplicationCheck;
import io.quorate.tests.kit.Finding;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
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

    record User(String name, String mail) {}

    record LowerUser(String name, String mail) {
        LowerUser {
            name = name.toLowerCase(Locale.ROOT);
            mail = mail.toLowerCase(Locale.ROOT);
        }
    }

    sealed interface Ask<R> extends Request<R> {}

    record Add(String name, String mail) implements Ask<Void> {}

    record Drop(String name) implements Ask<Boolean> {}

    record Find(String mail) implements Ask<String> {}

    /** Its versions 2 and 3 add indexes, and version 4 a backfill. */
    private static <R extends Record> Schema users(Class<R> rowType, Function<Add, R> row) {
        Table<Key, R> users = Table.of("users", Key.class, rowType);
        Index<R> byMail = users.index("by-mail", "mail");
        return Schema.builder("users", Ask.class)
                .table(users)
                .command(Add.class, (it, state) -> {
                    state.put(users, row.apply(it));
                    return null;
                })
                .command(Drop.class, (it, state) -> state.delete(users, new Key(it.name())))
                .queryAll(
                        Find.class,
                        (it, state) -> state.list(byMail.where(it.mail())).toString(),
                        String::concat)
                .version(2)
                .index(byMail)
                .version(3)
                .index(users.uniqueIndex("by-both", "name", "mail"))
                .version(4)
                .backfill(users, UnaryOperator.identity())
                .build();
    }

    private static final Schema USERS = users(User.class, it -> new User(it.name(), it.mail()));
    private static final Schema LOWER_USERS = users(LowerUser.class, it -> new LowerUser(it.name(), it.mail()));

    private static <R> R ask(ShardDriver shard, Ask<R> request) {
        return TableClient.of(USERS, shard::append, shard::query).call(request);
    }

    private static void deploy(ShardDriver shard, Schema schema) {
        shard.checkpoint();
        shard.restart(build(schema));
    }

    static StateView viewOf(ShardDriver shard) {
        NavigableMap<Bytes, Bytes> state = shard.state();
        return new StateView() {
            @Override
            public Optional<Bytes> get(Bytes key) {
                return Optional.ofNullable(state.get(key));
            }

            @Override
            public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
                for (var row : state.subMap(from, to.orElseThrow()).entrySet()) {
                    if (!visitor.visit(row.getKey(), row.getValue())) {
                        return;
                    }
                }
            }
        };
    }

    static Optional<String> badRow(Schema schema, ShardDriver shard) {
        return new TableApplication(schema).inspect(viewOf(shard)).badRow();
    }

    @Test
    void rowsThatANewRuleStrandsAreReportedAndABackfillMovesAllButDuplicates() {
        try (ShardDriver shard = ShardDriver.of(build(USERS), 3)) {
            ask(shard, new Add("cy", "C@X"));
            assertThat(badRow(LOWER_USERS, shard).orElseThrow()).endsWith("changes its fields in index by-both");
            List.of(new Add("Ann", "a@x"), new Add("Bob", "first"), new Add("bob", "second"))
                    .forEach(add -> ask(shard, add));
            assertThat(badRow(USERS, shard)).isEmpty();
            assertThat(badRow(LOWER_USERS, shard))
                    .contains(
                            "the row (\"Ann\") of table users is not found, because the constructor of LowerUser changes its key");

            deploy(shard, LOWER_USERS);
            shard.upgrade(4);
            assertThat(ask(shard, new Find("c@x"))).contains("name=cy");
            assertThat(ask(shard, new Drop("ann"))).isTrue();
            assertThat(badRow(LOWER_USERS, shard).orElseThrow()).startsWith("the row (\"Bob\")");

            deploy(shard, USERS);
            assertThat(ask(shard, new Find("first"))).contains("name=Bob");
            assertThat(ask(shard, new Find("second"))).contains("name=bob");
            ask(shard, new Drop("Bob"));
            assertThat(badRow(LOWER_USERS, shard)).isEmpty();
            List.of("bob", "cy").forEach(name -> ask(shard, new Drop(name)));
            assertThat(shard.state()).as("the catalog and its head").hasSize(2);
        }
    }

    @Test
    void aRowDoesNotMoveToAKeyOfAnotherShard() {
        try (ShardDriver shard = ShardDriver.of(build(USERS), 3)) {
            ask(shard, new Add("Ann", "a@x"));
            shard.deferTrims();
            List<ShardDriver> halves = shard.splitAt("a");
            for (ShardDriver half : halves) {
                deploy(half, LOWER_USERS);
                half.upgrade(4);
            }
            assertThat(ask(halves.get(0), new Find("a@x"))).contains("name=ann");
            assertThat(ask(halves.get(1), new Find("a@x"))).isEqualTo("[]");
        }
    }

    sealed interface Timed<R> extends Request<R> {}

    record Invite(String name) implements Timed<Void> {}

    record Expire(String name) implements Timed<Boolean> {}

    private static <R extends Record> Schema invitations(Class<R> rowType, Function<String, R> row) {
        Table<Key, R> users = Table.of("users", Key.class, rowType);
        return Schema.builder("users", Timed.class)
                .table(users)
                .command(Invite.class, (it, state) -> {
                    state.put(users, row.apply(it.name()));
                    state.schedule(users, new Key(it.name()), Duration.ofHours(1), new Expire(it.name()));
                    return null;
                })
                .timer(Expire.class, (it, state) -> state.delete(users, new Key(it.name())))
                .version(2)
                .backfill(users, UnaryOperator.identity())
                .build();
    }

    @Test
    void aRowDoesNotMoveAwayFromItsTimer() {
        Schema old = invitations(User.class, name -> new User(name, ""));
        try (ShardDriver shard = ShardDriver.of(build(old), 1)) {
            shard.apply(old.encode(new Invite("Ann")));
            deploy(shard, invitations(LowerUser.class, name -> new LowerUser(name, "")));
            shard.upgrade(2);
            shard.advanceTime(Duration.ofHours(2));
            assertThat(shard.state()).as("the catalog and its head").hasSize(2);
        }
    }

    @Test
    void anIndexThatWasBuiltUnderARuleLeavesNoEntryWithoutIt() {
        try (ShardDriver shard = ShardDriver.of(build(USERS), 1)) {
            ask(shard, new Add("ann", "A@X"));
            deploy(shard, LOWER_USERS);
            shard.upgrade(2);
            assertThat(ask(shard, new Find("a@x"))).contains("name=ann");
            assertThat(badRow(LOWER_USERS, shard)).isEmpty();

            deploy(shard, USERS);
            ask(shard, new Drop("ann"));
            assertThat(shard.state()).as("the catalog and its head").hasSize(2);
        }
    }

    @Test
    void theKitNamesARowThatTheNewBuildWouldNotFind() {
        ApplicationCheck check = ApplicationCheck.of(build(LOWER_USERS), random -> USERS.encode(new Add("Ann", "a@x")))
                .without(Finding.KEY_NOT_NAMED)
                .upgradeFrom(build(USERS));
        assertThatThrownBy(check.histories(2, 4).otherJvms(0).seed(1)::check)
                .hasMessageContaining("the row (\"Ann\") of table users is not found");
    }
}
