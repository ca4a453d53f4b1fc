package io.quorate.cli.rehearsal;

import io.quorate.tables.Reads;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import java.util.List;

/** A small application on tables, which the rehearsal calls. */
final class Counters extends TableApplication {
    record Counter(long number, long count, String note) {}

    record Key(long number) {}

    sealed interface Call<R> extends Request<R> {}

    record Add(long number, int amount, String note) implements Call<Long> {
        @Override
        public List<Key> rowKeys() {
            return List.of(new Key(number));
        }
    }

    record Get(long number) implements Call<Long> {}

    private static final Table<Key, Counter> COUNTERS = Table.of("counters", Key.class, Counter.class);

    static final Schema SCHEMA = Schema.builder("counters", Call.class)
            .table(COUNTERS)
            .command(Add.class, Counters::add)
            .query(Get.class, (get, state) -> count(get.number(), state))
            .build();

    Counters() {
        super(SCHEMA);
    }

    private static long add(Add add, Writes state) {
        long count = count(add.number(), state) + add.amount();
        state.put(COUNTERS, new Counter(add.number(), count, add.note()));
        return count;
    }

    private static long count(long number, Reads state) {
        return state.get(COUNTERS, new Key(number)).map(Counter::count).orElse(0L);
    }
}
