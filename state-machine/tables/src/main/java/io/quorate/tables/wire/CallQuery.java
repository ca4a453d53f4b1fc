package io.quorate.tables.wire;

import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.Labels.Label;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A query that has a replica run the application's code for a caller that lacks it. The answers come from the replica's build, and nothing of
 * them is stored. It has the form of a {@link Reserved} request.
 */
public record CallQuery(Question question) {
    /** The first bytes of each. */
    public static final Bytes START =
            new TupleWriter().raw(Reserved.MARK).string("CallQuery").toBytes();

    private static final TupleCodec<Question> CODEC = Codecs.NEWEST.of(Question.class);

    /** What is asked. */
    public sealed interface Question {}

    /** Asks for a request as a Java client would send it, and is answered with a {@link Preparation}. */
    public record Prepare(String name, Bytes json) implements Question {}

    /**
     * Asks to join the results of a query on all shards, and is answered as that query is.
     *
     * @param shapes those of {@link Prepared}
     */
    public record Merge(String name, Bytes shapes, List<Bytes> results) implements Question {}

    /** Is answered with a {@link Service}. */
    public record Describe() implements Question {}

    /** Where a request goes. */
    public enum Kind {
        COMMAND,
        QUERY,
        QUERY_ALL
    }

    /** The answer to {@link Prepare}. */
    public sealed interface Preparation {}

    /**
     * A request that has passed its constructors.
     *
     * @param shapes the encoded {@link ShapedQuery#shapesOf}
     * @param routingKeys none for a query on all shards
     * @param version the newest that the build knows
     * @param shardVersion the one at which the replica describes the request
     * @param renamedResult the result's shape with the names of the shard's version, if {@code shapes} may have other ones
     * @param form none for a query on all shards
     * @param omitted what the caller appends to a command. A replica of 0.9 names no field
     * @param traces whether the replica answers a {@link TracedQuery}, which one of 0.9 does not
     */
    public record Prepared(
            Kind kind,
            Bytes request,
            Bytes shapes,
            List<Bytes> routingKeys,
            int version,
            int shardVersion,
            List<Label> resultLabels,
            Optional<Shape> renamedResult,
            Optional<Form> form,
            List<OmittedFields.Place> omitted,
            boolean traces)
            implements Preparation {
        /** Returns the same for another request of this name. */
        public Prepared with(Bytes other, List<Bytes> keys, OmittedFields left) {
            return new Prepared(
                    kind,
                    other,
                    shapes,
                    keys,
                    version,
                    shardVersion,
                    resultLabels,
                    renamedResult,
                    form,
                    left.places(),
                    traces);
        }
    }

    /**
     * What a caller needs to encode further requests of one name as an {@link EncodedCall}.
     *
     * @param fingerprint covers this and all else in {@link Prepared} that those requests share
     * @param name the request's first name
     */
    public record Form(long fingerprint, String name, Shape request, List<Label> labels) {}

    /** The build has no such request, or no client may send it. */
    public record Unknown(String reason) implements Preparation {}

    /** @param code that of a constructor's refusal */
    public record Invalid(String reason, Optional<String> code) implements Preparation {}

    /**
     * The requests that clients may send at the shard's version, by name.
     *
     * @param captures the outboxes that get the changes of a table
     */
    public record Service(
            String name,
            int version,
            List<Operation> operations,
            List<Catalog.TableInfo> tables,
            List<Catalog.OutboxInfo> outboxes,
            Map<String, List<Label>> eventLabels,
            List<String> captures) {}

    /** One request. */
    public record Operation(
            String name, Kind kind, Shape request, Shape result, List<Label> requestLabels, List<Label> resultLabels) {}

    /** The codecs of the answers. They skip the fields of later releases. */
    public static final class Answers {
        public static final TupleCodec<Preparation> PREPARATION =
                Codecs.NEWEST.lenient().of(Preparation.class);
        public static final TupleCodec<Service> SERVICE =
                Codecs.NEWEST.lenient().of(Service.class);

        private Answers() {}
    }

    public Bytes encode() {
        TupleWriter out = new TupleWriter().raw(START);
        CODEC.write(out, question);
        return out.toBytes();
    }

    /** @throws IllegalArgumentException if the bytes after {@link #START} are malformed */
    public static CallQuery decode(Bytes query) {
        return new CallQuery(CODEC.decode(query.slice(START.length(), query.length() - START.length())));
    }
}
