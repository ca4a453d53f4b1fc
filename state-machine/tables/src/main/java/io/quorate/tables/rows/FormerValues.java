package io.quorate.tables.rows;

import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The encoded values that one place in a row had before a correction. A place that is reached through fields and map keys had at most one
 * value, which the correction keeps unless it gives another. An element of a list or a set has no identity, so it may replace any of the
 * former elements. Not thread-safe.
 */
final class FormerValues {
    /** Stands for a place that had no value. */
    static final FormerValues NONE = new FormerValues(List.of(), false);

    private enum Step {
        FIELD,
        CASE,
        ELEMENTS,
        PAIRS,
        PRESENT
    }

    private record Child(Step step, Object which) {}

    private final List<Bytes> values;
    private final boolean identified;

    /** All elements of a new list ask for the same children. */
    private final Map<Child, FormerValues> children = new HashMap<>();

    private FormerValues(List<Bytes> values, boolean identified) {
        this.values = values;
        this.identified = identified;
    }

    static FormerValues of(Bytes value) {
        return new FormerValues(List.of(value), true);
    }

    /** Returns the value to keep if the correction gives none. */
    Optional<Bytes> kept() {
        return identified ? values.stream().findFirst() : Optional.empty();
    }

    /** Returns whether an empty value in this place could replace one that is not empty. */
    boolean hasValue(Shape shape) {
        return values.stream().anyMatch(value -> !JsonToTuple.isZero(shape, value));
    }

    /** Steps into an optional. */
    FormerValues present() {
        return child(Step.PRESENT, 0, identified, value -> value.at(0) == 0 ? List.of() : List.of(value));
    }

    /** Steps into a record, or into one side of a pair. */
    FormerValues field(int position) {
        return child(
                Step.FIELD,
                position,
                identified,
                value -> parts(value).stream().skip(position).limit(1).toList());
    }

    /** Steps from a sealed interface to one of its records. */
    FormerValues ofCase(String name) {
        Bytes tag = new TupleWriter().string(name).toBytes();
        return child(Step.CASE, name, identified, value -> {
            List<Bytes> parts = parts(value);
            return parts.getFirst().equals(tag) ? List.of(tuple(parts.subList(1, parts.size()))) : List.of();
        });
    }

    /** Steps into a list or a set. */
    FormerValues elements() {
        return child(Step.ELEMENTS, 0, false, FormerValues::parts);
    }

    /** Steps into a map, whose entries it treats as the elements of a list of pairs. */
    FormerValues pairs() {
        return child(Step.PAIRS, 0, false, value -> {
            List<Bytes> pairs = new ArrayList<>();
            entriesOf(value).forEach((key, entry) -> pairs.add(tuple(List.of(key, entry))));
            return pairs;
        });
    }

    /** Returns the encoded keys and values of the map in this place. It is empty unless the place is identified. */
    Map<Bytes, Bytes> entries() {
        return kept().map(FormerValues::entriesOf).orElseGet(LinkedHashMap::new);
    }

    private FormerValues child(Step step, Object which, boolean stillIdentified, Function<Bytes, List<Bytes>> inside) {
        if (values.isEmpty()) {
            return NONE;
        }
        return children.computeIfAbsent(
                new Child(step, which),
                _ -> new FormerValues(
                        values.stream()
                                .flatMap(value -> inside.apply(value).stream())
                                .toList(),
                        stillIdentified));
    }

    private static Map<Bytes, Bytes> entriesOf(Bytes map) {
        List<Bytes> parts = parts(map);
        Map<Bytes, Bytes> entries = new LinkedHashMap<>();
        for (int i = 0; i < parts.size(); i += 2) {
            entries.put(parts.get(i), parts.get(i + 1));
        }
        return entries;
    }

    private static List<Bytes> parts(Bytes nested) {
        TupleReader in = new TupleReader(nested);
        List<Bytes> parts = new ArrayList<>();
        in.begin();
        while (in.hasNext()) {
            int start = in.position();
            in.skip();
            parts.add(nested.slice(start, in.position() - start));
        }
        return parts;
    }

    private static Bytes tuple(List<Bytes> parts) {
        TupleWriter out = new TupleWriter().begin();
        parts.forEach(out::raw);
        return out.end().toBytes();
    }
}
