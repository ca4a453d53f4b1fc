package io.quorate.tables;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.Projection;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** The fields of a record by which a table or an index is ordered. Immutable. */
final class KeyFields<R> {
    private final String owner;
    private final List<String> names;
    private final Projection<R> projection;

    /** The class of each field, boxed and without its {@code Optional}. */
    private final List<Class<?>> classes;

    /** @param owner such as {@code table orders}, for messages */
    KeyFields(String owner, Class<R> type, List<String> names) {
        this.owner = owner;
        this.names = List.copyOf(names);
        this.projection = Codecs.NEWEST.projection(type, this.names);
        List<String> all = namesOf(type);
        this.classes = names.stream()
                .<Class<?>>map(name -> valueClass(type.getRecordComponents()[all.indexOf(name)]))
                .toList();
    }

    static List<String> namesOf(Class<?> type) {
        if (!type.isRecord()) {
            throw new IllegalArgumentException(type.getSimpleName() + " must be a record");
        }
        return Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getName)
                .toList();
    }

    private static Class<?> valueClass(RecordComponent component) {
        if (component.getType() == Optional.class
                && component.getGenericType() instanceof ParameterizedType optional
                && optional.getActualTypeArguments()[0] instanceof Class<?> value) {
            return value;
        } else if (component.getType() == OptionalInt.class) {
            return Integer.class;
        } else if (component.getType() == OptionalLong.class) {
            return Long.class;
        }
        return MethodType.methodType(component.getType()).wrap().returnType();
    }

    /** @throws IllegalArgumentException unless the record's first field can be a routing key */
    static void checkRoutingField(Class<?> type, Shape shape) {
        List<Shape.Field> fields = ((Shape.RecordOf) shape).fields();
        if (fields.isEmpty() || !RoutingKeys.fits(fields.get(0).shape())) {
            throw new IllegalArgumentException("the first field of " + type.getSimpleName()
                    + " is its routing key, and must be a String, int, long, UUID, Bytes or enum");
        }
    }

    List<String> names() {
        return names;
    }

    /** Returns the prefix, followed by the row's fields. */
    Bytes keyOf(Bytes prefix, R row) {
        TupleWriter out = new TupleWriter().raw(prefix);
        projection.write(out, row);
        return out.toBytes();
    }

    /** Does what {@link #keyOf} does with the values in a row's bytes, which its constructor has not seen. */
    Bytes storedKeyOf(Bytes prefix, Bytes row) {
        TupleWriter out = new TupleWriter().raw(prefix);
        projection.copy(out, row);
        return out.toBytes();
    }

    boolean areKeptBy(TupleCodec<?> key, R row) {
        return key.keeps(projection, row);
    }

    boolean hasEmptyOptional(R row) {
        for (int i = 0; i < names.size(); i++) {
            if (projection.isEmpty(row, i)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the prefix, followed by a value of one field. */
    Bytes append(Bytes prefix, int field, Object value) {
        if (field >= names.size()) {
            throw new IllegalArgumentException(owner + " is ordered only by " + names);
        }
        Class<?> expected = classes.get(field);
        Object widened = expected == Long.class && value instanceof Integer small ? Long.valueOf(small) : value;
        if (!expected.isInstance(widened)) {
            throw new IllegalArgumentException("the field " + names.get(field) + " of " + owner
                    + (expected.getSimpleName().matches("[AEIO].*") ? " needs an " : " needs a ")
                    + expected.getSimpleName() + ", and not "
                    + (value == null ? "null" : "the " + value.getClass().getSimpleName() + " " + value));
        }
        boolean optional = projection.shape().fields().get(field).shape() instanceof Shape.OptionalOf;
        TupleWriter out = new TupleWriter().raw(prefix);
        try {
            projection.writeValue(out, field, optional ? Optional.of(widened) : widened);
        } catch (CodecException e) {
            throw Refusal.of(Refusal.BAD_VALUE, "bad value for " + owner + ": " + e.getMessage());
        }
        return out.toBytes();
    }
}
