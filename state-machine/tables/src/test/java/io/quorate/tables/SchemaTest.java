package io.quorate.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Mistakes in declarations are named when they are made. */
class SchemaTest {
    record Account(long id, String owner, double rate, Optional<String> mail) {}

    record Id(long id) {}

    sealed interface Call<R> extends Request<R> {}

    record Transfer(long from, long to) implements Call<Void> {
        @Override
        public List<Id> rowKeys() {
            return List.of(new Id(from), new Id(to));
        }
    }

    sealed interface Keyed extends Request<Void> {}

    record ByUuid(UUID key) implements Keyed {}

    record ByBytes(Bytes key) implements Keyed {}

    record ByFlag(boolean key) implements Keyed {}

    private static final Table<Id, Account> ACCOUNTS = Table.of("accounts", Id.class, Account.class);

    private static Schema.Builder bank() {
        return Schema.builder("bank", Call.class).table(ACCOUNTS).command(Transfer.class, (it, state) -> null);
    }

    private static Schema.Builder keyed() {
        return Schema.builder("keyed", Keyed.class)
                .command(ByUuid.class, (it, state) -> null)
                .command(ByBytes.class, (it, state) -> null);
    }

    private static void assertRejected(ThrowingCallable declaration, String message) {
        assertThatIllegalArgumentException().isThrownBy(declaration).withMessageContaining(message);
    }

    @Test
    void aBadTableOrIndexIsNamed() {
        record Narrow(int id) {}
        record Mail(Optional<String> mail) {}
        assertRejected(() -> Table.of("Accounts", Id.class, Account.class), "lower-case letters");
        assertRejected(() -> Table.of("accounts", Narrow.class, Account.class), "needs a field int id");
        assertRejected(() -> Table.of("accounts", Mail.class, Account.class), "is its routing key");
        assertRejected(() -> ACCOUNTS.index("by-rate", "rate"), "rate");
        assertRejected(() -> ACCOUNTS.index("by-age", "age"), "age");
        assertRejected(() -> ACCOUNTS.index("by-nothing"), "needs a field");
        assertRejected(() -> ACCOUNTS.uniqueIndex("by-owner", "owner"), "must begin with the routing field id");
    }

    @Test
    void aBadRangeIsNamed() {
        assertRejected(() -> ACCOUNTS.where("7"), "the field id of table accounts needs a Long, and not the String 7");
        assertRejected(() -> ACCOUNTS.where(7).from(1), "table accounts is ordered only by [id]");
    }

    @Test
    void aBadSchemaIsNamed() {
        Index<Account> byMail = ACCOUNTS.index("by-mail", "mail");
        assertRejected(() -> Schema.builder("bank", Request.class), "must be a sealed interface");
        assertRejected(keyed()::build, "the requests [ByFlag] have no handler");
        assertRejected(keyed().query(ByFlag.class, (it, state) -> null)::build, "ByFlag is its routing key");
        assertRejected(() -> bank().table(ACCOUNTS), "table accounts is declared twice");
        assertRejected(() -> keyed().index(byMail), "add table accounts before its index by-mail");
        assertRejected(() -> bank().version(3), "version 3 cannot follow version 1");
        assertRejected(() -> bank().added(Account.class, "mail"), "must follow the version that adds it");
        assertRejected(() -> bank().version(2).dropIndex(byMail), "version 1 has no index by-mail to drop");
        assertRejected(bank().oldestVersion(2)::build, "must be from 1 to 1");
        assertRejected(
                bank().index(byMail).version(2).added(Account.class, "mail")::build,
                "index by-mail is ordered by [mail], but in version 1 its rows have only [id, owner, rate]");
    }

    @Test
    void aCommandNamesItsRowsForRoutingAndForFetching() {
        Schema schema = bank().build();
        TableApplication bank = new TableApplication(schema);
        Bytes transfer = schema.encode(new Transfer(-7, 120));

        assertThat(bank.routingKeysOfCommand(transfer)).containsOnly(Bytes.utf8("-7"), Bytes.utf8("120"));
        assertThat(bank.keysToRead(transfer))
                .containsExactly(ACCOUNTS.storeKey(new Id(-7)), ACCOUNTS.storeKey(new Id(120)));
    }

    @Test
    void aRoutingKeyIsText() {
        Schema schema = keyed().queryAll(ByFlag.class, (it, state) -> null, (one, other) -> one)
                .build();
        TableApplication keyed = new TableApplication(schema);

        assertThat(keyed.routingKeysOfCommand(schema.encode(new ByUuid(new UUID(1, -1)))))
                .containsExactly(Bytes.utf8("00000000-0000-0001-ffff-ffffffffffff"));
        assertThat(keyed.routingKeysOfCommand(schema.encode(new ByBytes(Bytes.utf8("\0z")))))
                .containsExactly(Bytes.utf8("007a"));
        assertThat(keyed.routingKeysOfQuery(schema.encode(new ByFlag(true)))).isEmpty();
    }
}
