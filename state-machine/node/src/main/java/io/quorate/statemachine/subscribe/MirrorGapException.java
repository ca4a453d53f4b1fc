package io.quorate.statemachine.subscribe;

/** A mirror's target lacks changes that it can no longer get, or has some that its source has lost. */
final class MirrorGapException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    MirrorGapException(String message) {
        super(message);
    }
}
