package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.route.NodeCommands;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.rows.RowCount;
import io.quorate.tables.rows.RowCount.Group;
import io.quorate.tables.rows.RowEditor;
import io.quorate.tables.rows.Rows;
import io.quorate.tables.rows.RowsException;
import io.quorate.tables.rows.RowsException.Reason;
import io.quorate.tables.rows.Selection;
import io.quorate.tables.wire.Correction;
import io.quorate.tables.wire.Reserved;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Filters, counts and corrections on driven shards. */
class OperatorRowsTest {
    private static final Selection ALL = Selection.of("items", List.of());
    private static final String NEW =
            "{\"shop\":\"x\",\"id\":5,\"code\":\"n\",\"bin\":{\"aisle\":\"b\",\"shelf\":0},\"price\":\"2\"}";

    private final ShardDriver shard = ShardDriver.of(Stock::new, 1);
    private final DrivenShards shards = new DrivenShards(shard);

    @AfterEach
    void close() {
        shard.close();
    }

    private void add(String shop, int from, int to, String note) {
        assertThat(shard.apply(Stock.SCHEMA.encode(new Stock.Add(shop, from, to, note)))
                        .refused())
                .isFalse();
    }

    private static Selection where(String field, String value) {
        return new Selection("items", Optional.empty(), List.of(), Map.of(field, value));
    }

    private static Selection index(String name, String... values) {
        return new Selection("items", Optional.of(name), List.of(values), Map.of());
    }

    private long count(Selection selection) {
        long count = Rows.open(shards).count(selection, Optional.empty()).count();
        assertThat(scan(selection)).hasSize((int) count);
        return count;
    }

    private RowCount countBy(String field) {
        return Rows.open(shards).count(ALL, Optional.of(field));
    }

    private List<String> scan(Selection selection) {
        List<String> rows = new ArrayList<>();
        Rows.open(shards).scan(selection, Long.MAX_VALUE, rows::addAll);
        return rows;
    }

    private String shown(String shop, int id) {
        return Rows.open(shards).get("items", List.of(shop, "" + id)).orElseThrow();
    }

    private RowEditor editor() {
        return Rows.open(shards).editor("items");
    }

    private void assertChangesNothing(Reason reason, String message, ThrowingCallable call) {
        Map<Bytes, Bytes> before = shard.state();
        assertThatThrownBy(call)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        RowsException.class, e -> assertThat(e.reason()).isEqualTo(reason));
        assertThat(shard.state()).isEqualTo(before);
    }

    @Test
    void aFilterOrAnIndexFindsAValueHoweverItIsStored() {
        add("x", 0, 4, "");
        add("y", 0, 2, "null");
        shards.splitLast();

        assertThat(count(where("note", "null"))).isEqualTo(4);
        assertThat(count(where("note", "\"null\""))).isEqualTo(2);
        assertThat(count(where("price", "1.5"))).isEqualTo(6);
        assertThat(count(where("price", "1.6"))).isZero();
        assertThat(count(index("by-bin", "{\"aisle\":\"a\",\"shelf\":0}"))).isEqualTo(3);
        assertThat(count(new Selection("items", Optional.of("by-code"), List.of("x"), Map.of("id", "1", "code", "c1"))))
                .isEqualTo(1);
        assertThat(scan(index("by-bin"))).startsWith(shown("x", 0), shown("x", 3), shown("y", 0), shown("x", 1));
        assertThat(countBy("note")).isEqualTo(new RowCount(6, List.of(new Group("null", 4), new Group("\"null\"", 2))));
        assertThat(countBy("bin").groups()).startsWith(new Group("{\"aisle\":\"a\",\"shelf\":0}", 3));
    }

    @Test
    void eachRowCountsOnceWhenItsShardSplitsBetweenTwoSteps() {
        for (int shop = 0; shop < 10; shop++) {
            add("s" + shop, 0, 10, "n".repeat(90_000));
        }
        Rows rows = Rows.open(shards);
        int start = shards.rounds;
        shards.beforeRound = number -> {
            if (number == start + 2 || number == start + 4) {
                shards.splitLast();
            }
        };

        RowCount counted = rows.count(ALL, Optional.of("shop"));

        assertThat(shards.drivers).as("each count took several steps").hasSize(3);
        assertThat(counted.count()).isEqualTo(100);
        assertThat(counted.groups()).hasSize(10).allMatch(group -> group.count() == 10);
        assertThat(count(where("id", "-1"))).isZero();
        assertThat(shards.largestAnswerBytes).as("no row has travelled").isLessThan(5000);
        assertThat(count(where("id", "9"))).isEqualTo(10);
    }

    @Test
    void aCountInAnIndexReadsRowsOnlyIfItNeedsAField() {
        for (int shop = 0; shop < 10; shop++) {
            add("s" + shop, 0, 10, "n".repeat(90_000));
        }
        Rows rows = Rows.open(shards);
        int start = shards.rounds;

        assertThat(rows.count(index("by-bin"), Optional.empty()).count()).isEqualTo(100);
        assertThat(shards.rounds).as("the entries fit one step").isEqualTo(start + 1);
        assertThat(rows.count(index("by-bin"), Optional.of("shop")).groups()).hasSize(10);
        assertThat(shards.rounds).as("the rows take two steps").isEqualTo(start + 3);
    }

    @Test
    void aBadSelectionIsNamed() {
        add("x", 0, 1001, "");
        assertChangesNothing(Reason.BAD_INPUT, "no field \"cost\"", () -> count(where("cost", "1")));
        assertChangesNothing(Reason.BAD_INPUT, "no field \"cost\"", () -> countBy("cost"));
        assertChangesNothing(Reason.BAD_INPUT, "field id: expected an integer", () -> count(where("id", "one")));
        assertChangesNothing(Reason.BAD_INPUT, "field tags: a filter cannot", () -> count(where("tags", "[]")));
        assertChangesNothing(Reason.NOT_FOUND, "no index \"by-age\"", () -> count(index("by-age")));
        assertChangesNothing(Reason.BAD_INPUT, "index by-code has the", () -> count(index("by-code", "x", "c", "1")));
        assertChangesNothing(Reason.BAD_INPUT, "field id has more than 1000 values", () -> countBy("id"));
        editor().delete(shown("x", 0));
        assertThat(countBy("id").groups()).hasSize(1000);
    }

    @Test
    void aCorrectionRunsTheConstructorAndKeepsIndexesAndTimersRight() {
        add("x", 0, 2, "kept");
        shard.apply(Stock.SCHEMA.encode(new Stock.Reserve("x", 0)));

        assertThat(editor().update(shown("x", 0), "{\n\"code\": \" z \"\n}").row())
                .contains(shown("x", 0));
        assertThat(shown("x", 0)).contains("\"code\":\"z\"", "\"note\":\"kept\"");
        assertThat(count(index("by-code", "x", "c0"))).isZero();
        assertThat(count(index("by-code", "x", "z"))).isEqualTo(1);
        assertThat(shard.timers()).hasSize(1);

        editor().delete(shown("x", 0));
        editor().insert(NEW);
        assertThat(shard.timers()).isEmpty();
        shard.restart();
        assertThat(scan(index("by-code"))).containsExactly(shown("x", 1), shown("x", 5));
    }

    @Test
    void aBadCorrectionChangesNothing() {
        add("x", 0, 2, "");
        String row = shown("x", 0);
        Map.of(
                        "{\"cost\":1}", "the new row: there is no field \"cost\"",
                        "{\"price\":\"cheap\"}", "the new row: field price: expected a number",
                        "{\"code\":null}", "field code",
                        "{\"id\":1}", "field id is part of the key")
                .forEach((json, error) ->
                        assertChangesNothing(Reason.BAD_INPUT, error, () -> editor().update(row, json)));
        assertChangesNothing(Reason.BAD_INPUT, "the shown row: field id", () -> editor().delete("{\"shop\":\"x\"}"));
        assertChangesNothing(Reason.BAD_INPUT, "id is not allowed", () -> editor().insert(NEW.replace("5", "-5")));
        assertChangesNothing(Reason.BAD_INPUT, "changes its key", () -> editor().insert(NEW.replace("x", "X")));
        assertChangesNothing(Reason.REFUSED, "unique index by-code", () -> editor().update(row, "{\"code\":\"c1\"}"));
        assertChangesNothing(Reason.REFUSED, "exists", () -> editor().insert(row));
        assertChangesNothing(Reason.NOT_FOUND, "does not exist", () -> editor().delete(NEW));
    }

    @Test
    void aRowThatHasChangedSinceItWasShownIsLeftAloneEvenIfThatHappensAfterTheCheck() {
        add("x", 0, 1, "first");
        String stale = shown("x", 0);
        add("x", 0, 1, "second");
        assertChangesNothing(Reason.REFUSED, "shown, in [note]", () -> editor().delete(stale));

        shards.beforeAppend = number -> {
            add("x", 0, 6, "write " + number);
            return Optional.empty();
        };
        for (ThrowingCallable overtaken : List.<ThrowingCallable>of(
                () -> editor().insert(NEW),
                () -> editor().update(shown("x", 0), "{\"note\":null}"),
                () -> editor().delete(shown("x", 0)))) {
            assertThatThrownBy(overtaken).hasMessageEndingWith("[code: row-changed]");
            assertThat(count(where("note", "write " + shards.appends))).isEqualTo(6);
        }
    }

    @Test
    void aBackfillShowsInFiltersAndDoesNotRunOnACorrectedRow() {
        add("x", 0, 3, "");
        shard.beginUpgrade(2);
        shard.migrateStep();
        assertThat(count(where("twice", "4"))).isEqualTo(1);
        editor().update(shown("x", 2), "{\"twice\":7}");
        while (shard.migrateStep()) {
            assertThat(shown("x", 2)).endsWith("\"twice\":7}");
        }
        assertThat(countBy("twice").groups()).extracting(Group::value).containsExactly("0", "2", "7");
    }

    @Test
    void anOperatorFindsAndRemovesTheDuplicatesOfANewUniqueIndex() {
        add("x", 0, 2, "same");
        shard.upgrade(3);
        editor().update(scan(index("by-note", "x", "same")).get(1), "{\"note\":\"other\"}");
        assertThat(Reserved.Description.CODEC
                        .decode(shard.query(new Reserved.Describe().encode()))
                        .unready())
                .isEmpty();
    }

    @Test
    void theCorrectionOfAnUnreadableRowIsNotLoggedBecauseItWouldHaltTheShard() {
        add("x", 0, 1, "");
        String row = shown("x", 0);
        Stock.STRICT.set(true);
        try {
            assertChangesNothing(Reason.REFUSED, "cannot be read", () -> editor().delete(row));
        } finally {
            Stock.STRICT.remove();
        }
        assertThat(shards.appends).isZero();
    }

    @Test
    void onlyTheOwnerOfARowCorrectsIt() {
        shards.splitLast();
        ShardDriver other = shards.drivers.stream()
                .filter(half -> !half.owns(Bytes.utf8("x")))
                .findAny()
                .orElseThrow();
        assertThatThrownBy(
                        () -> Rows.open(new DrivenShards(other)).editor("items").insert(NEW))
                .hasMessageEndingWith("[code: wrong-shard]");
        editor().insert(NEW);
        assertThat(count(ALL)).isEqualTo(1);
    }

    @Test
    void aCorrectionKeepsItsBytesAndIsUnknownBelowLevel13() {
        Bytes key = new TupleWriter().string("x").integer(5).toBytes();
        Bytes command = new Correction("items", key, Optional.of(Bytes.utf8("f")), Optional.of(key)).encode();
        assertThat(HexFormat.of().formatHex(command.toArray()))
                .isEqualTo("fe02526f7700" + "026974656d7300" + "01027800ff150500" + "016600" + "01027800ff150500");
        assertThat(NodeCommands.includes(command)).as("it needs an operator").isTrue();

        try (ShardDriver old = ShardDriver.of(() -> Level12.of(new Stock()), 1)) {
            Bytes unknown = new TupleWriter().raw(Reserved.MARK).string("Row").toBytes();
            assertThatThrownBy(() -> Reserved.decode(unknown, 12))
                    .hasMessage(old.apply(command).value().utf8());
            assertThatThrownBy(() ->
                            Rows.open(new DrivenShards(old)).editor("items").insert(NEW))
                    .hasMessageContaining("needs feature level 13; run 'quorate shards upgrade");
        }
    }
}
