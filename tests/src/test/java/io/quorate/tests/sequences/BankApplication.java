package io.quorate.tests.sequences;

import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import java.util.List;
import java.util.stream.Stream;

/**
 * A bank like that of the examples. Each account also counts the transfers to and from each other account, so a check can tell which
 * credits lack their debits, or the reverse, even if their cents cancel out. Accounts open with nothing, and may be overdrawn.
 */
final class BankApplication extends TableApplication {
    static final String NAME = "bank";

    /** What one account has paid to another, or has got from it. */
    record Tally(String account, String other, boolean credited, long count, long cents) {}

    record TallyKey(String account, String other, boolean credited) {}

    sealed interface Call<R> extends Request<R> {}

    record Transfer(String from, String to, long cents) implements Call<Tally> {}

    record Credit(String to, String from, long cents) implements Call<Tally> {}

    record Tallies() implements Call<List<Tally>> {}

    private static final Table<TallyKey, Tally> TALLIES = Table.of("tallies", TallyKey.class, Tally.class);

    static final Schema SCHEMA = Schema.builder(NAME, Call.class)
            .table(TALLIES)
            .command(Transfer.class, BankApplication::transfer)
            .message(Credit.class, (it, state) -> add(state, new TallyKey(it.to(), it.from(), true), it.cents()))
            .queryAll(Tallies.class, (it, state) -> state.list(TALLIES.all()), BankApplication::concat)
            .build();

    BankApplication() {
        super(SCHEMA);
    }

    private static Tally transfer(Transfer transfer, Writes state) {
        state.send(new Credit(transfer.to(), transfer.from(), transfer.cents()));
        return add(state, new TallyKey(transfer.from(), transfer.to(), false), transfer.cents());
    }

    private static Tally add(Writes state, TallyKey key, long cents) {
        Tally old = state.get(TALLIES, key).orElse(new Tally(key.account(), key.other(), key.credited(), 0, 0));
        return state.put(
                TALLIES, new Tally(old.account(), old.other(), old.credited(), old.count() + 1, old.cents() + cents));
    }

    private static List<Tally> concat(List<Tally> first, List<Tally> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
