package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.rows.Rows;
import io.quorate.tables.rows.RowsException;
import io.quorate.tables.rows.RowsException.Reason;
import io.quorate.tables.rows.TableSummary;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.Reserved.Inserted;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Exports and imports on driven shards, which split while they run. */
class RowsTest {
    record Seat(int number, String show, String guest) {
        Seat {
            if (number < 0) {
                throw new IllegalArgumentException("the number is negative");
            }
            show = show.toLowerCase(Locale.ROOT);
        }
    }

    record SeatKey(String show, int number) {}

    sealed interface Call<R> extends Request<R> {}

    record Taken(String show, int number) implements Call<Boolean> {}

    private static final Table<SeatKey, Seat> SEATS = Table.of("seats", SeatKey.class, Seat.class);

    private static final Schema SCHEMA = theatre()
            .allowImports()
            .version(2)
            .table(Table.of("bookings", SeatKey.class, Seat.class))
            .index(SEATS.index("by-number", "number"))
            .build();

    private static Schema.Builder theatre() {
        return Schema.builder("theatre", Call.class)
                .table(SEATS)
                .index(SEATS.uniqueIndex("by-guest", "show", "guest"))
                .query(
                        Taken.class,
                        (ask, state) -> state.get(SEATS, new SeatKey(ask.show(), ask.number()))
                                .isPresent());
    }

    private static ShardDriver drive(Schema schema) {
        return ShardDriver.of(() -> new TableApplication(schema) {});
    }

    private final DrivenShards shards = new DrivenShards(ShardDriver.of(() -> new TableApplication(SCHEMA), 1));

    @AfterEach
    void close() {
        shards.first.close();
    }

    private static String line(String show, int number, String guest) {
        return "{\"number\":" + number + ",\"show\":\"" + show + "\",\"guest\":\"" + guest + "\"}\n";
    }

    /** Rows in the order of their keys, a hundred for each show. */
    private static String file(int rows) {
        return IntStream.range(0, rows)
                .mapToObj(i -> line("s" + (1000 + i / 100), i % 100, "g" + i))
                .collect(Collectors.joining());
    }

    private Rows.Imported load(String file) throws IOException {
        return Rows.open(shards)
                .importLines("seats", new ByteArrayInputStream(file.getBytes(StandardCharsets.UTF_8)), rows -> {});
    }

    private String export(Runnable afterEachPage) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Rows.open(shards).export("seats", out, rows -> afterEachPage.run());
        return out.toString(StandardCharsets.UTF_8);
    }

    private static void assertFails(Reason reason, String message, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageStartingWith(message)
                .isInstanceOfSatisfying(
                        RowsException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    @Test
    void everyRowGoesInAndComesOutOnceThroughSplits() throws IOException {
        String file = file(12_000);
        shards.beforeAppend = number -> {
            if (number == 2) {
                shards.splitLast();
            }
            return Optional.empty();
        };
        assertThat(load(file)).isEqualTo(new Rows.Imported(12_000, 0));

        shards.queries = 0;
        assertThat(export(() -> {}).equals(file)).as("the export is the file").isTrue();
        assertThat(shards.queries)
                .as("for each half, its catalog and two pages")
                .isEqualTo(6);
        String throughSplits = export(() -> {
            if (shards.drivers.size() < 4) {
                shards.splitLast();
            }
        });
        assertThat(throughSplits.equals(file)).as("the export is the file").isTrue();
    }

    @Test
    void anImportDividesBatchesThatANodeFindsTooLarge() throws IOException {
        shards.maxCommandBytes = 1024;

        assertThat(load(file(300) + line("s1000", 0, "later"))).isEqualTo(new Rows.Imported(300, 1));
        assertThat(export(() -> {})).isEqualTo(file(300));
    }

    @Test
    void aRowThatExceedsACommandIsImportedInPartsAlsoAfterAnInterruptionAndThroughASplit() throws IOException {
        shards.maxCommandBytes = 1024;
        String file = line("t", 0, "x") + line("t", 1, "long\\u0000".repeat(2000));
        shards.beforeAppend =
                number -> Optional.<AppendOutcome>of(new AppendOutcome.Rejected(RejectReason.UNAVAILABLE, "no leader"))
                        .filter(any -> number == 5);
        assertFails(Reason.FAILED, "line 2: ", () -> load(file));

        shards.maxCommandBytes = 2048;
        assertThat(load(file)).isEqualTo(new Rows.Imported(1, 1));
        assertThat(shards.first.state().keySet()).noneMatch(key -> key.utf8().contains("import"));

        int splitAt = shards.appends + 3;
        shards.beforeAppend = number -> {
            if (number == splitAt) {
                shards.splitLast();
            }
            return Optional.empty();
        };
        String more = line("u", 1, "y".repeat(9000));
        assertThat(load(more).inserted()).isOne();
        assertThat(export(() -> {})).isEqualTo(file + more);
    }

    @Test
    void aPartOfARowIsRefusedBelowLevel13AsRelease08Does() {
        try (ShardDriver old = ShardDriver.of(() -> Level12.of(new TableApplication(SCHEMA)))) {
            Bytes part = new Reserved.InsertPart("seats", new UUID(0, 1), 0, Bytes.utf8("x"), false).encode();
            assertThat(old.apply(part).value().utf8()).isEqualTo("this version has no record \"InsertPart\"");
        }
    }

    @Test
    void aShardAtAnOlderVersionStopsOnlyTheImportsThatItCannotTake() throws IOException {
        shards.splitLast();
        shards.drivers.get(0).upgrade(2);
        Rows rows = Rows.open(shards);

        assertThat(load(file(300)).inserted()).isEqualTo(300);
        assertFails(
                Reason.REFUSED,
                "shard " + shards.drivers.get(1).shard() + " is at version 1, and cannot take the rows of version 2",
                () -> rows.importLines("bookings", new ByteArrayInputStream(new byte[0]), count -> {}));
        assertThat(rows.tables().get(1).indexes())
                .extracting(TableSummary.Index::state)
                .containsExactly("ready", "needs upgrade");
    }

    @Test
    void anInterruptedImportIsRepeatedAndOverwritesNothing() throws IOException {
        load(line("s1000", 0, "earlier"));
        shards.beforeAppend = number -> Optional.<AppendOutcome>of(new AppendOutcome.Indeterminate("no answer"))
                .filter(lost -> number == 3);
        assertFails(Reason.FAILED, "line 2001: the batch that begins here failed: no answer", () -> load(file(4100)));

        assertThat(load(file(4100))).isEqualTo(new Rows.Imported(2100, 2000));
        assertThat(Rows.open(shards).get("seats", List.of("s1000", "0")))
                .contains(line("s1000", 0, "earlier").strip());
    }

    @Test
    void theFirstBadLineIsNamedAndTheLinesBeforeItAreImported() throws IOException {
        String good = line("a", 1, "ann") + "\n";
        assertFails(Reason.BAD_INPUT, "line 3: field number: it is missing", () -> load(good + "{}"));
        assertThat(export(() -> {})).isEqualTo(line("a", 1, "ann"));
        assertFails(Reason.BAD_INPUT, "line 3: the number is negative", () -> load(good + line("a", -1, "bob") + "{"));
        assertThatThrownBy(() -> load(good + line("a", 2, "ann"))).hasMessageContainingAll("line 3: ", "by-guest");
    }

    @Test
    void keysSelectRowsAndMistakesAreNamed() throws IOException {
        load(line("a", 2, "x") + line("a", 10, "y") + line("ab", 1, "x"));
        Rows rows = Rows.open(shards);
        List<String> found = new ArrayList<>();
        assertThat(rows.scan("seats", List.of("a"), 5, found::addAll)).isEqualTo(2);
        assertThat(found)
                .containsExactly(line("a", 2, "x").strip(), line("a", 10, "y").strip());
        assertThat(rows.scan("seats", List.of(), 1, found::addAll)).isEqualTo(1);
        assertThat(rows.get("seats", List.of("a", "1"))).isEmpty();

        assertFails(
                Reason.BAD_INPUT,
                "the key of table seats has the fields [show, number]",
                () -> rows.get("seats", List.of("a")));
        assertFails(Reason.BAD_INPUT, "field number: expected an integer", () -> rows.get("seats", List.of("a", "x")));
        assertFails(
                Reason.NOT_FOUND, "there is no table \"seat\", but only [seats]", () -> rows.get("seat", List.of()));
    }

    @Test
    void aSchemaThatDidNotOptInAcceptsNoImport() {
        try (ShardDriver closed = drive(theatre().build())) {
            shards.drivers.set(0, closed);
            assertFails(Reason.REFUSED, "the application accepts no imports", () -> load(file(1)));
        }
    }

    @Test
    void aRowGoesToTheShardOfTheKeyThatItsConstructorMakes() throws IOException {
        shards.splitLast();
        assertThat(load(file(1000).replace("\"s1", "\"S1"))).isEqualTo(new Rows.Imported(1000, 0));
        assertThat(export(() -> {})).isEqualTo(file(1000));
    }

    @Test
    void anImportThatASynchronousStandbyLacksIsNoSuccess() {
        Inserted one = new Inserted(1, 0, List.of(), Optional.empty());
        shards.beforeAppend = number -> Optional.of(
                new Committed(new Lsn(9), ApplyResult.of(Inserted.CODEC.encode(one)), Set.of("standby dr")));
        assertFails(
                Reason.UNCONFIRMED,
                "line 1: the batch that begins here is committed, but not yet on [standby dr]",
                () -> load(file(1)));
    }
}
