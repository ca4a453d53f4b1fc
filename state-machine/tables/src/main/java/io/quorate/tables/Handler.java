package io.quorate.tables;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.ShapedQuery;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;

/**
 * One kind of request, with the codecs of one version. A request is a tuple of its record's first simple name and its fields.
 *
 * @param <Q> the request
 * @param <R> its result
 */
final class Handler<Q, R> {
    /** Who sends a request, and to which shards. */
    enum Kind {
        COMMAND,
        TIMER,
        MESSAGE,
        QUERY,
        QUERY_ALL;

        boolean isQuery() {
            return this == QUERY || this == QUERY_ALL;
        }
    }

    /**
     * What a schema says about a request.
     *
     * @param body gets {@link Writes} unless the request is a query
     * @param merge joins the answers of two shards
     */
    record Declaration<Q, R>(
            Class<Q> type, Kind kind, int since, BiFunction<Q, Reads, R> body, Optional<BinaryOperator<R>> merge) {}

    private final Declaration<Q, R> declaration;
    private final String name;
    private final String shownName;
    private final Codecs codecs;
    private final TupleCodec<Q> requests;
    private final TupleCodec<R> results;
    private final Shape shapes;
    private final Bytes encodedShapes;
    private final boolean namesRows;

    @SuppressWarnings("unchecked") // The builder's signatures make R the type argument of Request.
    Handler(Declaration<Q, R> declaration, Declarations declared, int version) {
        // A query may come before its version, and needs that version's codecs.
        this.codecs = declared.codecs().at(Math.max(declaration.since(), version));
        Class<Q> type = declaration.type();
        this.declaration = declaration;
        this.name = declared.changes().nameAt(type, PartChanges.FIRST_NAMES);
        this.shownName = declared.changes().nameAt(type, version);
        this.requests = codecs.of(type);
        this.results = (TupleCodec<R>) codecs.of(Codecs.typeArgument(type, Request.class));
        Codecs first = codecs.namedAt(PartChanges.FIRST_NAMES);
        this.shapes = declared.codecs().hasRenamesUpTo(Integer.MAX_VALUE)
                ? ShapedQuery.shapesOf(first.of(type).shape(), resultShape(first))
                : ShapedQuery.shapesOf(requests.shape(), results.shape());
        this.encodedShapes = shapes.encode();
        if (kind() != Kind.QUERY_ALL) {
            KeyFields.checkRoutingField(type, requests.shape());
        }
        try {
            this.namesRows = type.getMethod("rowKeys").getDeclaringClass() != Request.class;
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(name + " is not a request", e);
        }
    }

    /** Returns the first name, which the log and the wire have in every version. */
    String name() {
        return name;
    }

    /** Returns the name in this version. */
    String shownName() {
        return shownName;
    }

    /** Returns the shapes that clients and shards compare. Their fields have the first names. */
    Shape shapes() {
        return shapes;
    }

    Codecs codecs() {
        return codecs;
    }

    Shape resultShape(Codecs named) {
        return named.of(Codecs.typeArgument(type(), Request.class)).shape();
    }

    Class<Q> type() {
        return declaration.type();
    }

    Kind kind() {
        return declaration.kind();
    }

    int since() {
        return declaration.since();
    }

    /** Whether it overrides {@link Request#rowKeys}. If not, nothing but {@code apply} needs more than its first field. */
    boolean namesRows() {
        return namesRows;
    }

    TupleCodec<Q> requests() {
        return requests;
    }

    TupleCodec<R> results() {
        return results;
    }

    R merge(R first, R second) {
        return declaration.merge().orElseThrow().apply(first, second);
    }

    /** Returns true if the request and its result have the same fields in another version's handler. */
    boolean hasShapesOf(Handler<?, ?> other) {
        return encodedShapes.equals(other.encodedShapes);
    }

    Bytes encode(Request<?> request) {
        return encode(request, new TupleWriter());
    }

    Bytes encode(Request<?> request, TupleWriter out) {
        requests.write(out.string(name), type().cast(request));
        return out.toBytes();
    }

    /** Adds this client's shapes to an encoded query. */
    Bytes withShapes(Bytes query) {
        return new ShapedQuery(encodedShapes, query).encode();
    }

    /** Returns a refusal if this build and one with the other shapes would read one field as another. */
    Optional<Refusal> mismatch(Bytes otherShapes) {
        return otherShapes.equals(encodedShapes) ? Optional.empty() : mismatch(name, Shape.decode(otherShapes), shapes);
    }

    /** Returns a refusal if this client and the shard's command would read one field as another. */
    Optional<Refusal> mismatch(Catalog.CommandInfo ofShard) {
        return mismatch(name, shapes, ShapedQuery.shapesOf(ofShard.request(), ofShard.result()));
    }

    static Optional<Refusal> mismatch(Object part, Shape ofClient, Shape ofShard) {
        return ofClient.mismatchWith(ofShard)
                .map(difference -> Refusal.of(
                        Refusal.SCHEMA_MISMATCH,
                        "the client and the shard declare " + part + " differently: " + difference
                                + "; use a client with the shard's schema, and add fields only at the end"));
    }

    /** Reads the name with which a request begins. */
    static String nameIn(TupleReader in) {
        try {
            return in.string();
        } catch (CodecException e) {
            throw new CodecException(
                    "the request is not a tuple that begins with its name; send it with a TableClient");
        }
    }

    /** @param in has passed the name */
    Request<?> decode(TupleReader in) {
        try {
            Q request = requests.read(in);
            in.end();
            return (Request<?>) request;
        } catch (CodecException e) {
            throw new CodecException("bad request " + shownName + ": " + Refusal.reasonOf(e));
        }
    }

    /** Runs the application's code, and encodes its result. */
    Bytes run(Request<?> request, Reads state) {
        R result = declaration.body().apply(type().cast(request), state);
        try {
            return results.encode(result);
        } catch (CodecException e) {
            throw Refusal.of(Refusal.BAD_VALUE, "bad value for the result of " + shownName + ": " + e.getMessage());
        }
    }

    Catalog.CommandInfo info() {
        return new Catalog.CommandInfo(
                shownName,
                requests.shape(),
                results.shape(),
                kind() == Kind.TIMER,
                kind() == Kind.MESSAGE,
                Optional.of(name).filter(first -> !first.equals(shownName)));
    }
}
