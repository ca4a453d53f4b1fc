package io.quorate.failover.operations.rejoin;

import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;

/** A rejoin that has ended before it removed the shard, which is therefore unchanged. */
public final class RejoinException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Why it has ended. */
    public enum Reason {
        /** The shard needs no rejoin, or would lose something by it. */
        REFUSED,
        /** The shard's log cannot be read now. */
        UNAVAILABLE,
        /** The file exists with other content. */
        FILE_EXISTS,
        NOT_SAVED
    }

    private final Reason reason;

    RejoinException(Reason reason, String message) {
        this(reason, message, null);
    }

    RejoinException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    /** Returns it as the library and HTTP report it. */
    public AdminException asAdminException() {
        AdminError error = switch (reason) {
            case REFUSED, FILE_EXISTS -> AdminError.REFUSED;
            case UNAVAILABLE -> AdminError.BEHIND;
            case NOT_SAVED -> AdminError.FAILED;
        };
        return new AdminException(error, getMessage(), this);
    }

    public Reason reason() {
        return reason;
    }
}
