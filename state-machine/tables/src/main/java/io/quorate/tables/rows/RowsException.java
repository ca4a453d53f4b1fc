package io.quorate.tables.rows;

/** Rows could not be read or imported. The message of a failed import says how far it came. */
public final class RowsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** What the caller can do about it. */
    public enum Reason {
        /** The table does not exist. */
        NOT_FOUND,
        /** A key or a line is wrong, or the application has no tables. */
        BAD_INPUT,
        /** The schema accepts no imports, and nothing changed. */
        REFUSED,
        /** A shard did not do its part. The operation may be repeated. */
        FAILED,
        /** Rows were inserted, but a synchronous standby has not confirmed them. The import may be repeated. */
        UNCONFIRMED
    }

    private final Reason reason;

    RowsException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
