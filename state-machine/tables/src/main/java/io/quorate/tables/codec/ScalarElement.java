package io.quorate.tables.codec;

import io.quorate.tables.codec.Shape.Scalar;
import io.quorate.wal.log.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.UUID;

/** A value without parts. Instants and durations are {@code (seconds, nanos)}, and decimals are {@code (unscaled, scale)}. */
final class ScalarElement extends Element {
    private static final long MAX_NANOS = 999_999_999;
    private static final int MAX_OFFSET_SECONDS = 18 * 3600;

    /** Arithmetic on a decimal takes time and memory in proportion to its scale, which a few bytes of input could make huge. */
    private static final int MAX_SCALE = 1000;

    private final Scalar scalar;

    ScalarElement(Scalar scalar) {
        super(scalar);
        this.scalar = scalar;
    }

    @Override
    void write(TupleWriter out, Object value) {
        write(out, scalar, value);
    }

    @Override
    Object read(TupleReader in) {
        return read(in, scalar);
    }

    static TupleWriter write(TupleWriter out, Scalar scalar, Object value) {
        if (scalar != Scalar.VOID) {
            present(value);
        }
        return switch (scalar) {
            case STRING -> out.string((String) value);
            case BOOLEAN -> out.bool((Boolean) value);
            case INT -> out.integer((Integer) value);
            case LONG -> out.integer((Long) value);
            case DOUBLE -> out.real((Double) value);
            case BYTES -> out.bytes((Bytes) value);
            case UUID -> out.uuid((UUID) value);
            case INSTANT -> pair(out.begin().integer(((Instant) value).getEpochSecond()), ((Instant) value).getNano());
            case DURATION -> pair(out.begin().integer(((Duration) value).getSeconds()), ((Duration) value).getNano());
            case DECIMAL ->
                pair(
                        out.begin().integer(((BigDecimal) value).unscaledValue()),
                        checkedScale(((BigDecimal) value).scale()));
            case VOID -> out.nil();
            case FLOAT -> out.real((Float) value);
            case SHORT, BYTE -> out.integer(((Number) value).longValue());
            case BIG_INTEGER -> out.integer((BigInteger) value);
            case DATE -> out.integer(((LocalDate) value).toEpochDay());
            case TIME -> out.integer(((LocalTime) value).toNanoOfDay());
            case DATE_TIME -> dateTime(out.begin(), (LocalDateTime) value).end();
            case OFFSET_DATE_TIME ->
                pair(
                        dateTime(out.begin(), ((OffsetDateTime) value).toLocalDateTime()),
                        ((OffsetDateTime) value).getOffset().getTotalSeconds());
            case CHAR, URI -> out.string(value.toString());
            case LOCALE -> out.string(TextScalars.tagOf((Locale) value));
            case YEAR -> out.integer(((Year) value).getValue());
            case YEAR_MONTH ->
                pair(out.begin().integer(((YearMonth) value).getYear()), ((YearMonth) value).getMonthValue());
            case PERIOD ->
                pair(
                        out.begin().integer(((Period) value).getYears()).integer(((Period) value).getMonths()),
                        ((Period) value).getDays());
        };
    }

    private static TupleWriter dateTime(TupleWriter out, LocalDateTime value) {
        return write(write(out, Scalar.DATE, value.toLocalDate()), Scalar.TIME, value.toLocalTime());
    }

    private static TupleWriter pair(TupleWriter first, int second) {
        return first.integer(second).end();
    }

    static Object read(TupleReader in, Scalar scalar) {
        return switch (scalar) {
            case STRING -> in.string();
            case BOOLEAN -> Boolean.valueOf(in.bool());
            case INT -> Integer.valueOf(readInt(in));
            case LONG -> Long.valueOf(in.integer());
            case DOUBLE -> Double.valueOf(in.real());
            case BYTES -> in.bytes();
            case UUID -> in.uuid();
            case INSTANT, DURATION, DECIMAL, DATE_TIME, OFFSET_DATE_TIME, YEAR_MONTH, PERIOD -> readParts(in, scalar);
            case CHAR -> TextScalars.character(in.string());
            case URI -> TextScalars.uri(in.string());
            case LOCALE -> TextScalars.locale(in.string());
            case YEAR -> readYear(in);
            case FLOAT -> Float.valueOf((float) in.real());
            case SHORT -> Short.valueOf((short) in.integer(Short.MIN_VALUE, Short.MAX_VALUE));
            case BYTE -> Byte.valueOf((byte) in.integer(Byte.MIN_VALUE, Byte.MAX_VALUE));
            case BIG_INTEGER -> in.bigInteger();
            case DATE -> LocalDate.ofEpochDay(in.integer(LocalDate.MIN.toEpochDay(), LocalDate.MAX.toEpochDay()));
            case TIME -> LocalTime.ofNanoOfDay(in.integer(0, LocalTime.MAX.toNanoOfDay()));
            case VOID -> {
                if (!in.nil()) {
                    throw new CodecException("expected a null");
                }
                yield null;
            }
        };
    }

    private static Object readParts(TupleReader in, Scalar scalar) {
        in.begin();
        Object value = switch (scalar) {
            case INSTANT ->
                Instant.ofEpochSecond(
                        in.integer(Instant.MIN.getEpochSecond(), Instant.MAX.getEpochSecond()),
                        in.integer(0, MAX_NANOS));
            case DURATION -> Duration.ofSeconds(in.integer(), in.integer(0, MAX_NANOS));
            case DATE_TIME -> readDateTime(in);
            case OFFSET_DATE_TIME ->
                readDateTime(in)
                        .atOffset(ZoneOffset.ofTotalSeconds((int) in.integer(-MAX_OFFSET_SECONDS, MAX_OFFSET_SECONDS)));
            case YEAR_MONTH -> readYear(in).atMonth((int) in.integer(1, 12));
            case PERIOD -> Period.of(readInt(in), readInt(in), readInt(in));
            default -> new BigDecimal(in.bigInteger(), checkedScale(readInt(in)));
        };
        in.end();
        return value;
    }

    private static LocalDateTime readDateTime(TupleReader in) {
        return LocalDateTime.of((LocalDate) read(in, Scalar.DATE), (LocalTime) read(in, Scalar.TIME));
    }

    private static Year readYear(TupleReader in) {
        return Year.of((int) in.integer(Year.MIN_VALUE, Year.MAX_VALUE));
    }

    private static int checkedScale(int scale) {
        if (scale < -MAX_SCALE || scale > MAX_SCALE) {
            throw new CodecException(
                    "the scale of the decimal is " + scale + ", and must be from -" + MAX_SCALE + " to " + MAX_SCALE);
        }
        return scale;
    }

    private static int readInt(TupleReader in) {
        return (int) in.integer(Integer.MIN_VALUE, Integer.MAX_VALUE);
    }
}
