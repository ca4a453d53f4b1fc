package io.quorate.tables.keys;

/** A failure that never becomes a refusal, because the data is broken, or a replica with another build may apply the command. */
public final class MustHaltException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    public MustHaltException(String message) {
        super(message);
    }

    public MustHaltException(String message, Throwable cause) {
        super(message, cause);
    }
}
