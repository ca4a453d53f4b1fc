package io.quorate.tables.codec;

import io.quorate.wal.log.Bytes;
import java.util.List;

/**
 * Writes a key straight from the fields of a row, in the bytes that the key record's own codec gives. Immutable.
 *
 * @param <R> the row
 */
public final class Projection<R> {
    private final RecordAccess row;
    private final Shape.RecordOf shape;
    private final int[] positions;
    private final List<Element> elements;

    Projection(RecordAccess row, Shape.RecordOf shape, int[] positions, List<Element> elements) {
        this.row = row;
        this.shape = shape;
        this.positions = positions;
        this.elements = elements;
    }

    /** The shape of the key. */
    public Shape.RecordOf shape() {
        return shape;
    }

    /** @throws CodecException if a field cannot be stored */
    public void write(TupleWriter out, R value) {
        for (int field = 0; field < positions.length; field++) {
            writeValue(out, field, get(value, field));
        }
    }

    /** Writes the key of an encoded row, without calling any constructor. */
    public void copy(TupleWriter out, Bytes encodedRow) {
        for (int field = 0; field < positions.length; field++) {
            TupleReader in = new TupleReader(encodedRow);
            for (int skipped = 0; skipped < positions[field] && in.hasNext(); skipped++) {
                in.skip();
            }
            copy(shape.fields().get(field).shape(), in, out);
        }
    }

    /** Copies one element of a row into a key, which has the trailing zeros that a row leaves out. */
    public static void copy(Shape shape, TupleReader in, TupleWriter out) {
        if (shape instanceof Shape.OptionalOf optional) {
            if (!in.hasNext() || in.nil()) {
                out.nil();
            } else {
                copy(optional.value(), in, out);
            }
        } else if (shape instanceof Shape.RecordOf record) {
            in.begin();
            out.begin();
            record.fields().forEach(field -> copy(field.shape(), in, out));
            out.end();
            in.end();
        } else if (shape instanceof Shape.Scalar scalar) {
            ScalarElement.write(out, scalar, in.hasNext() ? ScalarElement.read(in, scalar) : ShapeRules.zero(scalar));
        } else {
            out.string(in.string());
        }
    }

    /** Writes a value of one of the key's fields, which are counted from 0. */
    public void writeValue(TupleWriter out, int field, Object value) {
        try {
            elements.get(field).write(out, value);
        } catch (CodecException e) {
            throw e.in(shape.fields().get(field).name());
        } catch (ClassCastException e) {
            throw new CodecException("a " + value.getClass().getSimpleName() + " does not fit its type")
                    .in(shape.fields().get(field).name());
        }
    }

    /** Whether one of the key's fields is an empty optional. */
    public boolean isEmpty(R value, int field) {
        Element element = elements.get(field);
        return element.shape instanceof Shape.OptionalOf && element.isZero(get(value, field));
    }

    Object[] valuesOf(R value) {
        Object[] values = new Object[positions.length];
        for (int field = 0; field < values.length; field++) {
            values[field] = get(value, field);
        }
        return values;
    }

    /** The value of one of the key's fields. */
    public Object get(R value, int field) {
        return row.get(Element.present(value), positions[field]);
    }
}
