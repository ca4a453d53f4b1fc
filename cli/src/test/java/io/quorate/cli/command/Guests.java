package io.quorate.cli.command;

import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import java.util.List;

/** A table application that stores and tells its callers. */
public final class Guests extends TableApplication {
    record Visit(String room, long number, String caller) {}

    record Key(String room, long number) {}

    sealed interface Call<R> extends Request<R> {}

    record Enter(String room) implements Call<String> {}

    record Visitors(String room) implements Call<List<String>> {}

    record WhoAmI(String room) implements Call<String> {}

    static final Table<Key, Visit> VISITS = Table.of("visits", Key.class, Visit.class);

    static final Schema SCHEMA = Schema.builder("guests", Call.class)
            .table(VISITS)
            .command(
                    Enter.class,
                    (it, state) -> state.insert(
                                    VISITS,
                                    new Visit(
                                            it.room(),
                                            state.revision(),
                                            state.caller().toString()))
                            .caller())
            .query(
                    Visitors.class,
                    (it, state) -> state.list(VISITS.where(it.room())).stream()
                            .map(Visit::caller)
                            .toList())
            .query(WhoAmI.class, (it, state) -> state.caller().toString())
            .build();

    public Guests() {
        super(SCHEMA);
    }
}
