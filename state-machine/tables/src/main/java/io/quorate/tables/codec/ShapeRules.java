package io.quorate.tables.codec;

import io.quorate.tables.codec.Shape.Field;
import io.quorate.tables.codec.Shape.Scalar;
import io.quorate.wal.log.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Decides which shapes can be keys, which fields can be left out, and which changes keep stored values readable. */
final class ShapeRules {
    /** These have the same bytes, and a reader refuses a number that does not fit. */
    private static final Set<Shape> INTEGERS =
            Set.of(Scalar.BYTE, Scalar.SHORT, Scalar.INT, Scalar.LONG, Scalar.BIG_INTEGER);

    private static final Set<Shape> NOT_IN_KEYS = Set.of(
            Scalar.DOUBLE,
            Scalar.FLOAT,
            Scalar.DECIMAL,
            Scalar.OFFSET_DATE_TIME,
            Scalar.VOID,
            Scalar.PERIOD,
            Scalar.URI);

    private ShapeRules() {}

    /** Null if the shape has no zero. */
    static Object zero(Shape shape) {
        if (shape instanceof Scalar scalar) {
            return switch (scalar) {
                case STRING -> "";
                case BOOLEAN -> Boolean.FALSE;
                case INT -> Integer.valueOf(0);
                case LONG -> Long.valueOf(0);
                case DOUBLE -> Double.valueOf(0);
                case BYTES -> Bytes.EMPTY;
                case FLOAT -> Float.valueOf(0);
                case SHORT -> Short.valueOf((short) 0);
                case BYTE -> Byte.valueOf((byte) 0);
                case UUID, INSTANT, DURATION, DECIMAL, VOID, BIG_INTEGER, DATE, TIME, DATE_TIME, OFFSET_DATE_TIME ->
                    null;
                case CHAR, YEAR, YEAR_MONTH, PERIOD, URI, LOCALE -> null;
            };
        } else if (shape instanceof Shape.OptionalOf) {
            return Optional.empty();
        } else if (shape instanceof Shape.ListOf) {
            return Collections.emptyList();
        } else if (shape instanceof Shape.SetOf) {
            return Collections.emptySet();
        }
        return shape instanceof Shape.MapOf ? Collections.emptyMap() : null;
    }

    /** Whether values of this shape are equal exactly if their bytes are, and have an order that the bytes keep. */
    static boolean fitsKey(Shape shape) {
        if (shape instanceof Shape.OptionalOf optional) {
            return fitsKey(optional.value());
        } else if (shape instanceof Shape.RecordOf record) {
            return record.fields().stream().allMatch(field -> fitsKey(field.shape()));
        }
        return shape instanceof Shape.EnumOf || shape instanceof Scalar && !NOT_IN_KEYS.contains(shape);
    }

    static Optional<String> conflict(Shape older, Shape newer, String path) {
        String subject = path.isEmpty() ? "the type" : path;
        if (!ShapeFormat.kind(older).equals(ShapeFormat.kind(newer))) {
            return Optional.of(subject + " changed from " + ShapeFormat.kind(older) + " to " + ShapeFormat.kind(newer));
        } else if (older instanceof Shape.EnumOf before && newer instanceof Shape.EnumOf after) {
            return before.constants().stream()
                    .filter(constant -> !after.constants().contains(constant))
                    .findFirst()
                    .map(constant -> subject + " lost the constant " + constant);
        } else if (older instanceof Shape.RecordOf before && newer instanceof Shape.RecordOf after) {
            int count = Math.max(before.fields().size(), after.fields().size());
            return first(
                    IntStream.range(0, count).mapToObj(i -> fieldConflict(before.fields(), after.fields(), i, path)));
        } else if (older instanceof Shape.OneOf before && newer instanceof Shape.OneOf after) {
            return first(before.cases().stream().map(old -> caseConflict(old, after.cases(), path)));
        }
        List<Shape> before = ShapeFormat.elements(older);
        List<Shape> after = ShapeFormat.elements(newer);
        return first(IntStream.range(0, before.size()).mapToObj(i -> conflict(before.get(i), after.get(i), path)));
    }

    private static Optional<String> fieldConflict(List<Field> older, List<Field> newer, int index, String path) {
        if (index >= older.size()) {
            Field added = newer.get(index);
            return zero(added.shape()) != null
                    ? Optional.empty()
                    : Optional.of("the new field " + within(path, added)
                            + " has no value in older records; make it an Optional");
        }
        Field old = older.get(index);
        if (index >= newer.size() || !newer.get(index).name().equals(old.name())) {
            return Optional.of(
                    "the field " + within(path, old) + " was removed, renamed or moved; fields can only be appended");
        }
        return conflict(old.shape(), newer.get(index).shape(), within(path, old));
    }

    private static Optional<String> caseConflict(Field old, List<Field> cases, String path) {
        return cases.stream()
                .filter(each -> each.name().equals(old.name()))
                .findAny()
                .map(same -> conflict(old.shape(), same.shape(), within(path, old)))
                .orElseGet(() -> Optional.of("the record " + within(path, old) + " was removed or renamed"));
    }

    static Optional<String> mismatch(Shape client, Shape shard, String path) {
        if (!ShapeFormat.kind(client).equals(ShapeFormat.kind(shard))) {
            return INTEGERS.contains(client) && INTEGERS.contains(shard)
                    ? Optional.empty()
                    : differs(path + " as " + ShapeFormat.kind(client), ShapeFormat.kind(shard));
        } else if (client instanceof Shape.RecordOf own && shard instanceof Shape.RecordOf other) {
            return first(IntStream.range(
                            0, Math.min(own.fields().size(), other.fields().size()))
                    .mapToObj(i ->
                            memberMismatch(own.fields().get(i), other.fields().get(i), path)));
        } else if (client instanceof Shape.OneOf own && shard instanceof Shape.OneOf other) {
            return first(own.cases().stream()
                    .flatMap(each -> other.cases().stream()
                            .filter(same -> same.name().equals(each.name()))
                            .map(same -> memberMismatch(each, same, path))));
        }
        List<Shape> own = ShapeFormat.elements(client);
        List<Shape> other = ShapeFormat.elements(shard);
        return first(IntStream.range(0, own.size()).mapToObj(i -> mismatch(own.get(i), other.get(i), path)));
    }

    private static Optional<String> memberMismatch(Field client, Field shard, String path) {
        return client.name().equals(shard.name())
                ? mismatch(client.shape(), shard.shape(), within(path, client))
                : differs(within(path, client), within(path, shard));
    }

    private static Optional<String> differs(String client, String shard) {
        return Optional.of("the client has " + client + " where the shard has " + shard);
    }

    private static String within(String path, Field member) {
        return path.isEmpty() ? member.name() : path + "." + member.name();
    }

    private static Optional<String> first(Stream<Optional<String>> conflicts) {
        return conflicts.flatMap(Optional::stream).findFirst();
    }
}
