package io.quorate.tables.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.Shape.Scalar;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Period;
import java.time.Year;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Every value has one JSON form, which gives the same value again. */
class JsonRoundTripTest {
    private static final BigInteger LARGEST = BigInteger.TWO.pow(255 * 8).subtract(BigInteger.ONE);

    record Value(Scalar type, Object value) {
        Bytes element() {
            TupleWriter out = new TupleWriter();
            TupleCodec.of(type).write(out, value);
            return out.toBytes();
        }
    }

    @Provide
    Arbitrary<Value> values() {
        return Arbitraries.of(EnumSet.complementOf(EnumSet.of(Scalar.VOID)))
                .flatMap(type -> valuesOf(type).map(value -> new Value(type, value)));
    }

    private static Arbitrary<?> valuesOf(Scalar type) {
        Arbitrary<Long> longs = Arbitraries.longs();
        Arbitrary<Integer> ints = Arbitraries.integers();
        Arbitrary<Integer> nanos = between(0, 999_999_999);
        Arbitrary<BigInteger> integers = Arbitraries.bigIntegers().between(LARGEST.negate(), LARGEST);
        Arbitrary<LocalDate> dates = Arbitraries.longs()
                .between(LocalDate.MIN.toEpochDay(), LocalDate.MAX.toEpochDay())
                .map(LocalDate::ofEpochDay);
        Arbitrary<LocalTime> times =
                Arbitraries.longs().between(0, LocalTime.MAX.toNanoOfDay()).map(LocalTime::ofNanoOfDay);
        Arbitrary<Year> years = between(Year.MIN_VALUE, Year.MAX_VALUE).map(Year::of);
        Arbitrary<Double> odd = Arbitraries.of(-0.0, Double.NaN, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY);
        return switch (type) {
            case STRING -> Arbitraries.strings().ofMaxLength(8);
            case BOOLEAN -> Arbitraries.of(true, false);
            case INT -> ints;
            case LONG -> longs;
            case SHORT -> Arbitraries.shorts();
            case BYTE -> Arbitraries.bytes();
            case BIG_INTEGER -> integers;
            case DOUBLE -> Arbitraries.oneOf(odd, longs.map(Double::longBitsToDouble));
            case FLOAT -> Arbitraries.oneOf(odd.map(Double::floatValue), ints.map(Float::intBitsToFloat));
            case DECIMAL -> Combinators.combine(integers, between(-1000, 1000)).as(BigDecimal::new);
            case BYTES -> Arbitraries.bytes().array(byte[].class).ofMaxSize(8).map(Bytes::wrap);
            case UUID -> Combinators.combine(longs, longs).as(UUID::new);
            case INSTANT ->
                Combinators.combine(
                                Arbitraries.longs().between(Instant.MIN.getEpochSecond(), Instant.MAX.getEpochSecond()),
                                nanos)
                        .as(Instant::ofEpochSecond);
            case DURATION -> Combinators.combine(longs, nanos).as(Duration::ofSeconds);
            case DATE -> dates;
            case TIME -> times;
            case DATE_TIME -> Combinators.combine(dates, times).as(LocalDate::atTime);
            case OFFSET_DATE_TIME ->
                Combinators.combine(dates, times, between(-18 * 3600, 18 * 3600))
                        .as((date, time, offset) -> date.atTime(time).atOffset(ZoneOffset.ofTotalSeconds(offset)));
            case CHAR -> Arbitraries.chars().range('\0', '\ud7ff');
            case YEAR -> years;
            case YEAR_MONTH -> Combinators.combine(years, between(1, 12)).as(Year::atMonth);
            case PERIOD -> Combinators.combine(ints, ints, ints).as(Period::of);
            case URI ->
                Arbitraries.of("", "a/../b", "https://example.com/%20?é#f").map(URI::create);
            case LOCALE -> Arbitraries.of(Locale.ROOT, Locale.US, Locale.forLanguageTag("sr-Latn-RS"));
            case VOID -> throw new IllegalArgumentException("no field has this type");
        };
    }

    private static Arbitrary<Integer> between(int min, int max) {
        return Arbitraries.integers().between(min, max);
    }

    @Property(tries = 3000)
    void aValueComesBackFromAFieldAnOptionalAListAndAMap(@ForAll("values") Value value) {
        Scalar type = value.type();
        Shape.RecordOf shape = new Shape.RecordOf(List.of(
                new Shape.Field("plain", type),
                new Shape.Field("list", new Shape.ListOf(new Shape.OptionalOf(type))),
                new Shape.Field("map", new Shape.MapOf(type, type))));
        Bytes element = value.element();
        TupleWriter row = new TupleWriter().raw(element);
        row.begin().nil().raw(element).end();
        row.begin().raw(element).raw(element).end();

        String json = TupleToJson.row(shape, row.toBytes());
        TupleWriter again = new TupleWriter();
        JsonToTuple.row(shape, json).forEach(again::raw);

        assertThat(again.toBytes()).as(json).isEqualTo(row.toBytes());
        assertThat(CallJson.value(shape, row.toBytes())).isEqualTo(json);
    }

    @Property(tries = 500)
    void aPrintedValueCanBeGivenOnTheCommandLine(@ForAll("values") Value value) {
        boolean text = value.type() == Scalar.STRING || value.type() == Scalar.CHAR;
        String printed = text ? value.value().toString() : TupleToJson.exactly(value.type(), value.element());

        assertThat(JsonToTuple.argument(value.type(), printed)).isEqualTo(value.element());
    }

    @Example
    void onlyADecimalWithANegativeScaleHasAnExponent() {
        for (String text : List.of("0.00000000", "-0.00000025", "1230.0", "1.2E+3", "1E+1000")) {
            assertThat(TupleToJson.exactly(Scalar.DECIMAL, JsonToTuple.argument(Scalar.DECIMAL, text)))
                    .isEqualTo('"' + text + '"');
        }
    }

    @Example
    void aHugeExponentIsRefusedAndNotExpanded() {
        for (Scalar type : List.of(Scalar.DECIMAL, Scalar.BIG_INTEGER, Scalar.LONG)) {
            for (String text : List.of("1E+999999999", "1E-999999999", "1E+9999999999")) {
                assertThatThrownBy(() -> JsonToTuple.argument(type, text)).isInstanceOf(CodecException.class);
            }
        }
    }

    @Example
    void theSpellingsOfEarlierExportsGiveTheSameValues() {
        record Spelling(Scalar type, String earlier, String present) {}
        for (Spelling each : List.of(
                new Spelling(Scalar.LONG, "9223372036854775806", "\"9223372036854775806\""),
                new Spelling(Scalar.DECIMAL, "\"0E-8\"", "\"0.00000000\""),
                new Spelling(Scalar.OFFSET_DATE_TIME, "\"2030-01-31T12:00+05:45\"", "\"2030-01-31T12:00:00+05:45\""))) {
            Shape.RecordOf shape = new Shape.RecordOf(List.of(new Shape.Field("v", each.type())));
            Bytes row = JsonToTuple.row(shape, "{\"v\":" + each.earlier() + "}").getFirst();

            assertThat(TupleToJson.row(shape, row)).isEqualTo("{\"v\":" + each.present() + "}");
        }
    }
}
