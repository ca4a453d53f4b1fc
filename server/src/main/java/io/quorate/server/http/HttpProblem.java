package io.quorate.server.http;

import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.access.Disclosure;
import io.quorate.statemachine.access.StoredText;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpStatus;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** An error that is answered as {@code application/problem+json} (RFC 9457). */
public final class HttpProblem extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;
    private final String code;
    private final boolean indeterminate;
    private final ObjectNode extensions = JsonNodeFactory.instance.objectNode();

    /** The detail for a caller that may not read the shard, with its {@link StoredText} marked. */
    private String markedDetail;

    /** Creates the error of a request that had no effect. */
    public HttpProblem(int status, String code, String detail) {
        this(status, code, detail, false);
    }

    private HttpProblem(int status, String code, String detail, boolean indeterminate) {
        super(detail, null, false, false);
        this.status = status;
        this.code = code;
        this.indeterminate = indeterminate;
        this.markedDetail = String.valueOf(detail);
    }

    /** Returns the error of a request that may have had an effect, or may still have one. */
    public static HttpProblem indeterminate(int status, String code, String detail) {
        return new HttpProblem(status, code, detail, true);
    }

    public static HttpProblem invalid(String detail) {
        return new HttpProblem(400, "INVALID", detail);
    }

    /** Runs a conversion of the caller's input, and turns its {@link IllegalArgumentException} into status 400. */
    public static <T> T validated(Supplier<T> conversion) {
        try {
            return conversion.get();
        } catch (IllegalArgumentException e) {
            throw invalid(e.getMessage());
        }
    }

    /** Adds a field for programs. Call it before the problem is thrown. */
    public HttpProblem with(String field, String value) {
        extensions.put(field, value);
        return this;
    }

    /** As {@link #with(String, String)}. */
    public HttpProblem with(String field, int value) {
        extensions.put(field, value);
        return this;
    }

    /** Sets the detail that a caller with permissions in place of a role gets, before {@link Disclosure} replaces its marked parts. */
    public HttpProblem forLimitedCallers(String marked) {
        markedDetail = marked;
        return this;
    }

    HttpProblem shownTo(Caller caller, Disclosure disclosure) {
        String detail = caller.isLimited() ? markedDetail : String.valueOf(getMessage());
        HttpProblem shown = new HttpProblem(status, code, disclosure.shownTo(caller, detail), indeterminate);
        shown.extensions.setAll(extensions);
        return shown;
    }

    public int status() {
        return status;
    }

    public String code() {
        return code;
    }

    /** Returns whether the request may have had an effect. */
    public boolean isIndeterminate() {
        return indeterminate;
    }

    /** @param change whether the request asked for a change, and so has an outcome */
    HttpReply reply(boolean change, Optional<String> callId) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("title", HttpStatus.getMessage(status))
                .put("status", status)
                .put("code", code)
                .put("detail", getMessage());
        json.setAll(extensions);
        if (change) {
            json.put("outcome", indeterminate ? "indeterminate" : "rejected");
        }
        callId.ifPresent(id -> json.put("callId", id));
        HttpReply reply = HttpReply.of(status, "application/problem+json", Bytes.utf8(json + "\n"));
        return switch (status) {
            case 401 -> reply.with("WWW-Authenticate", "Bearer realm=\"quorate\"");
            case 429, 503 -> reply.with("Retry-After", "1");
            default -> reply;
        };
    }
}
