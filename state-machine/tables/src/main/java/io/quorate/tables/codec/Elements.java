package io.quorate.tables.codec;

import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The elements for enums, optionals, collections and shapes. Decoded collections are unmodifiable, and keep the stored order. */
final class Elements {
    private Elements() {}

    static Element enumOf(Map<String, Object> constants) {
        return of(
                new Shape.EnumOf(List.copyOf(constants.keySet())),
                (out, value) -> {
                    String name = ((Enum<?>) value).name();
                    known(constants, name, "constant");
                    out.string(name);
                },
                in -> known(constants, in.string(), "constant"));
    }

    /** An enum that a sealed interface permits. It looks like a record with one field. */
    static Element enumCase(Element constants) {
        Shape shape = new Shape.RecordOf(List.of(new Shape.Field("constant", constants.shape)));
        return of(shape, constants::write, constants::read);
    }

    static <T> T known(Map<String, T> members, String name, String kind) {
        T member = members.get(name);
        if (member == null) {
            throw new CodecException("this version has no " + kind + " " + CodecException.quote(name));
        }
        return member;
    }

    static Element optionalOf(Element inner) {
        return of(
                new Shape.OptionalOf(inner.shape),
                (out, value) -> {
                    if (((Optional<?>) value).isPresent()) {
                        inner.write(out, ((Optional<?>) value).get());
                    } else {
                        out.nil();
                    }
                },
                in -> in.nil() ? Optional.empty() : Optional.of(inner.read(in)));
    }

    static Element listOf(Element inner) {
        return of(
                new Shape.ListOf(inner.shape),
                (out, value) -> {
                    out.begin();
                    ((List<?>) value).forEach(each -> inner.write(out, each));
                    out.end();
                },
                in -> {
                    List<Object> list = new ArrayList<>();
                    readEach(in, () -> list.add(inner.read(in)));
                    return Collections.unmodifiableList(list);
                });
    }

    /** Is stored and read as a list. Only a list has the same order in each JVM, so the members of any other are sorted by their bytes. */
    static Element collectionOf(Element inner) {
        Element list = listOf(inner);
        BiConsumer<TupleWriter, Object> writer = (out, value) -> {
            int start = out.begin().length();
            List<Bytes> members = new ArrayList<>();
            for (Object member : (Collection<?>) value) {
                inner.write(out, member);
                members.add(out.cut(start));
            }
            if (!(value instanceof List)) {
                Collections.sort(members);
            }
            members.forEach(out::raw);
            out.end();
        };
        return of(list.shape, writer, list::read);
    }

    static Element setOf(Element inner) {
        return of(
                new Shape.SetOf(inner.shape),
                (out, value) -> {
                    out.begin();
                    sorted(out, inner, (Set<?>) value).keySet().forEach(out::raw);
                    out.end();
                },
                in -> {
                    Set<Object> set = new LinkedHashSet<>();
                    readEach(in, () -> requireDistinct(set.add(inner.read(in))));
                    return Collections.unmodifiableSet(set);
                });
    }

    static Element mapOf(Element keys, Element values) {
        return of(
                new Shape.MapOf(keys.shape, values.shape),
                (out, value) -> {
                    Map<?, ?> map = (Map<?, ?>) value;
                    out.begin();
                    sorted(out, keys, map.keySet()).forEach((bytes, key) -> values.write(out.raw(bytes), map.get(key)));
                    out.end();
                },
                in -> {
                    Map<Object, Object> map = new LinkedHashMap<>();
                    readEach(in, () -> requireDistinct(map.put(keys.read(in), values.read(in)) == null));
                    return Collections.unmodifiableMap(map);
                });
    }

    /** Lets a catalog be a record with shapes as its fields. */
    static Element shapes() {
        return of(
                Shape.Scalar.BYTES,
                (out, value) -> out.bytes(((Shape) value).encode()),
                in -> Shape.decode(in.bytes()));
    }

    /** Sets and maps iterate in another order in each JVM, so their members are written in the order of their bytes. */
    private static SortedMap<Bytes, Object> sorted(TupleWriter out, Element element, Set<?> members) {
        SortedMap<Bytes, Object> sorted = new TreeMap<>();
        int start = out.length();
        for (Object member : members) {
            element.write(out, member);
            requireDistinct(sorted.put(out.cut(start), member) == null);
        }
        return sorted;
    }

    static void requireDistinct(boolean distinct) {
        if (!distinct) {
            throw new CodecException("a set or a map has the same key twice");
        }
    }

    private static void readEach(TupleReader in, Runnable readOne) {
        in.begin();
        while (in.hasNext()) {
            readOne.run();
        }
        in.end();
    }

    private static Element of(
            Shape shape, BiConsumer<TupleWriter, Object> writer, Function<TupleReader, Object> reader) {
        return new Element(shape) {
            @Override
            void write(TupleWriter out, Object value) {
                writer.accept(out, present(value));
            }

            @Override
            Object read(TupleReader in) {
                return reader.apply(in);
            }
        };
    }
}
