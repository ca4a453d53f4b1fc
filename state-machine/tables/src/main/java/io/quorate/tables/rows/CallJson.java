package io.quorate.tables.rows;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Labels;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.OmittedFields;
import io.quorate.wal.io.TextInput;
import io.quorate.wal.log.Bytes;
import java.io.IOException;

/**
 * Converts requests and results. Their JSON is that of rows.
 * Each method throws {@link CodecException} if its input does not have the shape.
 */
public final class CallJson {
    private CallJson() {}

    /** The tuple of a request's fields, and those of them that only stand in for a field that was left out. */
    public record Fields(Bytes tuple, OmittedFields omitted) {}

    /** Encodes a request's fields. The JSON may have several lines, and no text stands for an empty object. */
    public static Fields request(Shape shape, Labels labels, Bytes json) {
        return JsonToTuple.request((Shape.RecordOf) shape, labels, text(json));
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
        return TupleToJson.exactly(shape, tuple);
    }

    /** Does the same, and skips the fields that a newer build has appended to its records. */
    public static String value(Shape shape, Bytes tuple) {
        return TupleToJson.leniently(shape, tuple, Labels.NONE, 0);
    }

    /**
     * Does the same as a shard of one version describes the value. It leaves out the fields of later versions, unless they have a value because
     * another shard is ahead. It also leaves out an added field that is an empty optional: a generated client keeps the fields that it does not
     * know, and cannot send a null among them back.
     */
    public static String value(Shape shape, Labels labels, int version, Bytes tuple) {
        return TupleToJson.leniently(shape, tuple, labels, version);
    }

    private static String text(Bytes json) {
        try {
            String text = TextInput.decode(json.toArray());
            return text.isBlank() ? "{}" : text;
        } catch (IOException e) {
            throw new CodecException("the JSON's " + e.getMessage());
        }
    }
}
