package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.codec.FieldObserver;
import io.quorate.tables.codec.TupleReader;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps one command from erasing a field that its client does not know. Such a client leaves the field out of its request, and the handler
 * would store it as empty or zero. So if a request leaves out a field that is newer than the request itself, a row's field of that name must
 * not lose its value. A client that means to clear it sends the {@link io.quorate.tables.wire.FullForm}.
 */
final class Erasures {
    private record Field(Class<?> record, String name) {}

    private final List<String> unknown = new ArrayList<>(0);

    /** Returns what must observe the reading of the request. */
    FieldObserver observerOf(Handler<?, ?> handler) {
        return new FieldObserver() {
            @Override
            public void omitted(String field, int since) {
                if (since > handler.since() && !unknown.contains(field)) {
                    unknown.add(field);
                }
            }
        };
    }

    /** @throws Refusal if storing a row would erase such a field */
    void check(StoredTable<?> stored, Bytes key, Bytes row, StateTransaction transaction) {
        Optional<Bytes> old = unknown.isEmpty() ? Optional.empty() : transaction.get(key);
        Set<Field> lost =
                old.map(value -> filled(stored, stored.computed(value))).orElse(Set.of());
        if (!lost.isEmpty()) {
            lost.removeAll(filled(stored, row));
        }
        if (!lost.isEmpty()) {
            transaction.forgetKeyIfRefused();
            throw Refusal.of(
                    Refusal.SCHEMA_MISMATCH,
                    "the request leaves out the field " + lost.iterator().next().name() + ", and would erase it in "
                            + stored.table()
                            + "; use a client that knows the field, and in JSON give it even if it is empty");
        }
    }

    private Set<Field> filled(StoredTable<?> stored, Bytes row) {
        Set<Field> filled = new LinkedHashSet<>();
        stored.read(new TupleReader(row).observe(new FieldObserver() {
            @Override
            public void filled(Class<?> record, String field) {
                if (unknown.contains(field)) {
                    filled.add(new Field(record, field));
                }
            }
        }));
        return filled;
    }
}
