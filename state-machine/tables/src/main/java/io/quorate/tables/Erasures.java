package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.codec.FieldObserver;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.wire.OmittedFields;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps one command from erasing a field that its client does not know. Such a client leaves the field out of its request, and the handler
 * would store it as empty or zero. So if a request leaves out a field that is newer than the request itself, a row's field of that name must
 * not lose its value. A client that means to clear it sends the {@link io.quorate.tables.wire.FullForm}. JSON can also
 * leave out a field before a given one, which {@link OmittedFields} then names.
 */
final class Erasures {
    private record Field(Class<?> record, String name) {}

    /** Has the present and the first name of each such field, so that a rename on one side does not end the protection. */
    private final List<String> unknown = new ArrayList<>(0);

    private final Set<Field> omitted = new HashSet<>();

    /** Those of {@link #omitted} that come before a given field, and so are encoded as zero. */
    private final Set<Field> skipped = new HashSet<>();

    private final Map<Bytes, Map<Field, Integer>> ofDeleted = new HashMap<>();

    /** Returns what must observe the reading of the request. */
    FieldObserver observerOf(Handler<?, ?> handler, OmittedFields trailer) {
        return new FieldObserver() {
            @Override
            public void zero(Class<?> record, String field, int position, int since) {
                if (since > handler.since() && trailer.has(position, since)) {
                    skipped.add(new Field(record, field));
                    omitted(record, field, since);
                }
            }

            @Override
            public void omitted(Class<?> record, String field, int since) {
                if (since > handler.since() && omitted.add(new Field(record, field))) {
                    unknown.add(field);
                    unknown.add(handler.codecs().firstName(record, field));
                }
            }
        };
    }

    /**
     * Checks a message or a timer. Its handler could not tell an unknown field from a cleared one, so it must not carry on a row of the request.
     *
     * @throws Refusal if it has such a row, and the field is still unset
     */
    void checkForwarded(Layout layout, Handler<?, ?> handler, Bytes encoded, StateTransaction transaction) {
        if (omitted.isEmpty()) {
            return;
        }
        List<Field> unset = new ArrayList<>();
        TupleReader in = new TupleReader(encoded);
        in.skip();
        handler.decode(in.observe(new FieldObserver() {
            @Override
            public void zero(Class<?> record, String field, int position, int since) {
                if (skipped.contains(new Field(record, field))) {
                    omitted(record, field, since);
                }
            }

            @Override
            public void omitted(Class<?> record, String field, int since) {
                if (omitted.contains(new Field(record, field)) && layout.isRow(record)) {
                    unset.add(new Field(record, field));
                }
            }
        }));
        if (!unset.isEmpty()) {
            throw refusal(unset.get(0), "could erase it through " + handler.shownName(), transaction);
        }
    }

    private static Refusal refusal(Field field, String effect, StateTransaction transaction) {
        transaction.forgetKeyIfRefused();
        return Refusal.of(
                Refusal.SCHEMA_MISMATCH,
                "the request leaves out the field " + field.name() + ", and " + effect
                        + "; use a client that knows the field, and in JSON give it even if it is empty");
    }

    /** Notes a deleted row, because a handler may replace a row by deleting and inserting it. */
    void deleted(StoredTable<?> stored, Bytes key, Bytes row) {
        if (!unknown.isEmpty()) {
            Map<Field, Integer> had = filled(stored, stored.computed(row));
            if (!had.isEmpty()) {
                ofDeleted.put(key, had);
            }
        }
    }

    /** @throws Refusal if storing a row would erase such a field, also in just one element of a collection */
    void check(StoredTable<?> stored, Bytes key, Bytes row, StateTransaction transaction) {
        if (unknown.isEmpty()) {
            return;
        }
        Map<Field, Integer> before = transaction
                .get(key)
                .map(value -> filled(stored, stored.computed(value)))
                .orElseGet(() -> ofDeleted.getOrDefault(key, Map.of()));
        Map<Field, Integer> after = before.isEmpty() ? before : filled(stored, row);
        for (Map.Entry<Field, Integer> had : before.entrySet()) {
            if (after.getOrDefault(had.getKey(), 0) < had.getValue()) {
                throw refusal(had.getKey(), "would erase it in " + stored, transaction);
            }
        }
    }

    /** Counts the values of each such field in a row. */
    private Map<Field, Integer> filled(StoredTable<?> stored, Bytes row) {
        Map<Field, Integer> filled = new LinkedHashMap<>();
        stored.read(new TupleReader(row).observe(new FieldObserver() {
            @Override
            public void filled(Class<?> record, String field) {
                if (unknown.contains(field) || unknown.contains(stored.codecs().firstName(record, field))) {
                    filled.merge(new Field(record, field), 1, Integer::sum);
                }
            }
        }));
        return filled;
    }
}
