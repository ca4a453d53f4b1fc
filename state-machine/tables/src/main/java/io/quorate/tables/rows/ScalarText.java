package io.quorate.tables.rows;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Shape.Scalar;
import io.quorate.tables.codec.TextScalars;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

/** Converts scalars to text and back. Text that could mean two values, or that would be rounded to an integer, is refused. */
final class ScalarText {
    /** A stored decimal has up to 1,000 places, which follow a sign, a zero and the point. */
    private static final int MAX_NUMBER_CHARS = 1003;

    private static final Pattern UUID_FORM = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final DateTimeFormatter MONTH = DateTimeFormatter.ofPattern("uuuu-MM", Locale.ROOT);
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");
    private static final List<TupleCodec<Object>> CODECS =
            Arrays.stream(Scalar.values()).map(TupleCodec::of).toList();

    private ScalarText() {}

    static String read(TupleReader in, Scalar scalar) {
        return switch (CODECS.get(scalar.ordinal()).read(in)) {
            case null -> "null";
            case Locale locale -> locale.toLanguageTag();
            // Its own text lacks the plus sign that its parser needs after 9999.
            case YearMonth month -> MONTH.format(month);
            // RFC 3339 demands the seconds.
            case OffsetDateTime time -> DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time);
            // Only an exponent can express a negative scale.
            case BigDecimal decimal -> decimal.scale() < 0 ? decimal.toString() : decimal.toPlainString();
            case Bytes bytes -> Base64.getEncoder().encodeToString(bytes.toArray());
            case Object other -> other.toString();
        };
    }

    static boolean isFinite(String number) {
        return !NOT_FINITE.contains(number);
    }

    static void write(TupleWriter out, Scalar scalar, String text) {
        Object value;
        try {
            value = parse(scalar, text);
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            throw new CodecException("expected " + expected(scalar) + ", but found " + CodecException.quote(text));
        }
        CODECS.get(scalar.ordinal()).write(out, value);
    }

    static String expected(Scalar scalar) {
        return switch (scalar) {
            case STRING -> "a string";
            case BOOLEAN -> "true or false";
            case INT -> "an integer of 32 bits";
            case LONG -> "an integer of 64 bits";
            case SHORT -> "an integer of 16 bits";
            case BYTE -> "an integer from -128 to 127";
            case BIG_INTEGER -> "an integer";
            case DOUBLE, FLOAT, DECIMAL -> "a number such as 1234.5";
            case DATE -> "a date such as 2030-01-31";
            case TIME -> "a time of day such as 12:00:00";
            case DATE_TIME -> "a time without a zone, such as 2030-01-31T12:00:00";
            case BYTES -> "bytes in Base64";
            case UUID -> "a UUID";
            case INSTANT, OFFSET_DATE_TIME -> "a time with its zone, such as 2030-01-31T12:00:00Z";
            case DURATION -> "a duration such as PT1M30S";
            case CHAR -> "one character";
            case YEAR -> "a year such as 2030";
            case YEAR_MONTH -> "a month such as 2030-01";
            case PERIOD -> "a period such as P1Y2M3D";
            case URI -> "a URI";
            case LOCALE -> "a language tag without extensions, such as en-US";
            case VOID -> "null";
        };
    }

    private static Object parse(Scalar scalar, String text) {
        return switch (scalar) {
            case STRING -> text;
            case BOOLEAN -> Boolean.valueOf(require(text.equals("true") || text.equals("false"), text));
            case INT -> Integer.valueOf(Math.toIntExact(integer(text)));
            case LONG -> Long.valueOf(integer(text));
            case DOUBLE ->
                Double.valueOf(
                        require(!isFinite(text) || Double.isFinite(decimal(text).doubleValue()), text));
            case DECIMAL -> decimal(text);
            case BYTES -> Bytes.wrap(Base64.getDecoder().decode(text));
            case UUID -> UUID.fromString(require(UUID_FORM.matcher(text).matches(), text));
            case INSTANT -> Instant.parse(TimeText.iso(text));
            case OFFSET_DATE_TIME -> OffsetDateTime.parse(TimeText.iso(text));
            case DATE_TIME -> LocalDateTime.parse(TimeText.iso(text));
            case DATE -> LocalDate.parse(text);
            case TIME -> LocalTime.parse(text);
            case SHORT -> Short.valueOf(BigInteger.valueOf(integer(text)).shortValueExact());
            case BYTE -> Byte.valueOf(BigInteger.valueOf(integer(text)).byteValueExact());
            case BIG_INTEGER -> new BigInteger(require(text.length() <= MAX_NUMBER_CHARS, text));
            case FLOAT ->
                Float.valueOf(
                        require(!isFinite(text) || Float.isFinite(decimal(text).floatValue()), text));
            case DURATION -> Duration.parse(text);
            case CHAR -> TextScalars.character(text);
            case YEAR -> Year.of(Math.toIntExact(integer(text)));
            case YEAR_MONTH -> YearMonth.parse(text);
            case PERIOD -> Period.parse(text);
            case URI -> TextScalars.uri(text);
            case LOCALE -> TextScalars.locale(text);
            case VOID -> throw new IllegalArgumentException();
        };
    }

    /** Accepts 12.0, as data frames write it, but only where the double that it came from was exact. */
    private static long integer(String text) {
        if (text.indexOf('.') < 0 && text.indexOf('e') < 0 && text.indexOf('E') < 0) {
            return Long.parseLong(text);
        }
        long value = decimal(text).longValueExact();
        require(value > -(1L << 53) && value < 1L << 53, text);
        return value;
    }

    private static BigDecimal decimal(String text) {
        return new BigDecimal(require(text.length() <= MAX_NUMBER_CHARS, text));
    }

    private static String require(boolean valid, String text) {
        if (!valid) {
            throw new IllegalArgumentException();
        }
        return text;
    }
}
