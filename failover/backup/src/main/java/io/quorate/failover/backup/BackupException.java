package io.quorate.failover.backup;

/** A backup or its place cannot be used as requested. The message names the cause and the next step. */
public final class BackupException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** What the caller may conclude. */
    public enum Reason {
        /** The backup, or a shard in it, does not exist. */
        NOT_FOUND,
        /** Nothing was changed. */
        REFUSED,
        /** Reading or writing failed, possibly after changes. */
        FAILED
    }

    private final Reason reason;

    BackupException(Reason reason, String message) {
        this(reason, message, null);
    }

    BackupException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
