package io.quorate.tables.calls;

import io.quorate.tables.wire.RefusalText;
import java.util.Optional;

/** A call has no result. It has changed nothing, unless the reason is {@link Reason#UNREADABLE_RESULT}. */
public final class CallException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Why. */
    public enum Reason {
        /** There is no such request, or no client may send it. */
        UNKNOWN_REQUEST,
        /** The JSON does not fit the request, or a constructor has rejected it. */
        BAD_REQUEST,
        /** The handler has refused it. */
        REFUSED,
        /** A replica does not know the query, or its handler has thrown. */
        QUERY_FAILED,
        /** The application is no table application. */
        NO_TABLES,
        /** The request has succeeded, but on a build whose result the preparing one cannot describe. */
        UNREADABLE_RESULT
    }

    private final Reason reason;

    /** Null if there is none, because an {@code Optional} is not serializable. */
    private final String code;

    CallException(Reason reason, String message) {
        this(reason, new RefusalText(message, Optional.empty()));
    }

    CallException(Reason reason, RefusalText text) {
        super(text.message());
        this.reason = reason;
        this.code = text.code().orElse(null);
    }

    public Reason reason() {
        return reason;
    }

    /** Returns the code of the application's or the library's refusal. */
    public Optional<String> code() {
        return Optional.ofNullable(code);
    }
}
