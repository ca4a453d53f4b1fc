package io.quorate.tables.codec;

import io.quorate.tables.codec.Shape.Scalar;
import io.quorate.wal.log.Bytes;
import java.lang.reflect.Array;
import java.util.AbstractList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The elements of types that have the shape and the bytes of another type, so that a field may change from one to the other. */
final class Adapters {
    static final Map<Class<?>, Element> PLAIN = Map.of(
            byte[].class,
            of(new ScalarElement(Scalar.BYTES), value -> Bytes.wrap((byte[]) value), Bytes::toArray),
            OptionalInt.class,
            optional(Scalar.INT, value -> OptionalInt.of((Integer) value), OptionalInt.empty()),
            OptionalLong.class,
            optional(Scalar.LONG, value -> OptionalLong.of((Long) value), OptionalLong.empty()),
            OptionalDouble.class,
            optional(Scalar.DOUBLE, value -> OptionalDouble.of((Double) value), OptionalDouble.empty()));

    private Adapters() {}

    private static Element optional(Scalar number, UnaryOperator<Object> present, Object empty) {
        return of(
                Elements.optionalOf(new ScalarElement(number)),
                Adapters::boxed,
                (Optional<?> value) -> value.map(present).orElse(empty));
    }

    /** A range passes an {@code Optional} itself. */
    private static Object boxed(Object optional) {
        if (optional instanceof OptionalInt number) {
            return number.stream().boxed().findAny();
        } else if (optional instanceof OptionalLong number) {
            return number.stream().boxed().findAny();
        }
        return optional instanceof OptionalDouble number
                ? number.stream().boxed().findAny()
                : optional;
    }

    static Element array(Class<?> component, Element members) {
        return of(Elements.listOf(members), Adapters::asList, (List<?> list) -> {
            Object array = Array.newInstance(component, list.size());
            for (int i = 0; i < list.size(); i++) {
                Array.set(array, i, list.get(i));
            }
            return array;
        });
    }

    private static List<Object> asList(Object array) {
        return new AbstractList<>() {
            @Override
            public Object get(int index) {
                return Array.get(array, index);
            }

            @Override
            public int size() {
                return Array.getLength(array);
            }
        };
    }

    static Element sortedSet(Element members) {
        return of(Elements.setOf(members), set -> natural(set, ((SortedSet<?>) set).comparator()), (Set<?> set) -> {
            TreeSet<Object> sorted = new TreeSet<>(set);
            Elements.requireDistinct(sorted.size() == set.size());
            return Collections.unmodifiableNavigableSet(sorted);
        });
    }

    static Element sortedMap(Element keys, Element values) {
        return of(
                Elements.mapOf(keys, values),
                map -> natural(map, ((SortedMap<?, ?>) map).comparator()),
                (Map<?, ?> map) -> {
                    TreeMap<Object, Object> sorted = new TreeMap<>(map);
                    Elements.requireDistinct(sorted.size() == map.size());
                    return Collections.unmodifiableNavigableMap(sorted);
                });
    }

    private static Object natural(Object sorted, Comparator<?> order) {
        if (order != null && order != Comparator.naturalOrder()) {
            throw new CodecException("a comparator cannot be stored; use the natural order, or a List");
        }
        return sorted;
    }

    @SuppressWarnings("unchecked") // The stored element reads an S.
    private static <S> Element of(Element stored, UnaryOperator<Object> toStored, Function<S, Object> fromStored) {
        return new Element(stored.shape) {
            @Override
            void write(TupleWriter out, Object value) {
                stored.write(out, toStored.apply(present(value)));
            }

            @Override
            Object read(TupleReader in) {
                return fromStored.apply((S) stored.read(in));
            }

            @Override
            boolean isZero(Object value) {
                return value != null && stored.isZero(toStored.apply(value));
            }

            @Override
            Object absent() {
                return fromStored.apply((S) stored.absent());
            }
        };
    }
}
