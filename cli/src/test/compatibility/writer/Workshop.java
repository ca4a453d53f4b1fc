package fixture;

import io.quorate.statemachine.access.User;
import io.quorate.tables.Change;
import io.quorate.tables.Outbox;
import io.quorate.tables.Page;
import io.quorate.tables.Reads;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The application of {@link LevelFourteenData}. Its second version captures a table that already has rows, limits the outboxes, and adds a message,
 * which waits while its receiver has only the first. The third adds two fields to a command and its row.
 */
public final class Workshop extends TableApplication {
    /** While this file exists, a node that starts has only version 1. */
    private static final File OLD_BUILD = new File("/tmp/quorate-fixture/old-build");

    record Name(String name) {}

    record Numbered(String name, int number) {}

    record Item(String name, int cents) {}

    record Ticket(String name, int number, String caller, String claims, String text) {}

    record Counter(String name, int number, int count) {}

    record Inbox(String name, int received) {}

    record Label(String name, String colour, int size) {}

    record Text(String key, String text) {}

    record Slice(List<Integer> numbers, Optional<String> next) {}

    sealed interface Call<R> extends Request<R> {}

    /** The requests of version 1. */
    sealed interface First<R> extends Call<R> {}

    record Put(String name, int cents) implements First<Item> {}

    record Remove(String name) implements First<Boolean> {}

    record Emit(String key) implements First<Boolean> {}

    record Load(String key, String text) implements First<Boolean> {}

    /** Takes the next ticket of a desk. It is refused for any other number, so a stored answer differs from a second run. */
    record Take(String name, int number, String text) implements First<Ticket> {}

    record Tickets(String name, Optional<String> after) implements First<Slice> {}

    /** The same as {@link Tickets}, but as a command. */
    record Browse(String name, Optional<String> after) implements First<Slice> {}

    /** Adds one to so many counters. */
    record Count(String name, int rows) implements First<Boolean> {}

    record Sum(String name) implements First<Integer> {}

    record Send(String from, String to, String text) implements First<Boolean> {}

    record Note(String to, String text) implements First<Boolean> {}

    record Remind(String name, int seconds) implements First<Boolean> {}

    record Ring(String name) implements First<Boolean> {}

    record Post(String from, String to, String text) implements Call<Boolean> {}

    record Letter(String to, String text) implements Call<Boolean> {}

    record Stick(String name, String colour, int size) implements Call<Label> {}

    private static final Table<Name, Item> ITEMS = Table.of("items", Name.class, Item.class);
    private static final Table<Numbered, Ticket> TICKETS = Table.of("tickets", Numbered.class, Ticket.class);
    private static final Table<Numbered, Counter> COUNTERS = Table.of("counters", Numbered.class, Counter.class);
    private static final Table<Name, Inbox> INBOXES = Table.of("inboxes", Name.class, Inbox.class);
    private static final Table<Name, Label> LABELS = Table.of("labels", Name.class, Label.class);
    private static final Outbox<Name> JOBS = Outbox.of("jobs", Name.class);
    private static final Outbox<Text> BULK = Outbox.of("bulk", Text.class);
    private static final Outbox<Text> NOTICES = Outbox.of("notices", Text.class);
    private static final Outbox<Change<Item>> COPY = ITEMS.changes("copy");
    private static final Outbox<Change<Item>> MIRROR = ITEMS.changes("mirror");

    public Workshop() {
        super(OLD_BUILD.exists() ? first(First.class).build() : last());
    }

    private static Schema.Builder first(Class<?> requests) {
        return Schema.builder("workshop", requests)
                .table(ITEMS)
                .table(TICKETS)
                .table(COUNTERS)
                .table(INBOXES)
                .outbox(JOBS)
                .outbox(BULK)
                .outbox(NOTICES)
                .command(Put.class, (it, state) -> state.put(ITEMS, new Item(it.name(), it.cents())))
                .command(Remove.class, (it, state) -> state.delete(ITEMS, new Name(it.name())))
                .command(Emit.class, (it, state) -> emit(state, JOBS, new Name(it.key())))
                .command(Load.class, (it, state) -> emit(state, BULK, new Text(it.key(), it.text())))
                .command(Take.class, Workshop::take)
                .query(Tickets.class, (it, state) -> slice(state, it.name(), it.after()))
                .command(Browse.class, (it, state) -> slice(state, it.name(), it.after()))
                .command(Count.class, Workshop::count)
                .query(Sum.class, (it, state) -> state.list(COUNTERS.where(it.name())).stream().mapToInt(Counter::count).sum())
                .command(Send.class, (it, state) -> send(state, new Note(it.to(), it.text())))
                .message(Note.class, (it, state) -> receive(state, it.to(), it.text()))
                .command(Remind.class, Workshop::remind)
                .timer(Ring.class, (it, state) -> receive(state, it.name(), "ring"));
    }

    /** The capture sends existing rows until it is 5% full, which is two events. */
    private static Schema last() {
        return first(Call.class)
                .version(2)
                .table(LABELS)
                .outbox(COPY)
                .outbox(MIRROR)
                .limitOutbox(COPY, 40, 1 << 20)
                .limitOutbox(JOBS, 6, 1 << 20)
                .limitOutbox(BULK, 1000, 1000)
                .command(Post.class, (it, state) -> send(state, new Letter(it.to(), it.text())))
                .message(Letter.class, (it, state) -> receive(state, it.to(), it.text()))
                .command(Stick.class, (it, state) -> state.put(LABELS, new Label(it.name(), it.colour(), it.size())))
                .version(3)
                .added(Label.class, "colour", "size")
                .added(Stick.class, "colour", "size")
                .build();
    }

    private static <E extends Record> boolean emit(Writes state, Outbox<E> outbox, E event) {
        state.emit(outbox, event);
        return true;
    }

    private static Ticket take(Take take, Writes state) {
        long next = state.count(TICKETS.where(take.name())) + 1;
        if (take.number() != next) {
            throw new Refusal("not-next", "the next number is " + next);
        }
        Map<String, List<String>> claims = new TreeMap<>(state.caller().user().map(User::claims).orElse(Map.of()));
        String caller = state.caller().name().orElse("-");
        return state.insert(TICKETS, new Ticket(take.name(), take.number(), caller, claims.toString(), take.text()));
    }

    private static Slice slice(Reads state, String name, Optional<String> after) {
        Page<Ticket> page = state.page(TICKETS.where(name), after, 1);
        return new Slice(page.rows().stream().map(Ticket::number).toList(), page.next());
    }

    private static boolean count(Count count, Writes state) {
        for (int number = 0; number < count.rows(); number++) {
            int before = state.get(COUNTERS, new Numbered(count.name(), number)).map(Counter::count).orElse(0);
            state.put(COUNTERS, new Counter(count.name(), number, before + 1));
        }
        return true;
    }

    private static boolean send(Writes state, Call<?> message) {
        state.send(message);
        return true;
    }

    private static boolean remind(Remind remind, Writes state) {
        state.put(INBOXES, new Inbox(remind.name(), 0));
        state.schedule(INBOXES, new Name(remind.name()), Duration.ofSeconds(remind.seconds()), new Ring(remind.name()));
        return true;
    }

    /** A text becomes an event, which shows the trace of the message or timer. */
    private static boolean receive(Writes state, String name, String text) {
        state.put(INBOXES, new Inbox(name, state.get(INBOXES, new Name(name)).map(Inbox::received).orElse(0) + 1));
        return text.isEmpty() || emit(state, NOTICES, new Text(name, text));
    }
}
