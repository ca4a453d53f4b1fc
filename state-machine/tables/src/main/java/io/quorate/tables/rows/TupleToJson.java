package io.quorate.tables.rows;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Labels;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.Shape.Scalar;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.io.StringWriter;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;

/** Writes a row, a request, a result or an event as one line of JSON, which {@link JsonToTuple} reads back without loss. */
final class TupleToJson {
    private final JsonGenerator json;
    private final boolean lenient;
    private final Labels labels;
    private final int version;

    private TupleToJson(JsonGenerator json, boolean lenient, Labels labels, int version) {
        this.labels = labels;
        this.version = version;
        this.json = json;
        this.lenient = lenient;
    }

    /** @throws CodecException if the row does not have the shape */
    static String row(Shape.RecordOf shape, Bytes row) {
        return exactly(shape, row);
    }

    /** Writes a value that is a whole tuple, in which a record has no nested one. */
    static String exactly(Shape shape, Bytes tuple) {
        return write(shape, tuple, false, Labels.NONE, 0);
    }

    /** Does the same, but skips unknown trailing fields, and leaves out added fields as {@link CallJson} describes. */
    static String leniently(Shape shape, Bytes tuple, Labels labels, int version) {
        return write(shape, tuple, true, labels, version);
    }

    private static String write(Shape shape, Bytes tuple, boolean lenient, Labels labels, int version) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JsonToTuple.JSON.createGenerator(ObjectWriteContext.empty(), text)) {
            new TupleToJson(json, lenient, labels, version).flat(shape, new TupleReader(tuple));
        }
        return text.toString();
    }

    private void flat(Shape shape, TupleReader in) {
        if (shape instanceof Shape.RecordOf record) {
            fields(record, in);
        } else if (shape instanceof Shape.OneOf oneOf) {
            String name = in.string();
            json.writeStartObject();
            json.writeName(name);
            fields(JsonToTuple.caseOf(oneOf, name), in);
            json.writeEndObject();
        } else {
            value(shape, in);
            in.end();
        }
    }

    /** Reads to the end of the current tuple, and leaves it. */
    private void fields(Shape.RecordOf record, TupleReader in) {
        json.writeStartObject();
        for (int i = 0; i < record.fields().size(); i++) {
            Shape.Field field = record.fields().get(i);
            int added = labels.addedIn(record, i);
            boolean optional = field.shape() instanceof Shape.OptionalOf;
            try {
                if (added > 0 && (in.hasNext() ? optional && in.nil() : optional || added > version)) {
                    continue;
                }
                json.writeName(field.name());
                value(field.shape(), in.hasNext() ? in : new TupleReader(zero(field.shape())));
            } catch (CodecException e) {
                throw e.in(field.name());
            }
        }
        json.writeEndObject();
        while (lenient && in.hasNext()) {
            in.skip();
        }
        in.end();
    }

    /** The element of a trailing field that was left out. */
    static Bytes zero(Shape shape) {
        Object zero = shape.zero().orElseThrow(() -> new CodecException("the value is missing"));
        TupleWriter out = new TupleWriter();
        if (shape instanceof Scalar scalar) {
            ScalarText.write(out, scalar, zero instanceof Bytes ? "" : zero.toString());
            return out.toBytes();
        }
        return (zero instanceof Optional<?> ? out.nil() : out.begin().end()).toBytes();
    }

    private void value(Shape shape, TupleReader in) {
        switch (shape) {
            case Scalar scalar -> scalar(scalar, ScalarText.read(in, scalar));
            case Shape.EnumOf _ -> json.writeString(in.string());
            case Shape.OptionalOf optional -> {
                if (in.nil()) {
                    json.writeNull();
                } else {
                    value(optional.value(), in);
                }
            }
            case Shape.ListOf list -> array(list.element(), in);
            case Shape.SetOf set -> array(set.element(), in);
            case Shape.MapOf map -> entries(map, in);
            case Shape.RecordOf _, Shape.OneOf _ -> {
                in.begin();
                flat(shape, in);
            }
        }
    }

    /** Longs, decimals and big integers are strings, because most readers of JSON would round them. */
    private void scalar(Scalar scalar, String text) {
        boolean literal = switch (scalar) {
            case BOOLEAN, BYTE, SHORT, INT, YEAR, VOID -> true;
            case DOUBLE, FLOAT -> ScalarText.isFinite(text);
            case STRING, LONG, BYTES, UUID, INSTANT, DURATION, DECIMAL, BIG_INTEGER -> false;
            case DATE, TIME, DATE_TIME, OFFSET_DATE_TIME, CHAR, YEAR_MONTH, PERIOD, URI, LOCALE -> false;
        };
        if (literal) {
            json.writeRawValue(text);
        } else {
            json.writeString(text);
        }
    }

    private void array(Shape element, TupleReader in) {
        in.begin();
        json.writeStartArray();
        while (in.hasNext()) {
            value(element, in);
        }
        json.writeEndArray();
        in.end();
    }

    private void entries(Shape.MapOf map, TupleReader in) {
        in.begin();
        if (JsonToTuple.isText(map.key())) {
            json.writeStartObject();
            while (in.hasNext()) {
                json.writeName(map.key() instanceof Scalar scalar ? ScalarText.read(in, scalar) : in.string());
                value(map.value(), in);
            }
            json.writeEndObject();
        } else {
            json.writeStartArray();
            while (in.hasNext()) {
                json.writeStartArray();
                value(map.key(), in);
                value(map.value(), in);
                json.writeEndArray();
            }
            json.writeEndArray();
        }
        in.end();
    }
}
