package io.quorate.tables.rows;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.Shape.Scalar;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Writes an encoded row as one line of JSON, which {@link JsonToTuple} reads back without loss. */
final class TupleToJson {
    private static final JsonFactory JSON = new JsonFactory();

    private final JsonGenerator json;

    private TupleToJson(JsonGenerator json) {
        this.json = json;
    }

    /** @throws CodecException if the row does not have the shape */
    static String row(Shape.RecordOf shape, Bytes row) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            new TupleToJson(json).fields(shape, new TupleReader(row));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    /** Reads to the end of the current tuple, and leaves it. */
    private void fields(Shape.RecordOf record, TupleReader in) throws IOException {
        json.writeStartObject();
        for (Shape.Field field : record.fields()) {
            json.writeFieldName(field.name());
            try {
                value(field.shape(), in.hasNext() ? in : new TupleReader(zero(field.shape())));
            } catch (CodecException e) {
                throw e.in(field.name());
            }
        }
        json.writeEndObject();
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

    private void value(Shape shape, TupleReader in) throws IOException {
        if (shape instanceof Scalar scalar) {
            scalar(scalar, ScalarText.read(in, scalar));
        } else if (shape instanceof Shape.EnumOf) {
            json.writeString(in.string());
        } else if (shape instanceof Shape.OptionalOf optional) {
            if (in.nil()) {
                json.writeNull();
            } else {
                value(optional.value(), in);
            }
        } else if (shape instanceof Shape.ListOf list) {
            array(list.element(), in);
        } else if (shape instanceof Shape.SetOf set) {
            array(set.element(), in);
        } else if (shape instanceof Shape.MapOf map) {
            entries(map, in);
        } else if (shape instanceof Shape.RecordOf record) {
            in.begin();
            fields(record, in);
        } else if (shape instanceof Shape.OneOf oneOf) {
            in.begin();
            String name = in.string();
            json.writeStartObject();
            json.writeFieldName(name);
            fields(JsonToTuple.caseOf(oneOf, name), in);
            json.writeEndObject();
        } else {
            throw new AssertionError("unhandled: " + shape);
        }
    }

    /** Decimals and big integers are strings, because most readers of JSON would round them. */
    private void scalar(Scalar scalar, String text) throws IOException {
        boolean literal =
                switch (scalar) {
                    case BOOLEAN, BYTE, SHORT, INT, LONG, YEAR, VOID -> true;
                    case DOUBLE, FLOAT -> ScalarText.isFinite(text);
                    case STRING, BYTES, UUID, INSTANT, DURATION, DECIMAL, BIG_INTEGER -> false;
                    case DATE, TIME, DATE_TIME, OFFSET_DATE_TIME, CHAR, YEAR_MONTH, PERIOD, URI, LOCALE -> false;
                };
        if (literal) {
            json.writeRawValue(text);
        } else {
            json.writeString(text);
        }
    }

    private void array(Shape element, TupleReader in) throws IOException {
        in.begin();
        json.writeStartArray();
        while (in.hasNext()) {
            value(element, in);
        }
        json.writeEndArray();
        in.end();
    }

    private void entries(Shape.MapOf map, TupleReader in) throws IOException {
        in.begin();
        if (JsonToTuple.isText(map.key())) {
            json.writeStartObject();
            while (in.hasNext()) {
                json.writeFieldName(map.key() instanceof Scalar scalar ? ScalarText.read(in, scalar) : in.string());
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
