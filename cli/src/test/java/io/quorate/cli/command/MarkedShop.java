package io.quorate.cli.command;

import io.quorate.tables.Index;
import io.quorate.tables.Reads;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;

/** An application whose rows hold {@link #MARK} in each field, and whose requests go wrong with those rows in every way. No result has a row. */
public final class MarkedShop extends TableApplication {
    public static final String MARK = "zzmark";
    public static final String OWN_WORDS = "the unique name is taken, in the handler's own words";

    /** Counts the runs of the handlers. */
    public static final AtomicInteger READS = new AtomicInteger();

    /** Set while the build cannot read its rows. */
    public static volatile boolean rejectsRows;

    record User(String tenant, String name, String email) {
        User {
            if (rejectsRows) {
                throw new IllegalArgumentException("bad address " + email);
            }
        }
    }

    record Key(String tenant, String name) {}

    /** Its constructor changes the value once, and rejects the changed one. */
    record Copy(String tenant, String text) {
        Copy {
            if (text.endsWith("!")) {
                throw new IllegalArgumentException("shouting: " + text);
            }
            text += "!";
        }
    }

    record CopyKey(String tenant) {}

    /** What a query or a command does with the marked rows. */
    public enum Slip {
        NONE,
        DUPLICATE_IN_A_MAP,
        PARSE,
        CHECKED_ARGUMENT,
        READ_INDEX,
        READ_FOREIGN_KEY,
        OWN_REFUSAL,
        WRITE_DUPLICATE_KEY,
        WRITE_DUPLICATE_VALUE,
        WRITE_BAD_ROW
    }

    /** The requests. */
    public sealed interface Call<R> extends Request<R> {}

    record Fill(String tenant, String name) implements Call<Void> {}

    /** A command that makes a mistake. */
    public record Do(String tenant, Slip slip) implements Call<Long> {}

    /** A query that makes a mistake. */
    public record Ask(String tenant, Slip slip) implements Call<Long> {}

    /** A query of all shards that makes a mistake. */
    public record AskAll(Slip slip) implements Call<Long> {}

    /** Its merge fails. */
    record Join() implements Call<Long> {}

    record Crash(String tenant) implements Call<Void> {}

    static final Table<Key, User> USERS = Table.of("users", Key.class, User.class);
    static final Table<CopyKey, Copy> COPIES = Table.of("copies", CopyKey.class, Copy.class);
    static final Index<User> BY_EMAIL = USERS.uniqueIndex("by-email", "tenant", "email");

    public static final Schema SCHEMA =
            firstVersion().version(2).index(BY_EMAIL).build();

    public MarkedShop(boolean indexed) {
        super(indexed ? SCHEMA : firstVersion().build());
    }

    private static Schema.Builder firstVersion() {
        return Schema.builder("shop", Call.class)
                .table(USERS)
                .table(COPIES)
                .command(Fill.class, (it, state) -> {
                    state.put(USERS, new User(it.tenant(), MARK + it.name(), MARK + "@example.com"));
                    return null;
                })
                .command(Do.class, (it, state) -> write(it, state))
                .command(Crash.class, (it, state) -> {
                    throw new AssertionError(state.list(USERS.where(it.tenant())));
                })
                .query(Ask.class, (it, state) -> read(it.slip(), state.list(USERS.where(it.tenant())), state))
                .queryAll(AskAll.class, (it, state) -> read(it.slip(), state.list(USERS.all()), state), Long::sum)
                .queryAll(Join.class, (it, state) -> 0L, (first, second) -> {
                    throw new IllegalStateException("cannot merge " + MARK);
                });
    }

    private static long read(Slip slip, List<User> users, Reads state) {
        READS.incrementAndGet();
        User first = users.getFirst();
        return switch (slip) {
            case DUPLICATE_IN_A_MAP ->
                users.stream()
                        .collect(Collectors.toMap(User::email, Function.identity()))
                        .size();
            case PARSE -> Long.parseLong(first.email());
            case CHECKED_ARGUMENT -> throw new IllegalArgumentException("not active: " + first);
            case READ_INDEX -> state.count(BY_EMAIL.where(first.tenant()));
            case READ_FOREIGN_KEY ->
                state.get(USERS, new Key(first.email(), "")).stream().count();
            case OWN_REFUSAL -> throw new Refusal(Refusal.DUPLICATE_VALUE, OWN_WORDS);
            default -> users.size();
        };
    }

    private static long write(Do request, Writes state) {
        List<User> users = state.list(USERS.where(request.tenant()));
        User first = users.getFirst();
        switch (request.slip()) {
            case WRITE_DUPLICATE_KEY -> state.insert(USERS, first);
            case WRITE_DUPLICATE_VALUE -> state.put(USERS, new User(first.tenant(), "new", first.email()));
            case WRITE_BAD_ROW -> state.put(COPIES, new Copy(first.tenant(), first.email()));
            default -> read(request.slip(), users, state);
        }
        return 0;
    }
}
