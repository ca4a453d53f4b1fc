package io.quorate.tables.wire;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * An application's query, whose answer also says whether the handler has looked at its caller. If it has not, every caller would have got
 * the same answer from that state. It has the form of a {@link Reserved} request, so a replica of 0.9 rejects it.
 */
public record TracedQuery(ShapedQuery query) {
    private static final Bytes START =
            new TupleWriter().raw(Reserved.MARK).string("TracedQuery").toBytes();

    /**
     * The outcome of one run.
     *
     * @param personal false only if the replica says that this run has not looked at its caller
     * @param answer that of the query alone, which may be a refusal
     */
    public record Answer(boolean personal, Bytes answer) {
        public Bytes encode() {
            return new TupleWriter().bool(personal).raw(answer).toBytes();
        }

        public static Answer decode(Bytes encoded) {
            TupleReader in = new TupleReader(encoded);
            return new Answer(in.bool(), in.rest());
        }
    }

    public Bytes encode() {
        return new TupleWriter().raw(START).raw(query.encode()).toBytes();
    }

    /** Returns empty for any other request. */
    public static Optional<TracedQuery> decode(Bytes request) {
        if (!request.startsWith(START)) {
            return Optional.empty();
        }
        ShapedQuery query = ShapedQuery.decode(request.slice(START.length(), request.length() - START.length()))
                .orElseThrow(() -> new CodecException("only a query of the application can be traced"));
        return Optional.of(new TracedQuery(query));
    }
}
