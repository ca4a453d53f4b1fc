package io.quorate.tables.wire;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleReader;
import io.quorate.wal.log.Bytes;
import java.util.HexFormat;
import java.util.Set;

/**
 * Derives the key by which a route places a row, a request or an event. It is the first field as plain text, because {@code shards split
 * --at} compares plain bytes: a string as it is, a number in decimal, a UUID in its usual form, an enum by name, and bytes in hexadecimal.
 */
public final class RoutingKeys {
    private static final Set<Shape> SCALARS = Set.of(
            Shape.Scalar.STRING,
            Shape.Scalar.BYTE,
            Shape.Scalar.SHORT,
            Shape.Scalar.INT,
            Shape.Scalar.LONG,
            Shape.Scalar.UUID,
            Shape.Scalar.BYTES);

    // The type codes of the tuple format.
    private static final int BYTES = 0x01;
    private static final int STRING = 0x02;
    private static final int UUID = 0x30;

    private RoutingKeys() {}

    /** Returns the routing key of an encoded request. */
    public static Bytes ofRequest(Bytes request) {
        TupleReader in = new TupleReader(request);
        in.skip();
        return of(request, in.position());
    }

    /** Whether a field of this shape can be a routing key. */
    public static boolean fits(Shape field) {
        return SCALARS.contains(field) || field instanceof Shape.EnumOf;
    }

    /** Returns true if a tuple begins with a number, whose order is not that of its routing key. */
    public static boolean isNumber(Bytes tuple) {
        int type = tuple.at(0);
        return type != STRING && type != BYTES && type != UUID;
    }

    /**
     * Returns the routing key of the tuple whose first element begins at an offset.
     *
     * @throws CodecException if that element cannot be one
     */
    public static Bytes of(Bytes tuple, int offset) {
        TupleReader in = new TupleReader(tuple.slice(offset, tuple.length() - offset));
        return switch (in.hasNext() ? tuple.at(offset) : STRING) {
            case STRING -> in.utf8().compact();
            case BYTES -> Bytes.utf8(HexFormat.of().formatHex(in.bytes().toArray()));
            case UUID -> Bytes.utf8(in.uuid().toString());
            default -> Bytes.utf8(Long.toString(in.integer()));
        };
    }
}
