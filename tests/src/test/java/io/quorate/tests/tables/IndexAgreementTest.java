package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.Request;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Reserved;
import io.quorate.tests.kit.ApplicationCheck;
import io.quorate.tests.kit.Finding;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Library.Book;
import io.quorate.wal.log.Bytes;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Indexes agree with their table after each command, and after each step of a trim or a build, in random histories with splits, crashes and
 * upgrades. The expected entries are derived here from the stored rows. {@code -Dquorate.seeds} sets the number of histories.
 */
class IndexAgreementTest {
    private static final int SEEDS = Integer.getInteger("quorate.seeds", 3);
    private static final List<String> BRANCHES = List.of("a", "a\0", "k", "m", "t", "zoë");
    private static final TupleCodec<Book> BOOKS = Codecs.NEWEST.of(Book.class);
    private static final Bytes ENTRIES = new TupleWriter().integer(3).toBytes();

    /** Eight such rows fill a step, so a few dozen make commands and splits fall between steps. */
    private static final String LONG_TEXT = "x".repeat(1 << 17);

    /** Loses the changes of index entries that one method makes in one way. */
    enum Bug {
        NONE("", ""),
        A_WRITE_LEAVES_THE_OLD_ENTRY("apply", "delete"),
        A_WRITE_ADDS_NO_ENTRY("apply", "put"),
        A_TRIM_LEAVES_ENTRIES("trim", "delete"),
        A_BUILD_ADDS_NO_ENTRY("migrate", "put"),
        A_DROPPED_INDEX_STAYS("migrate", "deleteRange");

        final String method;
        final String change;

        Bug(String method, String change) {
            this.method = method;
            this.change = change;
        }
    }

    private final Map<Bytes, Map.Entry<Bytes, Book>> decoded = new HashMap<>();
    private int stepsOfBuilds;

    @Test
    void indexesAgreeWithTheirTableAfterAnyHistory() {
        LongStream.range(0, SEEDS).forEach(seed -> run(seed, Bug.NONE));
        assertThat(stepsOfBuilds)
                .as("calls that ended with an index half built")
                .isGreaterThan(SEEDS);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aPlantedBugIsFound(Bug bug) {
        assertThatThrownBy(() -> LongStream.range(0, 12).forEach(seed -> run(seed, bug)))
                .hasStackTraceContaining("the entries of");
    }

    @Test
    void theKitFindsNothing() {
        ApplicationCheck.of(Library::new, random -> command(random, ""))
                .queries(IndexAgreementTest::query)
                .alsoRejectedCommands()
                .without(Finding.KEY_NOT_NAMED) // RemoveBy scans an index across routing keys on purpose.
                .histories(8, 50)
                .otherJvms(0)
                .seed(1)
                .check();
    }

    private void run(long seed, Bug bug) {
        SplittableRandom random = new SplittableRandom(seed);
        try (ShardDriver root = ShardDriver.of(() -> watched(bug, seed), 1)) {
            root.deferTrims();
            List<ShardDriver> shards = new ArrayList<>(List.of(root));
            for (int step = 0; step < 130; step++) {
                ShardDriver shard = shards.get(random.nextInt(shards.size()));
                switch (step < 50 ? -1 : random.nextInt(24)) {
                    case 0 -> shard.crash();
                    case 1, 2 -> shard.checkpoint();
                    case 3 -> shard.advanceTime(Duration.ofHours(1));
                    case 4, 5 -> shard.finishTrim();
                    case 6, 7, 8 -> shard.migrateStep();
                    case 9, 10 -> shard.beginUpgrade(Math.min(3, shard.applyVersion() + 1));
                    case 11 -> {
                        shards.remove(shard);
                        shards.addAll(shard.split());
                    }
                    default -> shard.append(command(random, LONG_TEXT));
                }
            }
            for (ShardDriver shard : shards) {
                shard.upgrade(3);
                shard.finishTrim();
            }
        }
    }

    private static Bytes command(RandomGenerator random, String longText) {
        String branch = BRANCHES.get(random.nextInt(BRANCHES.size()));
        int number = random.nextInt(-2, 6);
        String author = "author " + random.nextInt(3);
        Book book = new Book(
                branch,
                number,
                author,
                "code " + random.nextInt(6),
                random.nextInt(4) > 0 ? longText : "",
                random.nextInt(5) == 0 ? Optional.of(random.nextLong(3)) : Optional.empty());
        Request<?> request = switch (random.nextInt(16)) {
            case 0 -> new Library.Remove(branch, number);
            case 1 -> new Library.RemoveBy(branch, author);
            case 2 -> new Library.Move(branch, number, BRANCHES.get(random.nextInt(BRANCHES.size())));
            case 3 -> new Library.Lend(branch, number, Duration.ofMinutes(random.nextInt(200)));
            case 4 -> new Library.Date(branch, number, random.nextInt(3));
            case 5 -> new Library.Announce(branch, List.of("hello"));
            default -> new Library.Put(book);
        };
        Bytes command = random.nextInt(10) == 0
                ? new Reserved.Insert("books", List.of(BOOKS.encode(book))).encode()
                : Library.SCHEMA.encode(request);
        return random.nextInt(20) == 0 ? command.slice(0, random.nextInt(command.length())) : command;
    }

    private static Bytes query(RandomGenerator random) {
        String branch = BRANCHES.get(random.nextInt(BRANCHES.size()));
        return List.of(
                        Library.SCHEMA.encode(new Library.Count()),
                        Library.SCHEMA.encode(new Library.ByAuthor(random.nextBoolean(), Optional.empty(), 3)),
                        Library.SCHEMA.encode(new Library.ByCode(branch, "code 1")),
                        new Reserved.ReadEvents("notices", Optional.empty()).encode(),
                        new Reserved.Describe().encode())
                .get(random.nextInt(5));
    }

    /** Returns the library, with a check after each of its calls that writes. */
    private Application watched(Bug bug, long seed) {
        Library library = new Library();
        return proxy(Application.class, (self, method, arguments) -> {
            if (arguments == null
                    || !(arguments[arguments.length - 1] instanceof StateTransaction transaction)
                    || method.getName().equals("query")) {
                try {
                    return method.invoke(library, arguments);
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            }
            if (method.getName().equals(bug.method)) {
                arguments[arguments.length - 1] = proxy(
                        StateTransaction.class,
                        (any, change, values) ->
                                change.getName().equals(bug.change) && ((Bytes) values[0]).startsWith(ENTRIES)
                                        ? null
                                        : change.invoke(transaction, values));
            }
            Object result = method.invoke(library, arguments);
            check(transaction, "after " + method.getName() + " with seed " + seed);
            return result;
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private void check(StateView state, String when) {
        long version = state.get(new TupleWriter().integer(0).string("head").toBytes())
                .map(head -> new TupleReader(head).integer())
                .orElse(1L);
        List<Book> books = new ArrayList<>();
        state.scanPrefix(new TupleWriter().integer(1).toBytes(), (key, row) -> books.add(decode(key, row)));
        Map<String, Boolean> present =
                Map.of("by-author", true, "by-code", version >= 2, "by-year", version == 2, "by-number", version == 3);
        present.forEach((index, exists) -> {
            Bytes mark =
                    new TupleWriter().integer(0).string("unready").string(index).toBytes();
            Set<Bytes> stored =
                    keys(state, new TupleWriter().raw(ENTRIES).string(index).toBytes());
            Set<Bytes> expected = new TreeSet<>();
            Map<Bytes, Integer> entriesByValues = new HashMap<>();
            Optional<Bytes> builtUpTo = state.get(mark);
            for (Book book : exists ? books : List.<Book>of()) {
                values(index, book).ifPresent(values -> {
                    Bytes key = new TupleWriter()
                            .string(book.branch())
                            .integer(book.number())
                            .toBytes();
                    Bytes row = new TupleWriter()
                            .integer(1)
                            .string("books")
                            .raw(key)
                            .toBytes();
                    Bytes entry = new TupleWriter().raw(values).raw(key).toBytes();
                    // A row that the build has not reached has an entry only if it was written meanwhile.
                    if (builtUpTo.isEmpty() || row.compareTo(builtUpTo.get()) < 0 || stored.contains(entry)) {
                        expected.add(entry);
                        entriesByValues.merge(values, 1, Integer::sum);
                    }
                });
            }
            assertThat(stored).as("the entries of %s %s", index, when).isEqualTo(expected);
            entriesByValues.values().removeIf(count -> count == 1 || !index.equals("by-code"));
            Set<Bytes> duplicates = keys(state, mark);
            stepsOfBuilds += duplicates.remove(Bytes.EMPTY) ? 1 : 0;
            assertThat(duplicates).as("the duplicates of %s %s", index, when).isEqualTo(entriesByValues.keySet());
        });
    }

    /** Remembers each key's last row, because decoding the long ones would take most of the test's time. */
    private Book decode(Bytes key, Bytes row) {
        if (!decoded.containsKey(key) || !decoded.get(key).getKey().equals(row)) {
            decoded.put(key, Map.entry(row, BOOKS.decode(row)));
        }
        return decoded.get(key).getValue();
    }

    private static Optional<Bytes> values(String index, Book book) {
        TupleWriter out = new TupleWriter();
        return switch (index) {
            case "by-author" -> Optional.of(out.string(book.author()).toBytes());
            case "by-code" ->
                Optional.of(out.string(book.branch()).string(book.code()).toBytes());
            case "by-year" ->
                book.year().map(year -> out.string(book.branch()).integer(year).toBytes());
            default -> Optional.of(out.integer(book.number()).toBytes());
        };
    }

    /** Returns the keys that have a prefix, without it. */
    private static Set<Bytes> keys(StateView state, Bytes prefix) {
        Set<Bytes> keys = new TreeSet<>();
        state.scanPrefix(prefix, (key, value) -> keys.add(key.slice(prefix.length(), key.length() - prefix.length())));
        return keys;
    }
}
