package io.quorate.failover.rejoin;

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

    public Reason reason() {
        return reason;
    }
}
