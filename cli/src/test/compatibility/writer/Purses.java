package fixture;

import io.quorate.tables.Reads;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import java.io.File;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** A bank whose payments are messages. Its second version adds a message, which waits while its receiver has only the first. */
public final class Purses extends TableApplication {
    /** While this file exists, a node that starts has only version 1. */
    static final File OLD_BUILD = new File("/tmp/quorate-fixture/old-build");

    /** A receiver that finds this file deletes it, and then never finishes the entry. */
    static final File HANG = new File("/tmp/quorate-fixture/hang");

    /** @param credits how many messages it has received */
    record Purse(String name, int cents, int credits) {}

    record Name(String name) {}

    sealed interface Call<R> extends Request<R> {}

    /** The requests of version 1. */
    sealed interface First<R> extends Call<R> {}

    record Open(String name, int cents) implements First<Boolean> {}

    record Pay(String from, String to, int cents) implements First<Boolean> {}

    record Credit(String to, int cents) implements First<Boolean> {}

    record Give(String from, String to, int cents) implements Call<Boolean> {}

    record Gift(String to, int cents) implements Call<Boolean> {}

    record Show() implements First<String> {}

    private static final Table<Name, Purse> PURSES = Table.of("purses", Name.class, Purse.class);

    public Purses() {
        super(schema());
    }

    private static Schema schema() {
        boolean old = OLD_BUILD.exists();
        Schema.Builder schema = (old ? Schema.builder("purses", First.class) : Schema.builder("purses", Call.class))
                .table(PURSES)
                .command(Open.class, (it, state) -> state.insert(PURSES, new Purse(it.name(), it.cents(), 0)) != null)
                .command(Pay.class, (it, state) -> send(state, it.from(), it.cents(), new Credit(it.to(), it.cents())))
                .message(Credit.class, (it, state) -> receive(state, it.to(), it.cents()))
                .queryAll(Show.class, (it, state) -> show(state), (left, right) -> left + ", " + right);
        if (old) {
            return schema.build();
        }
        return schema.version(2)
                .command(Give.class, (it, state) -> send(state, it.from(), it.cents(), new Gift(it.to(), it.cents())))
                .message(Gift.class, (it, state) -> receive(state, it.to(), it.cents()))
                .build();
    }

    private static boolean send(Writes state, String from, int cents, Call<?> message) {
        Purse purse = purse(state, from);
        state.put(PURSES, new Purse(from, purse.cents() - cents, purse.credits()));
        state.send(message);
        return true;
    }

    private static boolean receive(Writes state, String to, int cents) {
        if (HANG.delete()) {
            while (true) {
                LockSupport.parkNanos(Duration.ofHours(1).toNanos());
            }
        }
        Purse purse = purse(state, to);
        state.put(PURSES, new Purse(to, purse.cents() + cents, purse.credits() + 1));
        return true;
    }

    private static Purse purse(Reads state, String name) {
        return state.get(PURSES, new Name(name)).orElseThrow(() -> new Refusal("there is no purse " + name));
    }

    private static String show(Reads state) {
        return state.list(PURSES.all()).stream()
                .map(purse -> purse.name() + " " + purse.cents() + "/" + purse.credits())
                .collect(Collectors.joining(", "));
    }
}
