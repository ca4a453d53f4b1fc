package io.quorate.tables.rows;

import static io.quorate.tables.codec.Samples.EVERYTHING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.Samples.Everything;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rows as JSON, and the lines of a file. */
class RowJsonTest {
    private static final TupleCodec<Everything> CODEC = Codecs.NEWEST.of(Everything.class);
    private static final String JSON = """
            {"text":"a\\u0000é","flag":true,"small":-1,"large":"1099511627776","real":1.5,"raw":"AP8=",\
            "id":"ffffffff-ffff-ffff-0000-000000000002","at":"1970-01-01T00:04:16.000000005Z","span":"PT-0.001S",\
            "price":"1.50","colour":"GREEN","note":null,"list":[null,"0"],"tags":["a","b"],"counts":{"x":1,"y":2},\
            "flags":{"7":false},"place":{"city":"c","floor":null},"payment":{"Card":{"number":"4","month":12}}}""";

    record Cell(int x) {}

    record Sparse(String id, Map<Cell, Double> cells, String text, long count, Bytes raw, boolean flag, double real) {}

    private static <T> T read(TupleCodec<T> codec, String json) {
        TupleWriter row = new TupleWriter();
        JsonToTuple.row((Shape.RecordOf) codec.shape(), json).forEach(row::raw);
        return codec.decode(row.toBytes());
    }

    private static <T> String write(TupleCodec<T> codec, T row) {
        return TupleToJson.row((Shape.RecordOf) codec.shape(), codec.encode(row));
    }

    @Test
    void aValueOfEveryTypeHasItsPinnedJson() {
        assertThat(write(CODEC, EVERYTHING)).isEqualTo(JSON);
        assertThat(read(CODEC, JSON)).isEqualTo(EVERYTHING);
    }

    @ParameterizedTest
    @CsvSource({"-0.0, -0.0", "NaN, '\"NaN\"'", "-Infinity, '\"-Infinity\"'", "4.9E-324, 4.9E-324"})
    void oddDoublesAndFieldsThatAreNotStoredComeBack(double value, String json) {
        TupleCodec<Sparse> codec = Codecs.NEWEST.of(Sparse.class);
        Sparse row = new Sparse("a", Map.of(new Cell(1), value), "", 0, Bytes.EMPTY, false, 0);
        assertThat(write(codec, row))
                .isEqualTo("{'id':'a','cells':[[{'x':1},?]],'text':'','count':'0','raw':'','flag':false,'real':0.0}"
                        .replace('\'', '"')
                        .replace("?", json));
        assertThat(read(codec, write(codec, row))).isEqualTo(row);
        assertThat(read(codec, write(codec, row).replace(json, Double.toString(value))))
                .isEqualTo(row);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    "small":-1            | "small" : -1.0
                    "1099511627776"       | 1099511627776
                    "1.50"                | 1.50
                    T00:04:16.000000005Z  | ' 01:04:16.000000005+01:00'
                    "note":null,          | ''
                    00:04:16.000000005Z   | 01:34:16.000000005+0130
                    00:04:16.000000005Z   | 02:04:16.000000005+02
                    ["a","b"]             | ["b","a"]
                    "number":"4","month":12 | "month":12,"number":"4"
                    """)
    void anotherSpellingGivesTheSameRow(String usual, String other) {
        assertThat(JSON).contains(usual);
        assertThat(read(CODEC, JSON.replace(usual, other))).isEqualTo(EVERYTHING);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    "small":-1,   | ''                    | field small: it is missing
                    "small":-1    | "small":1,"small":2   | field small: it is given twice
                    "small"       | "Small"               | there is no field "Small", but only [text, flag,
                    "small":-1    | "small":2147483648    | field small: expected an integer of 32 bits, but found "2147483648"
                    "small":-1    | "small":1.5           | field small: expected an integer of 32 bits
                    "small":-1    | "small":null          | field small: expected an integer of 32 bits, but found null
                    "small":-1    | "small":1e999999999   | field small: expected an integer of 32 bits
                    "1099511627776" | 1.2345678901234568e18 | field large: expected an integer of 64 bits
                    "real":1.5    | "real":1e999          | field real: expected a number
                    "1.50"        | "1,50"                | field price: expected a number such as 1234.5, but found "1,50"
                    005Z          | 005                   | field at: expected a time with its zone
                    ffffffff-     | f-                    | field id: expected a UUID
                    GREEN         | \\u001b[2J            | field colour: expected one of [GREEN, RED], but found "\\u001b[2J"
                    "city":"c"    | "city":7              | field place.city: expected a string, but found 7
                    "city":"c"    | "city":"\\ud800"      | field place.city: the text has a lone surrogate
                    Card          | java.lang.Thread      | field payment: there is no record "java.lang.Thread"
                    ["a","b"]     | ["a","a"]             | field tags: a set or a map has the same key twice
                    12}}}         | 12}}                  | the JSON is incomplete or invalid at its end
                    12}}}         | 12}}}{}               | more JSON follows
                    "flag":true   | "flag":True           | the JSON is invalid at about column
                    {"text"       | [{"text"              | expected an object, but found an array
                    """)
    void aBadRowIsRefusedWithItsField(String good, String bad, String message) {
        assertThatThrownBy(() -> read(CODEC, JSON.replace(good, bad)))
                .isInstanceOf(CodecException.class)
                .hasMessageStartingWith(message);
    }

    @Test
    void damagedJsonIsRefusedWithOneException() {
        Random random = new Random(1);
        int refused = 0;
        for (int run = 0; run < 5000; run++) {
            int from = random.nextInt(JSON.length());
            int to = Math.min(JSON.length(), from + random.nextInt(run % 10 == 0 ? 500 : 5));
            try {
                read(CODEC, JSON.substring(0, from) + JSON.charAt(random.nextInt(JSON.length())) + JSON.substring(to));
            } catch (CodecException e) {
                refused++;
            }
        }
        assertThat(refused).isBetween(4000, 4990);
    }
}
