package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.client.TypedShard.NoResultException;
import io.quorate.tables.Page;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.Reserved.Inserted;
import io.quorate.tables.wire.Reserved.Problem;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Library.Book;
import io.quorate.tests.tables.Library.ByAuthor;
import io.quorate.tests.tables.Library.ByCode;
import io.quorate.tests.tables.Library.Count;
import io.quorate.tests.tables.Library.Get;
import io.quorate.tests.tables.Library.Lend;
import io.quorate.tests.tables.Library.Move;
import io.quorate.tests.tables.Library.Overdue;
import io.quorate.tests.tables.Library.Put;
import io.quorate.tests.tables.Library.Remove;
import io.quorate.tests.tables.Library.Shelf;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Rows, ranges, pages, timers, splits and imports, at one version. */
class TablesTest {
    private sealed interface Call<R> extends Request<R> {}

    private record Revision(String name) implements Call<Long> {}

    private static final Optional<String> START = Optional.empty();

    private final ShardDriver shard = ShardDriver.of(Library::new);
    private final TableClient library = Library.client(shard);

    @AfterEach
    void close() {
        shard.close();
    }

    private static Book book(String branch, int number) {
        return new Book(branch, number, "author " + Math.floorMod(number, 3), "code " + number);
    }

    private void put(String branch, int from, int to) {
        library.call(new Put(
                branch, IntStream.range(from, to).mapToObj(i -> book(branch, i)).toList()));
    }

    private void assertRefused(Request<?> request, String reason) {
        assertThatThrownBy(() -> library.call(request))
                .isInstanceOf(Refusal.class)
                .hasMessage(reason);
    }

    private static List<List<Book>> pages(Function<Optional<String>, Page<Book>> read) {
        List<List<Book>> pages = new ArrayList<>();
        Optional<String> after = START;
        do {
            Page<Book> page = read.apply(after);
            pages.add(page.rows());
            after = page.next();
        } while (after.isPresent());
        return pages;
    }

    private List<List<Integer>> shelf(String branch, int from, int to, boolean reversed) {
        return pages(after -> library.call(new Shelf(branch, from, to, reversed, after, 2))).stream()
                .map(page -> page.stream().map(Book::number).toList())
                .toList();
    }

    @Test
    void aRowIsStoredReplacedAndDeleted() {
        library.call(new Put(book("east", 1)));
        Book replaced = new Book("east", 1, "other", "x");
        library.callAsync(new Put(replaced)).join();
        shard.crash();

        assertThat(library.callAsync(new Get("east", 1)).join()).contains(replaced);
        assertThat(library.call(new Remove("east", 1))).isTrue();
        assertThat(library.call(new Remove("east", 1))).isFalse();
        assertThat(library.call(new Get("east", 1))).isEmpty();
    }

    @Test
    void aRangeIsReadInPagesInBothDirectionsAndLeavesOutLongerNames() {
        put("a", -3, 4);
        put("a\0", 0, 2);
        put("ab", 0, 2);

        assertThat(shelf("a", -2, 2, false)).containsExactly(List.of(-2, -1), List.of(0, 1));
        assertThat(shelf("a", -1, 99, true)).containsExactly(List.of(3, 2), List.of(1, 0), List.of(-1));
        assertThat(shelf("a", 2, -2, false)).containsExactly(List.of());
    }

    @Test
    void aCursorOfAnotherQueryAndABadLimitAreRefused() {
        put("a", 0, 5);
        put("b", 0, 5);
        Optional<String> ofA =
                library.call(new Shelf("a", 0, 9, false, START, 1)).next();

        for (Request<?> request : List.of(
                new Shelf("b", 0, 9, false, ofA, 1),
                new Shelf("a", 0, 9, true, ofA, 1),
                new ByAuthor(false, ofA, 1),
                new ByAuthor(false, Optional.of("?"), 1),
                new ByAuthor(false, Optional.of(""), 1))) {
            assertRefused(request, "the cursor does not belong to this query");
        }
        assertRefused(new ByAuthor(false, START, 0), "the limit of a page is 0, and must be from 1 to 10000");
    }

    @Test
    void aPageEndsAfterAMebibyte() {
        for (int i = 0; i < 5; i++) {
            library.call(new Put(new Book("a", i, "x", "code " + i, "x".repeat(400_000), Optional.empty())));
        }
        assertThat(pages(after -> library.call(new Shelf("a", 0, 9, false, after, 100))))
                .extracting(List::size)
                .containsExactly(3, 2);
    }

    @Test
    void aUniqueIndexRefusesTheWholeCommandAndFreesItsOldValues() {
        library.call(new Put(new Book("a", 1, "x", "red")));
        var before = shard.state();

        assertRefused(
                new Put(new Book("a", 2, "x", "blue"), new Book("a", 3, "x", "red")),
                "the unique index by-code already has the values (\"a\", \"red\")");
        assertThat(shard.state()).isEqualTo(before);
        library.call(new Put(new Book("a", 1, "y", "red"), new Book("b", 1, "x", "red")));
        library.call(new Put(new Book("a", 1, "y", "blue"), new Book("a", 3, "x", "red")));
        assertThat(library.call(new ByCode("a", "red")).map(Book::number)).contains(3);
    }

    @Test
    void aRowHasOneTimerWhichEndsWithIt() {
        put("a", 0, 2);
        library.call(new Lend("a", 0, Duration.ofDays(1)));
        library.call(new Lend("a", 0, Duration.ofDays(3)));
        library.call(new Lend("a", 1, Duration.ofDays(1)));
        library.call(new Remove("a", 1));

        assertThat(shard.advanceTime(Duration.ofDays(2))).isEmpty();
        assertThat(shard.advanceTime(Duration.ofDays(1)))
                .extracting(fired -> Library.SCHEMA.decode(fired.command()).orElseThrow())
                .isEqualTo(List.of(new Overdue("a", 0)));
        assertRefused(new Lend("a", 1, Duration.ZERO), "a timer needs its row in table books");
        assertRefused(
                new Lend("a", 0, Duration.ofSeconds(Long.MAX_VALUE)), "the delay of a timer exceeds 1000000 days");
        assertThatThrownBy(() -> library.call(new Overdue("a", 0)))
                .isInstanceOf(NoResultException.class)
                .hasMessageContaining("only a timer may send Overdue");
    }

    @Test
    void aHalfHidesTheOtherHalfsRowsAndThenDropsThemWithTheirEntriesAndTimers() {
        put("a", 0, 3);
        library.call(new Lend("a", 0, Duration.ofDays(1)));
        var onlyA = shard.state();
        put("z", 0, 1200);
        library.call(new Lend("z", 1100, Duration.ofDays(1)));
        shard.deferTrims();
        ShardDriver half = shard.splitAt("m").get(0);
        TableClient first = Library.client(half);

        assertThat(half.state().size()).isGreaterThan(1200);
        assertThat(first.call(new Count())).isEqualTo(3);
        assertThat(first.call(new ByAuthor(false, START, 100)).rows()).hasSize(3);
        assertThatThrownBy(() -> first.call(new Move("a", 1, "z"))).hasMessageContaining("WRONG_SHARD");
        assertThatThrownBy(() -> first.call(new Put(book("a", 7), book("z", 7))))
                .isInstanceOf(Refusal.class)
                .hasMessage("the key \"z\" belongs to another shard");
        shard.finishTrim();
        assertThat(half.state()).isEqualTo(onlyA);
        assertThat(half.timers()).hasSize(1);
    }

    @Test
    void aCursorSurvivesASplitAndTheHalvesPagesMergeInOrder() {
        put("a", 0, 7);
        put("z", 3, 12);
        List<Book> all = library.call(new ByAuthor(false, START, 100)).rows();
        Page<Book> before = library.call(new ByAuthor(false, START, 4));
        shard.deferTrims();
        shard.splitAt("m");
        Function<ByAuthor, Page<Book>> both = TableClient.of(Library.SCHEMA, shard.route())::call;

        assertThat(pages(after -> both.apply(new ByAuthor(false, after.or(before::next), 5))))
                .containsExactly(all.subList(4, 9), all.subList(9, 14), all.subList(14, 16));
        List<Book> descending = pages(after -> both.apply(new ByAuthor(true, after, 3))).stream()
                .flatMap(List::stream)
                .toList();
        assertThat(descending)
                .isEqualTo(IntStream.range(0, 16).mapToObj(i -> all.get(15 - i)).toList());
    }

    @Test
    void aPageEndsWithoutRowsAfterPassingTenThousandOfTheOtherHalf() {
        try (ShardDriver whole = ShardDriver.of(Library::new, 1)) {
            List<Book> foreign = IntStream.range(0, 10_001)
                    .mapToObj(i -> new Book("z", i, "first", ""))
                    .toList();
            Book own = new Book("a", 1, "second", "");
            Library.client(whole).call(new Put("z", foreign));
            Library.client(whole).call(new Put(own));
            whole.deferTrims();
            TableClient half = Library.client(whole.splitAt("m").get(0));

            assertThat(pages(after -> half.call(new ByAuthor(false, after, 5))))
                    .containsExactly(List.of(), List.of(own));
        }
    }

    @Test
    void anImportInsertsOnlyAbsentRowsOfItsShardAndStopsAtABadOne() {
        library.call(new Put(book("a", 1)));
        ShardDriver half = shard.splitAt("m").get(0);
        List<Bytes> rows = Stream.of(
                        new Book("a", 1, "other", "x"),
                        book("a", 2),
                        book("z", 1),
                        new Book("a", 3, "x", "code 2"),
                        book("a", 4))
                .map(Codecs.NEWEST.of(Book.class)::encode)
                .toList();

        assertThat(Inserted.CODEC.decode(
                        half.apply(new Reserved.Insert("books", rows).encode()).value()))
                .isEqualTo(new Inserted(
                        1,
                        1,
                        List.of(2),
                        Optional.of(new Problem(
                                3, "the unique index by-code already has the values (\"a\", \"code 2\")"))));
        assertThat(Library.client(half).call(new ByAuthor(false, START, 9)).rows())
                .containsExactly(book("a", 1), book("a", 2));
    }

    @Test
    void rawRowsAreReadByPrefixInPages() {
        put("a", 0, 3);
        put("b", 0, 3);
        Bytes ofB = new TupleWriter().string("b").toBytes();
        RawPage first =
                RawPage.CODEC.decode(shard.query(new Reserved.ReadRows("books", ofB, Optional.empty(), 2).encode()));
        RawPage second =
                RawPage.CODEC.decode(shard.query(new Reserved.ReadRows("books", ofB, first.next(), 2).encode()));

        assertThat(Stream.concat(first.rows().stream(), second.rows().stream()))
                .extracting(row -> Codecs.NEWEST.of(Book.class).decode(row.row()))
                .containsExactly(book("b", 0), book("b", 1), book("b", 2));
        assertThat(second.next()).isEmpty();
    }

    @Test
    void anImportRaisesTheRevisionsAboveThoseThatItsRowsMayHold() {
        record Name(String name) {}
        Schema schema = Schema.builder("names", Call.class)
                .table(Table.of("names", Name.class, Name.class))
                .allowImports()
                .command(Revision.class, (request, state) -> state.revision())
                .build();
        Bytes insert = new Reserved.Insert(
                        "names", List.of(Codecs.NEWEST.of(Name.class).encode(new Name("a"))))
                .encode();
        try (ShardDriver names = ShardDriver.of(() -> new TableApplication(schema))) {
            TableClient client = TableClient.of(schema, names.route());
            names.apply(insert);
            assertThat(client.call(new Revision("a"))).isGreaterThan(ShardDriver.START.toEpochMilli() * 1000);
        }
        try (ShardDriver old = ShardDriver.of(() -> Level12.of(new TableApplication(schema)))) {
            TableClient client = TableClient.of(schema, old.route());
            long before = client.call(new Revision("a"));
            old.apply(insert);
            assertThat(client.call(new Revision("a"))).isEqualTo(before + 2);
        }
    }
}
