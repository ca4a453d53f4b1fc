package io.quorate.tables.rows;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Labels;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.Shape.Field;
import io.quorate.tables.codec.Shape.Scalar;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.OmittedFields;
import io.quorate.wal.io.TextInput;
import io.quorate.wal.log.Bytes;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/**
 * Encodes JSON by a shape, and throws a {@link CodecException} that names the field if it does not fit. The tuples decode like those of the
 * application's own codec, but sets and maps keep the order of the input, and a row keeps its own trailing zeros.
 */
final class JsonToTuple {
    private static final int MAX_DEPTH = 1000;
    private static final int MAX_STRING_CHARS = 20_000_000;

    /** It has the defaults and limits of Jackson 2, as the node's factory does, which is not among the types that tables may use. */
    static final JsonFactory JSON = JsonFactory.builder()
            .configureForJackson2()
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            // Python writes NaN and Infinity without quotes.
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            // An export writes the keys of a map as names, however long they are.
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNameLength(TextInput.MAX_LINE_CHARS)
                    .maxNestingDepth(MAX_DEPTH)
                    .maxStringLength(MAX_STRING_CHARS)
                    .build())
            .streamWriteConstraints(
                    StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build();

    private static final Set<Scalar> NUMBERS = Set.of(
            Scalar.BYTE,
            Scalar.SHORT,
            Scalar.INT,
            Scalar.LONG,
            Scalar.YEAR,
            Scalar.BIG_INTEGER,
            Scalar.FLOAT,
            Scalar.DOUBLE,
            Scalar.DECIMAL);

    private interface Reading<T> {
        T from(JsonToTuple converter);
    }

    private final JsonParser json;
    private final TupleWriter out = new TupleWriter();

    /** Whether each record ends with the last field that the JSON gives, even if that is zero. */
    private boolean asGiven;

    private Labels labels = Labels.NONE;

    /** The added fields that were left out before a given one. */
    private final Set<OmittedFields.Place> skipped = new HashSet<>();

    /** Is present once a correction has given a map without one of its former keys. */
    private Optional<String> droppedKey = Optional.empty();

    private JsonToTuple(JsonParser json) {
        this.json = json;
    }

    /** The element of each field of a row, in the order of the shape. */
    static List<Bytes> row(Shape.RecordOf shape, String line) {
        return parse(line, true, converter -> converter.fields(shape));
    }

    /**
     * The same for a correction, which may have several lines. A field that it leaves out keeps its value, also in a nested record. It is
     * refused if it leaves out a value that cannot be kept.
     *
     * @param before the elements of the row, or none for a new row
     */
    static List<Bytes> changed(Shape.RecordOf shape, String text, List<Bytes> before) {
        return parse(text, false, converter -> {
            IntFunction<FormerValues> former =
                    i -> before.isEmpty() ? FormerValues.NONE : FormerValues.of(before.get(i));
            Bytes[] given = converter.given(shape, former);
            if (converter.droppedKey.isPresent() && Arrays.asList(given).contains(null)) {
                throw new CodecException("a map leaves out its key " + converter.droppedKey.get()
                        + "; give all of its entries, or give the whole row to remove one");
            }
            return converter.completed(shape, given, former);
        });
    }

    /** The same for a request, which may have several lines, and may leave out each added field. */
    static CallJson.Fields request(Shape.RecordOf shape, Labels labels, String text) {
        return parse(text, false, converter -> {
            converter.labels = labels;
            TupleWriter tuple = new TupleWriter();
            converter.fields(shape).forEach(tuple::raw);
            return new CallJson.Fields(tuple.toBytes(), new OmittedFields(List.copyOf(converter.skipped)));
        });
    }

    /** The same for a request that a replica has accepted, but each record ends with the last field that the JSON gives. */
    static List<Bytes> requestAsGiven(Shape.RecordOf shape, String text) {
        return parse(text, false, converter -> {
            converter.asGiven = true;
            return converter.fields(shape);
        });
    }

    /** The element for a field of a key, as an operator types it: a scalar or a constant without quotes, and anything else as JSON. */
    static Bytes argument(Shape shape, String text) {
        // No other scalar can begin with a quote, so such a one was copied from JSON.
        boolean quoted = text.startsWith("\"") && shape != Scalar.STRING && shape != Scalar.CHAR;
        if (isText(shape) && !quoted) {
            TupleWriter out = new TupleWriter();
            text(out, shape, text);
            return out.toBytes();
        }
        return parse(text, true, converter -> converter.element(shape, FormerValues.NONE));
    }

    /** Whether each value of the shape has a plain text, which can be a name in a JSON object. */
    static boolean isText(Shape shape) {
        return shape instanceof Scalar || shape instanceof Shape.EnumOf;
    }

    static Shape.RecordOf caseOf(Shape.OneOf oneOf, String name) {
        return (Shape.RecordOf)
                oneOf.cases().get(indexOf(oneOf.cases(), name, "record")).shape();
    }

    private static <T> T parse(String text, boolean row, Reading<T> reading) {
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), text)) {
            JsonToTuple converter = new JsonToTuple(json);
            try {
                json.nextToken();
                T result = reading.from(converter);
                if (json.nextToken() != null) {
                    throw new CodecException(
                            "more JSON follows; " + (row ? "put each row on a line of its own" : "send one object"));
                }
                return result;
            } catch (JacksonException e) {
                throw converter.malformed(text, row);
            }
        }
    }

    /** Jackson's own messages name its classes and settings. */
    private CodecException malformed(String text, boolean row) {
        int at =
                (int) Math.min(text.length(), Math.max(0, json.currentLocation().getCharOffset()));
        String near = CodecException.quote(text.substring(Math.max(0, at - 20), Math.min(text.length(), at + 10)));
        return new CodecException(
                at == text.length()
                        ? "the JSON is incomplete or invalid at its end, near " + near
                                + (row ? "; a row must be on one line" : "")
                        : "the JSON is invalid at about " + (row ? "column " : "character ") + at + ", near " + near);
    }

    private List<Bytes> fields(Shape.RecordOf record) {
        return fields(record, FormerValues.NONE);
    }

    private List<Bytes> fields(Shape.RecordOf record, FormerValues former) {
        return completed(record, given(record, former::field), former::field);
    }

    /** Reads an object. The array has null for each field that it leaves out. */
    private Bytes[] given(Shape.RecordOf record, IntFunction<FormerValues> former) {
        expect(JsonToken.START_OBJECT, "an object");
        Bytes[] elements = new Bytes[record.fields().size()];
        boolean[] seen = new boolean[elements.length];
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            int index = indexOf(record.fields(), json.currentName(), "field");
            Field field = record.fields().get(index);
            if (seen[index]) {
                throw new CodecException("it is given twice").in(field.name());
            }
            seen[index] = true;
            if (json.nextToken() == JsonToken.VALUE_NULL && !takesNull(field.shape()) && mayOmit(record, index)) {
                continue;
            }
            try {
                elements[index] = element(field.shape(), former.apply(index));
            } catch (CodecException e) {
                throw e.in(field.name());
            }
        }
        return elements;
    }

    private List<Bytes> completed(Shape.RecordOf record, Bytes[] elements, IntFunction<FormerValues> former) {
        int given = elements.length;
        while (given > 0 && elements[given - 1] == null) {
            given--;
        }
        for (int i = 0; i < elements.length; i++) {
            if (elements[i] == null) {
                elements[i] = omitted(record, i, former.apply(i));
                if (i < given && labels.addedIn(record, i) > 0) {
                    skipped.add(new OmittedFields.Place(i, labels.addedIn(record, i)));
                }
            }
        }
        return List.of(elements).subList(0, asGiven ? given : elements.length);
    }

    /** A row that fitted a command when it was written must fit one again. */
    private List<Bytes> withoutTrailingZeros(Shape.RecordOf record, List<Bytes> elements) {
        int count = elements.size();
        while (!asGiven && count > 1 && isZero(record.fields().get(count - 1).shape(), elements.get(count - 1))) {
            count--;
        }
        return elements.subList(0, count);
    }

    static boolean isZero(Shape shape, Bytes element) {
        // A null has other bytes within a nested tuple.
        return shape instanceof Shape.OptionalOf
                ? element.at(0) == 0
                : shape.zero().isPresent() && element.equals(TupleToJson.zero(shape));
    }

    /** A missing number or string is refused unless it was added, because a zero in its place would go unnoticed. */
    private boolean mayOmit(Shape.RecordOf record, int index) {
        Shape shape = record.fields().get(index).shape();
        return shape.zero().isPresent() && (!(shape instanceof Scalar) || asGiven || labels.addedIn(record, index) > 0);
    }

    /** Go and C# write null for a collection or bytes that were never set. */
    private static boolean takesNull(Shape shape) {
        return shape instanceof Scalar ? shape == Scalar.BYTES : shape.zero().isPresent();
    }

    private Bytes omitted(Shape.RecordOf record, int index, FormerValues former) {
        Field field = record.fields().get(index);
        Optional<Bytes> kept = former.kept();
        if (kept.isPresent()) {
            return kept.get();
        } else if (!mayOmit(record, index)) {
            throw new CodecException("it is missing").in(field.name());
        } else if (former.hasValue(field.shape())) {
            throw new CodecException(
                            "it is missing, and an element of the collection that this one replaces has a value"
                                    + " for it; give the field in each element, even if it is empty")
                    .in(field.name());
        }
        int start = out.length();
        zero(field.shape());
        return out.cut(start);
    }

    private void zero(Shape shape) {
        if (shape instanceof Shape.OptionalOf) {
            out.nil(); // It has other bytes within a nested tuple.
        } else {
            out.raw(TupleToJson.zero(shape));
        }
    }

    private Bytes element(Shape shape, FormerValues former) {
        int start = out.length();
        value(shape, former);
        return out.cut(start);
    }

    private void value(Shape shape, FormerValues former) {
        if (json.hasToken(JsonToken.VALUE_NULL) && takesNull(shape)) {
            zero(shape);
            return;
        }
        switch (shape) {
            case Scalar scalar -> {
                boolean number =
                        json.currentToken() != null && json.currentToken().isNumeric() && NUMBERS.contains(scalar);
                boolean flag =
                        json.currentToken() != null && json.currentToken().isBoolean() && scalar == Scalar.BOOLEAN;
                if (!number && !flag) {
                    expect(JsonToken.VALUE_STRING, ScalarText.expected(scalar));
                }
                text(out, shape, json.getString());
            }
            case Shape.EnumOf names -> {
                expect(JsonToken.VALUE_STRING, "one of " + names.constants());
                text(out, shape, json.getString());
            }
            case Shape.OptionalOf optional -> value(optional.value(), former.present());
            case Shape.ListOf list -> array(list.element(), former.elements());
            case Shape.SetOf set -> array(set.element(), former.elements());
            case Shape.MapOf map -> entries(map, former);
            case Shape.RecordOf record -> {
                out.begin();
                withoutTrailingZeros(record, fields(record, former)).forEach(out::raw);
                out.end();
            }
            case Shape.OneOf oneOf -> oneOf(oneOf, former);
        }
    }

    private static void text(TupleWriter out, Shape shape, String text) {
        if (shape instanceof Shape.EnumOf names && !names.constants().contains(text)) {
            throw new CodecException(
                    "expected one of " + names.constants() + ", but found " + CodecException.quote(text));
        }
        ScalarText.write(out, shape instanceof Scalar scalar ? scalar : Scalar.STRING, text);
    }

    private void array(Shape element, FormerValues former) {
        expect(JsonToken.START_ARRAY, "an array");
        out.begin();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            value(element, former);
        }
        out.end();
    }

    private void entries(Shape.MapOf map, FormerValues former) {
        boolean named = isText(map.key());
        String expected = named ? "an object" : "an array of [key, value] pairs";
        expect(named ? JsonToken.START_OBJECT : JsonToken.START_ARRAY, expected);
        Map<Bytes, Bytes> unseen = former.entries();
        FormerValues ofOtherKeys =
                former.kept().isPresent() ? FormerValues.NONE : former.pairs().field(1);
        boolean empty = true;
        out.begin();
        while (!json.nextToken().isStructEnd()) {
            empty = false;
            int start = out.length();
            if (named) {
                text(out, map.key(), json.currentName());
            } else {
                expect(JsonToken.START_ARRAY, expected);
                json.nextToken();
                value(map.key(), former.pairs().field(0));
            }
            Bytes key = out.cut(start);
            out.raw(key);
            json.nextToken();
            value(
                    map.value(),
                    Optional.ofNullable(unseen.remove(key))
                            .map(FormerValues::of)
                            .orElse(ofOtherKeys));
            if (!named) {
                expectNext(JsonToken.END_ARRAY, expected);
            }
        }
        out.end();
        // An object looks like a change of some entries. An array or an empty object clearly replaces them all.
        if (named && !empty && !unseen.isEmpty()) {
            droppedKey = Optional.of(
                    TupleToJson.exactly(map.key(), unseen.keySet().iterator().next()));
        }
    }

    /** A generated class has a field for each record, and some libraries write the unused ones as null. */
    private void oneOf(Shape.OneOf oneOf, FormerValues former) {
        String expected = "an object with one field, which names the record";
        expect(JsonToken.START_OBJECT, expected);
        boolean found = false;
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = json.currentName();
            Shape.RecordOf record = caseOf(oneOf, name);
            if (json.nextToken() == JsonToken.VALUE_NULL) {
                continue;
            } else if (found) {
                throw new CodecException("expected " + expected + ", but found " + CodecException.quote(name));
            }
            found = true;
            out.begin().string(name);
            withoutTrailingZeros(record, fields(record, former.ofCase(name))).forEach(out::raw);
            out.end();
        }
        if (!found) {
            throw new CodecException("expected " + expected + ", but found none");
        }
    }

    private static int indexOf(List<Field> members, String name, String kind) {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).name().equals(name)) {
                return i;
            }
        }
        throw new CodecException("there is no " + kind + " " + CodecException.quote(name) + ", but only "
                + members.stream().map(Field::name).toList());
    }

    private void expectNext(JsonToken token, String expected) {
        json.nextToken();
        expect(token, expected);
    }

    private void expect(JsonToken token, String expected) {
        if (!json.hasToken(token)) {
            throw new CodecException("expected " + expected + ", but found " + found());
        }
    }

    private String found() {
        if (!json.hasCurrentToken()) {
            return "nothing";
        }
        return switch (json.currentToken()) {
            case START_OBJECT -> "an object";
            case START_ARRAY -> "an array";
            case VALUE_STRING, PROPERTY_NAME -> CodecException.quote(json.getString());
            default -> json.getString();
        };
    }
}
