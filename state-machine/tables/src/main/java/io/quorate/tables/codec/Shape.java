package io.quorate.tables.codec;

import io.quorate.wal.log.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Describes a stored type without its classes, so that a catalog can hold it and another build can compare it with its own. */
public sealed interface Shape {
    /** A type without parts. The constants are stored by name. */
    enum Scalar implements Shape {
        STRING,
        BOOLEAN,
        INT,
        LONG,
        DOUBLE,
        BYTES,
        UUID,
        INSTANT,
        DURATION,
        DECIMAL,
        VOID,
        FLOAT,
        SHORT,
        BYTE,
        BIG_INTEGER,
        DATE,
        TIME,
        DATE_TIME,
        OFFSET_DATE_TIME,
        CHAR,
        YEAR,
        YEAR_MONTH,
        PERIOD,
        URI,
        LOCALE
    }

    /** An enum. The names are sorted, because their order in the source is not stored. */
    record EnumOf(List<String> constants) implements Shape {
        public EnumOf {
            constants = constants.stream().sorted().toList();
        }
    }

    /** A value that may be absent. */
    record OptionalOf(Shape value) implements Shape {}

    /** Values in their own order. */
    record ListOf(Shape element) implements Shape {}

    /** Distinct values, in the order of their bytes. */
    record SetOf(Shape element) implements Shape {}

    /** Entries in the order of their keys' bytes. */
    record MapOf(Shape key, Shape value) implements Shape {}

    /** A record. Its fields are stored by position. */
    record RecordOf(List<Field> fields) implements Shape {
        public RecordOf {
            fields = List.copyOf(fields);
        }
    }

    /** A sealed interface. Each case has the simple name and the shape of a permitted record; they are sorted by name. */
    record OneOf(List<Field> cases) implements Shape {
        public OneOf {
            cases = cases.stream().sorted(Comparator.comparing(Field::name)).toList();
            if (!cases.stream().allMatch(each -> each.shape() instanceof RecordOf)) {
                throw new CodecException("each case must be a record");
            }
        }
    }

    /** A named part. */
    record Field(String name, Shape shape) {}

    /** The value of a field of this shape in a row that was written without it. Empty if such a field cannot be left out. */
    default Optional<Object> zero() {
        return Optional.ofNullable(ShapeRules.zero(this));
    }

    /** Why values of the older shape cannot be read as this one. Empty if this is the same shape, or only adds to it. */
    default Optional<String> conflictWith(Shape older) {
        return ShapeRules.conflict(older, this, "");
    }

    /**
     * Where a client with this shape and a shard with the other would read one value as another. Either may have more trailing fields,
     * constants and records, which the reader skips or refuses.
     */
    default Optional<String> mismatchWith(Shape ofShard) {
        return ShapeRules.mismatch(this, ofShard, "");
    }

    /** The stored form. */
    default Bytes encode() {
        return ShapeFormat.write(new TupleWriter(), this).toBytes();
    }

    /** @throws CodecException if the bytes are not what {@link #encode} returns */
    static Shape decode(Bytes encoded) {
        TupleReader in = new TupleReader(encoded);
        Shape shape = ShapeFormat.read(in);
        in.end();
        return shape;
    }
}
