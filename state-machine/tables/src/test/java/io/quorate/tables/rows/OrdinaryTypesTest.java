package io.quorate.tables.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Currency;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The types that programs declare are stored, and an import reads what an export writes of them. */
class OrdinaryTypesTest {
    record Numbers(byte tiny, short small, float real, BigInteger huge) {}

    record Times(LocalDate day, LocalTime time, LocalDateTime local, OffsetDateTime offset) {}

    record Extremes(Instant at, Duration span, BigDecimal price, Map<String, Integer> counts) {}

    sealed interface Outcome<T> {}

    sealed interface Success<U> extends Outcome<U> {}

    record Done<V>(V value) implements Success<V> {}

    record Many<V>(V first) implements Outcome<List<V>> {}

    /** It is no {@code Outcome<Long>}, but the catalogs of release 0.7 list it there. */
    record Nothing<V>() implements Outcome<List<V>> {}

    record Declined<T>(String reason) implements Outcome<T> {}

    enum Pending implements Outcome<Long> {
        QUEUED {}
    }

    /** What Kotlin makes of {@code object Gone : Outcome<Nothing>}. */
    @SuppressWarnings("rawtypes")
    static final class Gone implements Outcome {
        static final Gone INSTANCE = new Gone();
    }

    record Outcomes(List<? extends Outcome<Long>> counts, Outcome<List<String>> names) {}

    record Stamp(Instant at) {}

    record Sparse(int id, String text, Optional<Long> count, List<String> tags) {}

    record Batch(List<Sparse> items) {}

    record Labels(char grade, Year year, YearMonth month, Period term, URI link, Locale locale) {}

    record Adapted(
            byte[] raw,
            int[][] grid,
            List<String>[] lists,
            OptionalInt small,
            OptionalLong large,
            OptionalDouble real,
            Collection<String> any,
            SortedSet<BigDecimal> prices,
            NavigableMap<String, Integer> counts) {}

    record Plain(
            Bytes raw,
            List<List<Integer>> grid,
            List<List<String>> lists,
            Optional<Integer> small,
            Optional<Long> large,
            Optional<Double> real,
            List<String> any,
            Set<BigDecimal> prices,
            Map<String, Integer> counts) {}

    record Bag(Collection<String> items) {}

    record Ranking(int id, SortedSet<BigDecimal> scores) {}

    record Speaker(Locale locale) {}

    record Priced(Currency currency) {}

    record Concrete(ArrayList<String> items) {}

    record Unordered(SortedSet<Stamp> stamps) {}

    record Twice(Optional<OptionalInt> count) {}

    record Zoned(ZonedDateTime value) {}

    private static Bytes imported(TupleCodec<?> codec, String json) {
        TupleWriter row = new TupleWriter();
        JsonToTuple.row((Shape.RecordOf) codec.shape(), json).forEach(row::raw);
        return row.toBytes();
    }

    @SuppressWarnings("unchecked")
    private static <T> String exportedAndImported(T row) {
        TupleCodec<T> codec = Codecs.NEWEST.of((Class<T>) row.getClass());
        String json =
                TupleToJson.row((Shape.RecordOf) Shape.decode(codec.shape().encode()), codec.encode(row));
        assertThat(codec.decode(imported(codec, json))).isEqualTo(row);
        return json.replace('"', '\'');
    }

    @Test
    void numbersAndTimesHavePinnedBytesAndJson() {
        Numbers numbers = new Numbers((byte) -1, (short) 300, 0.1f, BigInteger.TWO.pow(64));
        assertThat(exportedAndImported(numbers))
                .isEqualTo("{'tiny':-1,'small':300,'real':0.1,'huge':'18446744073709551616'}");
        assertThat(HexFormat.of()
                        .formatHex(
                                Codecs.NEWEST.of(Numbers.class).encode(numbers).toArray()))
                .isEqualTo("13fe" + "16012c" + "21bfb99999a0000000" + "1d09010000000000000000");

        OffsetDateTime at = OffsetDateTime.parse("1970-01-03T00:00:00.000000007+00:01");
        Times times = new Times(at.toLocalDate(), LocalTime.MIDNIGHT, at.toLocalDateTime(), at);
        assertThat(exportedAndImported(times))
                .isEqualTo("{'day':'1970-01-03','time':'00:00','local':'1970-01-03T00:00:00.000000007','offset':'" + at
                        + "'}");
        assertThat(HexFormat.of()
                        .formatHex(Codecs.NEWEST.of(Times.class).encode(times).toArray()))
                .isEqualTo("1502" + "14" + "051502150700" + "0515021507153c00");
    }

    @Test
    void extremeValuesComeBack() {
        exportedAndImported(new Numbers(
                Byte.MIN_VALUE,
                Short.MAX_VALUE,
                Float.NaN,
                BigInteger.TEN.pow(600).negate()));
        exportedAndImported(new Numbers((byte) 0, (short) 0, Float.MAX_VALUE, BigInteger.ZERO));
        exportedAndImported(new Times(LocalDate.MIN, LocalTime.MAX, LocalDateTime.MIN, OffsetDateTime.MIN));
        exportedAndImported(new Times(LocalDate.MAX, LocalTime.MIN, LocalDateTime.MAX, OffsetDateTime.MAX));
        exportedAndImported(
                new Extremes(Instant.MIN, Duration.ofSeconds(Long.MIN_VALUE), new BigDecimal("1E+1000"), Map.of()));
        exportedAndImported(new Extremes(
                Instant.MAX,
                Duration.ofSeconds(Long.MAX_VALUE, 999_999_999),
                new BigDecimal("-1E-1000"),
                Map.of("k".repeat(60_000), 1)));
    }

    @Test
    void aGenericSealedInterfacePassesItsArgumentsToRecordsAndPermitsEnumsAndSingletons() {
        @SuppressWarnings("unchecked")
        Outcome<Long> gone = Gone.INSTANCE;
        Outcomes outcomes =
                new Outcomes(List.of(new Done<>(7L), new Declined<>("no"), Pending.QUEUED, gone), new Many<>("ann"));
        assertThat(exportedAndImported(outcomes))
                .isEqualTo(
                        "{'counts':[{'Done':{'value':'7'}},{'Declined':{'reason':'no'}},{'Pending':{'constant':'QUEUED'}},"
                                + "{'Gone':{}}],'names':{'Many':{'first':'ann'}}}");
        assertThat(Codecs.NEWEST.of(Outcomes.class).shape().toString().split("Nothing", -1))
                .hasSize(3);
    }

    @Test
    void anImportedRowIsNoLargerThanTheStoredOne() {
        TupleCodec<Batch> codec = Codecs.NEWEST.of(Batch.class);
        Batch batch = new Batch(
                List.of(new Sparse(0, "", Optional.empty(), List.of()), new Sparse(1, "", Optional.of(0L), List.of())));
        assertThat(imported(codec, exportedAndImported(batch).replace('\'', '"')))
                .isEqualTo(codec.encode(batch));
    }

    @Test
    void aTypeThatCannotBeStoredNamesItsReplacement() {
        assertThatThrownBy(() -> Codecs.NEWEST.of(Zoned.class)).hasMessageEndingWith("a String for the zone's id");
        assertThatThrownBy(() -> Codecs.NEWEST.of(Priced.class)).hasMessageEndingWith("a String for the code");
        assertThatThrownBy(() -> Codecs.NEWEST.of(Concrete.class)).hasMessageContaining("the interfaces List");
        assertThatThrownBy(() -> Codecs.NEWEST.of(Unordered.class)).hasMessageContaining("Stamp has no natural order");
        assertThatThrownBy(() -> Codecs.NEWEST.of(Twice.class)).hasMessageEndingWith("an Optional of an Optional");
    }

    @Test
    void labelsHavePinnedBytesAndJson() {
        Labels labels =
                new Labels('A', Year.of(5), YearMonth.of(2030, 1), Period.of(1, -2, 3), URI.create("a:b"), Locale.US);
        assertThat(exportedAndImported(labels))
                .isEqualTo("{'grade':'A','year':5,'month':'2030-01','term':'P1Y-2M3D','link':'a:b','locale':'en-US'}");
        assertThat(HexFormat.of()
                        .formatHex(Codecs.NEWEST.of(Labels.class).encode(labels).toArray()))
                .isEqualTo("024100" + "1505" + "051607ee150100" + "05150113fd150300" + "02613a6200" + "02656e2d555300");
        for (int year : new int[] {Year.MIN_VALUE, -1, 10_000, Year.MAX_VALUE}) {
            exportedAndImported(new Labels(
                    (char) 0,
                    Year.of(year),
                    YearMonth.of(year, 12),
                    Period.ofDays(Integer.MIN_VALUE),
                    URI.create(""),
                    Locale.ROOT));
        }
    }

    @Test
    void aLocaleIsStoredOnlyIfItsTagNamesItExactly() {
        for (String tag : List.of("he", "zh-Hant-TW", "es-419", "ca-ES-valencia", "und-US")) {
            exportedAndImported(new Speaker(Locale.forLanguageTag(tag)));
        }
        TupleCodec<Speaker> codec = Codecs.NEWEST.of(Speaker.class);
        assertThatThrownBy(() -> codec.encode(new Speaker(new Locale("en_US"))))
                .hasMessageContaining("no exact language tag");
        for (String tag : List.of("en_US", "iw", "art-lojban", "th-TH-u-nu-thai", "")) {
            assertThatThrownBy(() -> codec.decode(new TupleWriter().string(tag).toBytes()))
                    .isInstanceOf(CodecException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'raw':'AP8=','grid':[[1,2],[]],'lists':[['a']],'small':0,'large':'2','real':0.5,'any':['b','a','b'],"
                        + "'prices':['9','10.5'],'counts':{'a':1}}",
                "{'raw':'','grid':[],'lists':[],'small':null,'large':null,'real':null,'any':[],'prices':[],'counts':{}}"
            })
    void arraysAndOtherCollectionsAndOptionalsAreStoredAsThePlainOnes(String json) {
        TupleCodec<Adapted> adapted = Codecs.NEWEST.of(Adapted.class);
        TupleCodec<Plain> plain = Codecs.NEWEST.of(Plain.class);
        Bytes stored = plain.encode(plain.decode(imported(plain, json.replace('\'', '"'))));

        assertThat(adapted.shape()).isEqualTo(plain.shape());
        assertThat(adapted.encode(adapted.decode(stored))).isEqualTo(stored);
        assertThat(exportedAndImported(plain.decode(stored))).isEqualTo(json);
    }

    @Test
    void onlyAListOrTheNaturalOrderDecidesTheOrderOfACollection() {
        TupleCodec<Bag> bags = Codecs.NEWEST.of(Bag.class);
        assertThat(bags.decode(bags.encode(new Bag(new LinkedHashSet<>(List.of("b", "a")))))
                        .items())
                .containsExactly("a", "b");

        TupleCodec<Ranking> rankings = Codecs.NEWEST.of(Ranking.class);
        assertThat(rankings.decode(imported(rankings, "{\"id\":1,\"scores\":[2,1.5]}"))
                        .scores())
                .hasToString("[1.5, 2]");
        assertThatThrownBy(() -> rankings.decode(imported(rankings, "{\"id\":1,\"scores\":[1,1.0]}")))
                .hasMessageEndingWith("the same key twice");
        assertThatThrownBy(() -> rankings.encode(new Ranking(1, new TreeSet<>(Comparator.reverseOrder()))))
                .hasMessageStartingWith("field scores: a comparator cannot be stored");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2030-01-31T13:00+01:00",
                "2030-01-31T12:00Z",
                "2030-01-31 13:00:00 +01:00",
                "2030-01-31 07:00:00.0000000 -0500",
                "2030-01-31 12:00:00 UTC",
                "2030-01-31t12:00:00,000z",
                "2030-01-31 13:00:00 +0100 CET",
                "2030-01-31T13:00+01:00[Europe/Oslo]",
                "2030-01-31 13:00:00 Europe/Oslo",
                "Thu, 31 Jan 2030 12:00:00 GMT"
            })
    void aTimeWithOneMeaningIsRead(String text) {
        TupleCodec<Stamp> codec = Codecs.NEWEST.of(Stamp.class);
        assertThat(codec.decode(imported(codec, "{\"at\":\"" + text + "\"}")).at())
                .hasToString("2030-01-31T12:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2030-01-31 12:00",
                "2030-01-31 12:00:00 CST",
                "2030-01-31 12:00:00 GMT+01",
                "2030-02-30 12:00:00 UTC",
                "2030-10-27 02:30:00 Europe/Oslo",
                "2030-01-31 12:00:00 Europe/Atlantis"
            })
    void aTimeWithSeveralMeaningsOrNoneIsRefused(String text) {
        assertThatThrownBy(() -> imported(Codecs.NEWEST.of(Stamp.class), "{\"at\":\"" + text + "\"}"))
                .hasMessageStartingWith("field at: expected a time with its zone");
    }
}
