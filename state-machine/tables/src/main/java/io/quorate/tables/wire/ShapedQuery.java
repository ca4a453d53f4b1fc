package io.quorate.tables.wire;

import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * An application's query, with the shapes in which its client writes it and will read its result. A query can change with any build, so no
 * catalog holds those, and the replica that answers compares them with its own. It has the form of a {@link Reserved} request.
 *
 * @param shapes the encoded {@link #shapesOf}
 */
public record ShapedQuery(Bytes shapes, Bytes query) {
    private static final Bytes START =
            new TupleWriter().raw(Reserved.MARK).string("ShapedQuery").toBytes();

    /** Returns the shapes of a request and of its result as one. */
    public static Shape shapesOf(Shape request, Shape result) {
        return new Shape.RecordOf(List.of(new Shape.Field("request", request), new Shape.Field("result", result)));
    }

    /** Returns the result's part of {@link #shapesOf}. */
    public static Shape resultIn(Shape shapes) {
        return ((Shape.RecordOf) shapes).fields().get(1).shape();
    }

    public Bytes encode() {
        return new TupleWriter().raw(START).bytes(shapes).raw(query).toBytes();
    }

    /** Returns empty for any other request. */
    public static Optional<ShapedQuery> decode(Bytes request) {
        if (!request.startsWith(START)) {
            return Optional.empty();
        }
        TupleReader in = new TupleReader(request.slice(START.length(), request.length() - START.length()));
        return Optional.of(new ShapedQuery(in.bytes(), in.rest()));
    }
}
