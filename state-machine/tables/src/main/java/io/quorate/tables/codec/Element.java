package io.quorate.tables.codec;

/** Writes and reads the values of one Java type, each as one element of a tuple. Immutable. */
abstract class Element {
    /** A value of several elements, which take a nested tuple unless the value is the whole tuple. */
    abstract static class Nested extends Element {
        Nested(Shape shape) {
            super(shape);
        }

        @Override
        void write(TupleWriter out, Object value) {
            writeFlat(out.begin(), value);
            out.end();
        }

        @Override
        Object read(TupleReader in) {
            in.begin();
            Object value = readFlat(in);
            in.end();
            return value;
        }

        @Override
        abstract void writeFlat(TupleWriter out, Object value);

        @Override
        abstract Object readFlat(TupleReader in);
    }

    final Shape shape;

    /** Null if the shape has none. */
    private final Object zero;

    Element(Shape shape) {
        this.shape = shape;
        this.zero = ShapeRules.zero(shape);
    }

    abstract void write(TupleWriter out, Object value);

    abstract Object read(TupleReader in);

    /** Writes the value as a whole tuple. A record then needs no nested one. */
    void writeFlat(TupleWriter out, Object value) {
        write(out, value);
    }

    Object readFlat(TupleReader in) {
        return read(in);
    }

    boolean isZero(Object value) {
        return zero != null && zero.equals(value);
    }

    /** The value of a field that was left out. */
    Object absent() {
        if (zero == null) {
            throw new CodecException("the value is missing");
        }
        return zero;
    }

    static Object present(Object value) {
        if (value == null) {
            throw new CodecException("null cannot be stored; use an Optional");
        }
        return value;
    }
}
