package io.quorate.tables;

/** A failure that never becomes a refusal, because the data is broken, or a replica with another build may apply the command. */
final class MustHaltException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    MustHaltException(String message) {
        super(message);
    }

    MustHaltException(String message, Throwable cause) {
        super(message, cause);
    }
}
