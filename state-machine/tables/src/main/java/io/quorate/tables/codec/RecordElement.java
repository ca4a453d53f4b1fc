package io.quorate.tables.codec;

import java.util.List;
import java.util.Objects;

/**
 * A record, as a tuple of its fields. Except in keys, trailing fields that hold their zero are left out, so appending a field does not change
 * the bytes of a record that does not use it. The first field is always written, because it may be read alone for routing.
 */
final class RecordElement extends Element.Nested {
    /** How a record treats its trailing fields. */
    enum Mode {
        /** Writes and expects every field. */
        KEY,
        /** Refuses unknown fields. */
        STRICT,
        /** Skips unknown fields. It is for clients. */
        LENIENT
    }

    private final Class<?> type;
    private final List<Integer> since;
    private final RecordAccess access;
    private final Mode mode;
    private final List<Shape.Field> known;

    /** One for each component. Those after the {@link #known} ones belong to a later version, and are neither written nor read. */
    private final Element[] components;

    /** The number of fields that are written even if they hold their zero. */
    private final int required;

    private final boolean exact;

    /** @param since the version that has added each component, or 0 */
    RecordElement(Class<?> type, Shape.RecordOf shape, List<Element> components, Mode mode, List<Integer> since) {
        super(shape);
        this.type = type;
        this.since = List.copyOf(since);
        boolean wasEmpty = !since.contains(0);
        // An older shard takes no field of such a record. What shards write must keep its bytes, so only clients leave
        // the first one out.
        this.required = mode == Mode.LENIENT && wasEmpty ? 0 : 1;
        this.access = RecordAccess.of(type);
        this.mode = mode;
        this.known = shape.fields();
        this.components = components.toArray(Element[]::new);
        this.exact = known.size() == components.size() && components.stream().allMatch(RecordElement::isExact);
    }

    /** Whether each value is read back as an equal one, and no constructor of the application runs for it. */
    private static boolean isExact(Element field) {
        Shape value = field.shape instanceof Shape.OptionalOf optional ? optional.value() : field.shape;
        return value instanceof Shape.EnumOf
                || value instanceof Shape.Scalar scalar
                        && scalar != Shape.Scalar.LOCALE
                        && scalar != Shape.Scalar.URI
                        && (scalar != Shape.Scalar.BYTES || field instanceof ScalarElement);
    }

    Object[] fieldsOf(Object record) {
        Object[] values = new Object[exact ? components.length : 0];
        for (int i = 0; i < values.length; i++) {
            values[i] = access.get(record, i);
        }
        return values;
    }

    /** Returns true if reading these fields would give them to the constructor as they are, and that leaves them equal. */
    boolean keeps(Object[] values) {
        if (!exact) {
            return false;
        }
        try {
            Object record = access.create(values);
            for (int i = 0; i < values.length; i++) {
                if (!Objects.equals(access.get(record, i), values[i])) {
                    return false;
                }
            }
            return true;
        } catch (CodecException rejected) {
            return false;
        }
    }

    @Override
    void writeFlat(TupleWriter out, Object value) {
        present(value);
        int count = known.size();
        while (mode != Mode.KEY && !out.keepsZeros && count > required && isZero(value, count - 1)) {
            count--;
        }
        for (int i = 0; i < count; i++) {
            try {
                components[i].write(out, access.get(value, i));
            } catch (CodecException e) {
                throw e.in(known.get(i).name());
            }
        }
    }

    private boolean isZero(Object record, int field) {
        try {
            return components[field].isZero(access.get(record, field));
        } catch (CodecException e) {
            throw e.in(known.get(field).name());
        }
    }

    @Override
    Object readFlat(TupleReader in) {
        Object[] values = new Object[components.length];
        for (int i = 0; i < known.size(); i++) {
            try {
                boolean given = mode == Mode.KEY || in.hasNext();
                values[i] = given ? components[i].read(in) : components[i].absent();
                if (in.observer != null && !given) {
                    in.observer.omitted(type, known.get(i).name(), since.get(i));
                } else if (in.observer != null && !components[i].isZero(values[i])) {
                    in.observer.filled(type, known.get(i).name());
                } else if (in.observer != null) {
                    in.observer.zero(type, known.get(i).name(), i, since.get(i));
                }
            } catch (CodecException e) {
                throw e.in(known.get(i).name());
            }
        }
        for (int i = known.size(); i < values.length; i++) {
            values[i] = components[i].absent();
        }
        while (mode == Mode.LENIENT && in.hasNext()) {
            in.skip();
        }
        return access.create(values);
    }
}
