package io.quorate.tables.codec;

import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Converts the values of one type to tuples and back. A record is a tuple of its fields, a member of a sealed interface is its simple name
 * and then its fields, and any other value is a tuple of one element. Each method throws {@link CodecException} for a bad value or bad
 * input. Thread-safe.
 *
 * @param <T> the type
 */
public final class TupleCodec<T> {
    private static final int MAX_EXPECTED_BYTES = 1024;
    private static final int SIZE_TOLERANCE = 16;

    private final Element element;
    private final Map<Shape, ElementBuilder.Source> sources;
    /** About the size of the last value. Threads may race for it, because it only sizes a buffer. */
    private int expectedBytes;

    TupleCodec(Element element, Map<Shape, ElementBuilder.Source> sources) {
        this.sources = sources;
        this.element = element;
    }

    /** The codec of a scalar, for a caller that has only its shape. */
    public static TupleCodec<Object> of(Shape.Scalar scalar) {
        return new TupleCodec<>(new ScalarElement(scalar), Map.of());
    }

    public Shape shape() {
        return element.shape;
    }

    /**
     * Describes the records of the shape, for {@link Labels#of}. A generic class gets no name, because it has many shapes.
     *
     * @param oldest the oldest version that a caller can have
     * @param unnamed further classes that get no name
     */
    public List<Labels.Label> labels(int oldest, Predicate<Class<?>> unnamed) {
        return Labels.labelled(shape())
                .map(sources::get)
                .map(source -> source == null ? Labels.BLANK : label(source, oldest, unnamed))
                .toList();
    }

    private static Labels.Label label(ElementBuilder.Source source, int oldest, Predicate<Class<?>> unnamed) {
        Class<?> type = source.type();
        return new Labels.Label(
                unnamed.test(type) || type.getTypeParameters().length > 0 ? "" : type.getSimpleName(),
                source.versions().stream()
                        .map(since -> since > oldest ? since : 0)
                        .toList());
    }

    public Bytes encode(T value) {
        TupleWriter out = new TupleWriter(expectedBytes);
        write(out, value);
        int length = Math.min(out.length(), MAX_EXPECTED_BYTES);
        if (Math.abs(length - expectedBytes) > SIZE_TOLERANCE) {
            expectedBytes = length;
        }
        return out.finish();
    }

    /** Returns true if a record would be read back with equal fields. It is false where only reading it back can tell. */
    public boolean keeps(T value) {
        return element instanceof RecordElement record && record.keeps(record.fieldsOf(value));
    }

    /** Does the same for the record that its constructor makes of some fields of another. */
    public <R> boolean keeps(Projection<R> fields, R other) {
        return element instanceof RecordElement record && record.keeps(fields.valuesOf(other));
    }

    public T decode(Bytes tuple) {
        TupleReader in = new TupleReader(tuple);
        T value = read(in);
        in.end();
        return value;
    }

    /** Appends the value's elements. Only a key may be followed by others, because other records have no fixed number of them. */
    public void write(TupleWriter out, T value) {
        element.writeFlat(out, value);
    }

    /** Reads the value's elements. */
    @SuppressWarnings("unchecked") // The element was built from T.
    public T read(TupleReader in) {
        return (T) element.readFlat(in);
    }
}
