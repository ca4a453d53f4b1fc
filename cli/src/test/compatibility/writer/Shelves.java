package fixture;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.Index;
import io.quorate.tables.Outbox;
import io.quorate.tables.Range;
import io.quorate.tables.Reads;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;

/**
 * A table application whose second version adds a field and an index. After its first step, a migration waits: the command {@code step} lets
 * it take one more, and {@code rest} all others.
 */
public final class Shelves implements Application {
    /** While this file exists, a node that starts has only version 1. */
    static final Path OLD_BUILD = Path.of("/tmp/quorate-fixture/old-build");

    /** While this file exists, a waiting migration logs few steps. */
    static final Path SLOW = Path.of("/tmp/quorate-fixture/slow");

    private static final Bytes PERMIT = Bytes.utf8("permit");
    private static final Bytes STEP = Bytes.utf8("step");
    private static final Bytes REST = Bytes.utf8("rest");

    record Book(String shelf, int number, int year, Optional<String> note) {}

    record BookKey(String shelf, int number) {}

    record Loan(String shelf, int number) {}

    sealed interface Call<R> extends Request<R> {}

    record Lend(String shelf, int number, Duration time) implements Call<Boolean> {}

    record Return(String shelf, int number) implements Call<Boolean> {}

    record Overdue(String shelf, int number) implements Call<Boolean> {}

    record Note(String shelf, int number, String text) implements Call<Boolean> {}

    record Summary(String shelf) implements Call<String> {}

    static final Table<BookKey, Book> BOOKS = Table.of("books", BookKey.class, Book.class);
    static final Index<Book> BY_YEAR = BOOKS.index("by-year", "year");
    static final Index<Book> BY_NUMBER = BOOKS.uniqueIndex("by-number", "shelf", "year", "number");
    static final Outbox<Loan> LOANS = Outbox.of("loans", Loan.class);

    static final Schema SCHEMA = Schema.builder("shelves", Call.class)
            .table(BOOKS)
            .index(BY_YEAR)
            .outbox(LOANS)
            .allowImports()
            .command(Lend.class, Shelves::lend)
            .command(Return.class, (it, state) -> state.cancel(BOOKS, new BookKey(it.shelf(), it.number())))
            .timer(Overdue.class, (it, state) -> state.delete(BOOKS, new BookKey(it.shelf(), it.number())))
            .query(Summary.class, (it, state) -> summary(state))
            .version(2)
            .added(Book.class, "note")
            .index(BY_NUMBER)
            .command(Note.class, Shelves::note)
            .build();

    private final TableApplication tables = new TableApplication(SCHEMA);
    private final int version = Files.exists(OLD_BUILD) ? 1 : 2;

    private static boolean lend(Lend lend, Writes state) {
        state.schedule(BOOKS, new BookKey(lend.shelf(), lend.number()), lend.time(), new Overdue(lend.shelf(), lend.number()));
        state.emit(LOANS, new Loan(lend.shelf(), lend.number()));
        return true;
    }

    private static boolean note(Note note, Writes state) {
        state.put(BOOKS, new Book(note.shelf(), note.number(), 2000, Optional.of(note.text())));
        return true;
    }

    private static String summary(Reads state) {
        return "table " + summary(state, BOOKS.all()) + ", by-year " + summary(state, BY_YEAR.all()) + ", by-number "
                + (state.isReady(BY_NUMBER) ? summary(state, BY_NUMBER.all()) : "unready");
    }

    /** Returns the number of rows, and a hash of all their fields in the range's order. */
    private static String summary(Reads state, Range<Book> range) {
        List<String> rows = state.list(range).stream()
                .map(book -> book.shelf() + " " + book.number() + " " + book.year() + " " + book.note().orElse("-"))
                .toList();
        return rows.size() + "/" + Integer.toHexString(rows.hashCode());
    }

    @Override
    public String name() {
        return tables.name();
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public int oldestVersion() {
        return tables.oldestVersion();
    }

    @Override
    public boolean usesWallClock() {
        return tables.usesWallClock();
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
        if (entry.payload().equals(STEP) || entry.payload().equals(REST)) {
            transaction.put(PERMIT, entry.payload());
            return ApplyResult.OK;
        }
        return tables.apply(entry, transaction);
    }

    @Override
    public Bytes query(Bytes query, StateView view) {
        return tables.query(query, view);
    }

    @Override
    public OptionalInt migratesSinceVersion() {
        return tables.migratesSinceVersion();
    }

    @Override
    public Optional<Bytes> migrate(LogEntry entry, Bytes from, StateTransaction transaction) {
        Optional<Bytes> permit = transaction.get(PERMIT);
        if (!from.isEmpty() && permit.isEmpty()) {
            if (Files.exists(SLOW)) {
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            }
            return Optional.of(from);
        }
        if (permit.equals(Optional.of(STEP))) {
            transaction.delete(PERMIT);
        }
        return tables.migrate(entry, from, transaction);
    }
}
