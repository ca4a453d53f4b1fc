package io.quorate.tables.calls;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Labels;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.rows.CallJson;
import io.quorate.tables.wire.CallQuery;
import io.quorate.tables.wire.EncodedCall;
import io.quorate.tables.wire.OmittedFields;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * Encodes the calls of one request without asking a replica, by the shapes that an earlier call has brought. The replica that gets such a
 * call checks it, and {@linkplain Declined declines} it unless {@link TableService#prepare} would have had the same effect. Immutable.
 */
public final class CallForm {
    /** A call had no effect, and must be sent again after {@link TableService#prepare}. */
    public static final class Declined extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public Declined() {
            super("the request must be prepared by a replica", null, false, false);
        }
    }

    private final JsonCall.Source source;
    private final CallQuery.Prepared shared;
    private final CallQuery.Form form;
    private final Labels labels;
    private final JsonCall.ResultShape results;
    private final boolean routed;

    CallForm(JsonCall.Source source, CallQuery.Prepared prepared, boolean routed) {
        this.source = source;
        this.shared = prepared.with(Bytes.EMPTY, List.of(), OmittedFields.NONE);
        this.form = prepared.form().orElseThrow();
        this.labels = Labels.of(form.request(), form.labels());
        this.results = JsonCall.ResultShape.of(prepared);
        this.routed = routed;
    }

    public CallQuery.Kind kind() {
        return shared.kind();
    }

    /** Returns true if a replica that takes the calls of one form also takes those of the other. */
    public boolean matches(CallForm other) {
        return form.fingerprint() == other.form.fingerprint() && routed == other.routed;
    }

    /** Returns empty if the JSON does not fit. It may still be that of an earlier version, and only a replica can tell. */
    public Optional<JsonCall> encode(Bytes json) {
        try {
            CallJson.Fields fields = CallJson.request(form.request(), labels, json);
            Bytes request =
                    new TupleWriter().string(form.name()).raw(fields.tuple()).toBytes();
            Bytes sent = kind() == CallQuery.Kind.COMMAND ? fields.omitted().appendTo(request) : request;
            Bytes call = new EncodedCall(form.fingerprint(), routed, sent).encode();
            CallQuery.Prepared encoded = shared.with(call, List.of(RoutingKeys.ofRequest(request)), OmittedFields.NONE);
            return Optional.of(new JsonCall(source, json, encoded, Optional.of(results), System.nanoTime()));
        } catch (CodecException doesNotFit) {
            return Optional.empty();
        }
    }
}
