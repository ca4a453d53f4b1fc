package io.quorate.gossip.conflict;

/** A replica refused a command before logging it. Nothing changed. */
public final class WriteRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Reason reason;

    /** Why a command was refused. */
    public enum Reason {
        /** The bytes are not a command. */
        MALFORMED,
        /** The key holds another type. */
        WRONG_TYPE,
        /** The key would have more values than the shard allows. */
        TOO_MANY_SIBLINGS,
        /** The key would be too large, or its counter would overflow. */
        TOO_LARGE,
        /** The replica has not applied all writes of the command's context. */
        BEHIND,
        /** The replica's clock is beyond the drift bound. */
        CLOCK_DRIFT;

        /** Returns whether another replica, or this one later, may accept the same command. */
        public boolean isRetryable() {
            return this == BEHIND || this == CLOCK_DRIFT;
        }
    }

    WriteRefusedException(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    /** Returns the kind of refusal. */
    public Reason reason() {
        return reason;
    }
}
