package io.quorate.tables.rows;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Converts requests and results. Their JSON is that of rows, except that a {@code long} is written as a string, which JavaScript cannot round.
 * Each method throws {@link CodecException} if its input does not have the shape.
 */
public final class CallJson {
    private static final char BYTE_ORDER_MARK = 0xfeff;
    private static final String NOT_TEXT = "the JSON is neither UTF-8, nor UTF-16 with a byte order mark";

    private CallJson() {}

    /** Returns the tuple of a request's fields. The JSON may have several lines, and no text stands for an empty object. */
    public static Bytes request(Shape shape, Bytes json) {
        TupleWriter out = new TupleWriter();
        JsonToTuple.request((Shape.RecordOf) shape, text(json)).forEach(out::raw);
        return out.toBytes();
    }

    /**
     * Returns a command with each field that its JSON gives, even if that is empty or zero.
     *
     * @param command as a replica has encoded it. Its name and routing key are kept, because a constructor may have changed that key
     */
    public static Bytes fullForm(Shape shape, Bytes json, Bytes command) {
        TupleReader in = new TupleReader(command);
        in.skip();
        in.skip();
        TupleWriter out = new TupleWriter().raw(command.slice(0, in.position()));
        JsonToTuple.requestAsGiven((Shape.RecordOf) shape, text(json)).stream()
                .skip(1)
                .forEach(out::raw);
        return out.toBytes();
    }

    /** Writes a value that is a whole tuple. */
    public static String exactly(Shape shape, Bytes tuple) {
        return TupleToJson.whole(shape, tuple, TupleToJson.Form.CALL);
    }

    /** Does the same, and skips the fields that a newer build has appended to its records. */
    public static String value(Shape shape, Bytes tuple) {
        return TupleToJson.whole(shape, tuple, TupleToJson.Form.LENIENT_CALL);
    }

    private static String text(Bytes json) {
        int mark = json.length() < 2 ? 0 : (json.at(0) & 0xff) << 8 | json.at(1) & 0xff;
        Charset charset = mark == 0xfeff || mark == 0xfffe ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        String text;
        try {
            text = charset.newDecoder().decode(ByteBuffer.wrap(json.toArray())).toString();
        } catch (CharacterCodingException e) {
            throw new CodecException(NOT_TEXT);
        }
        if (text.indexOf(0) >= 0) {
            throw new CodecException(NOT_TEXT);
        }
        text = text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text;
        return text.isBlank() ? "{}" : text;
    }
}
