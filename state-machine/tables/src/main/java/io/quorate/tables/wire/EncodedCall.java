package io.quorate.tables.wire;

import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * A request that a node has encoded from JSON by a {@link CallQuery.Form} that it has kept. No constructor has seen it yet. The replica
 * turns it into the request that {@link CallQuery.Prepare} would have returned, or rejects it, so it is never applied in this form. It has the
 * form of a {@link Reserved} request.
 *
 * @param fingerprint that of the form
 * @param oneKey true if a route has chosen the shard by the first field, so that the request may name no other routing key
 * @param request its first name and its fields
 */
public record EncodedCall(long fingerprint, boolean oneKey, Bytes request) {
    private static final Bytes START =
            new TupleWriter().raw(Reserved.MARK).string("EncodedCall").toBytes();

    public Bytes encode() {
        return new TupleWriter()
                .raw(START)
                .integer(fingerprint)
                .bool(oneKey)
                .raw(request)
                .toBytes();
    }

    /** Returns empty for any other request. */
    public static Optional<EncodedCall> decode(Bytes call) {
        if (!call.startsWith(START)) {
            return Optional.empty();
        }
        TupleReader in = new TupleReader(call.slice(START.length(), call.length() - START.length()));
        return Optional.of(new EncodedCall(in.integer(), in.bool(), in.rest()));
    }

    /** Returns the request inside a query of this form, a {@link ShapedQuery} or a {@link TracedQuery}, and any other query as it is. */
    public static Bytes requestIn(Bytes query) {
        return ShapedQuery.decode(query)
                .or(() -> TracedQuery.decode(query).map(TracedQuery::query))
                .map(ShapedQuery::query)
                .or(() -> decode(query).map(EncodedCall::request))
                .orElse(query);
    }
}
