package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.statemachine.app.Application;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Reserved;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Shop.New;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Declarations of renames and drops beyond those of the {@link Shop}: repeated ones, one-sided ones and bad ones. */
class RenameDeclarationsTest {
    private static Supplier<Application> build(Schema schema) {
        return () -> new TableApplication(schema);
    }

    @Test
    void aPartCanBeRenamedAgain() {
        Schema twice = New.first()
                .version(2)
                .renameField(New.Item.class, "cents", "amount")
                .renameTable(New.ITEMS, "offers")
                .renameRequest("Add", New.Offer.class)
                .version(3)
                .renameField(New.Item.class, "amount", "price")
                .renameTable(New.ITEMS, "goods")
                .renameRequest("Sell", New.Offer.class)
                .build();
        List<String> names = new ArrayList<>();
        try (ShardDriver other = ShardDriver.of(build(twice), 1)) {
            for (int version = 1; version <= 3; version++) {
                other.upgrade(version);
                Catalog catalog = Reserved.Description.CODEC
                        .decode(other.query(new Reserved.Describe().encode()))
                        .catalog();
                Catalog.IndexInfo index = catalog.indexes().get(0);
                names.add(index.table() + index.fields());
                catalog.commands().stream()
                        .filter(command -> command.loggedName().equals("Add"))
                        .forEach(command -> names.add(command.name()));
            }
        }
        assertThat(names).containsExactly("items[cents]", "Add", "offers[amount]", "Sell", "goods[price]", "Offer");
    }

    @Test
    void theFirstNameEndsAStoredEntryOnlyAfterARename() {
        Shape none = Shape.Scalar.VOID;
        TupleCodec<Catalog.TableInfo> codec = Codecs.NEWEST.of(Catalog.TableInfo.class);
        Bytes plain = codec.encode(new Catalog.TableInfo("b", none, none, Optional.empty()));

        assertThat(plain)
                .isEqualTo(new TupleWriter()
                        .string("b")
                        .bytes(none.encode())
                        .bytes(none.encode())
                        .toBytes());
        assertThat(codec.encode(new Catalog.TableInfo("b", none, none, Optional.of("a"))))
                .isEqualTo(new TupleWriter().raw(plain).string("a").toBytes());
    }

    record Card(String owner, String remark) {}

    sealed interface CardCall<R> extends Request<R> {}

    record Save(String owner, String note) implements CardCall<Card> {}

    @Test
    void anOldClientCannotEraseAFieldThatOnlyTheRowHasRenamed() {
        Table<Shop.NoteKey, Card> cards = Table.of("cards", Shop.NoteKey.class, Card.class);
        Schema schema = Schema.builder("cards", CardCall.class)
                .table(cards)
                .command(Save.class, (it, state) -> state.put(cards, new Card(it.owner(), it.note())))
                .version(2)
                .added(Save.class, "note")
                .added(Card.class, "remark")
                .version(3)
                .renameField(Card.class, "note", "remark")
                .build();
        try (ShardDriver other = ShardDriver.of(build(schema))) {
            TableClient client = TableClient.of(schema, other.route());
            client.call(new Save("ann", "hello"));

            assertThat(other.apply(new TupleWriter()
                                    .string("Save")
                                    .string("ann")
                                    .toBytes())
                            .value()
                            .utf8())
                    .contains("would erase it in table cards");
            assertThat(client.call(new Save("ann", ""))).isEqualTo(new Card("ann", ""));
        }
    }

    private static void assertBad(Supplier<Schema.Builder> declarations, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> declarations.get().build())
                .withMessageContaining(message);
    }

    @Test
    void aBadDeclarationNamesItsPart() {
        Supplier<Schema.Builder> second = () -> New.first().version(2);
        assertBad(
                () -> New.first().renameField(New.Item.class, "cents", "price"), "Item.cents must follow the version");
        assertBad(
                () -> second.get().renameField(New.Item.class, "cents", "cost"),
                "Item.cents to cost: the record has no field cost");
        assertBad(
                () -> second.get().renameField(New.Item.class, "seller", "price"),
                "Item.seller to price: the record has a field seller");
        assertBad(
                () -> second.get().renameField(New.Item.class, "a b", "price"),
                "\"a b\" of Item.price is no Java identifier");
        assertBad(
                () -> second.get().renameField(New.Item.class, "owner", "seller"),
                "[seller], which its row calls [owner]");
        assertBad(
                () -> second.get().added(New.Offer.class, "price").renameField(New.Offer.class, "cents", "price"),
                "version 1 does not have that field");
        assertBad(() -> second.get().renameTable(New.ITEMS, "notes"), "table notes is declared twice");
        assertBad(() -> second.get().renameTable(New.ITEMS, "Goods"), "\"Goods\" must begin with a letter");
        assertBad(() -> New.renaming().renameTable(New.ITEMS, "goods"), "renames table items twice");
        assertBad(() -> second.get().renameRequest("Give", New.Offer.class), "request Give is declared twice");
        assertBad(() -> second.get().dropCommand(New.Below.class), "Below is a query");
        assertBad(() -> New.first().dropOutbox(New.MAILS), "has no outbox mails to drop");
        assertBad(() -> New.dropping().version(4).dropTable(New.NOTES), "version 3 has no table notes to drop");
        assertBad(() -> New.dropping().index(New.NOTES.index("late", "text")), "table notes was dropped");
        for (String former : List.of("items", "notes")) {
            assertBad(
                    () -> New.dropping().version(4).table(Table.of(former, New.Key.class, New.Item.class)),
                    "a name cannot be used again");
        }
    }
}
