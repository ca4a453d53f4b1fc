package io.quorate.statemachine.cluster.ship;

/** A standby cannot be reached, does not answer, or cannot take what it was sent; says why. It is tried again. */
class StandbyLostException extends RuntimeException {
    private static final long serialVersionUID = 1;

    StandbyLostException(String message) {
        super(message);
    }

    StandbyLostException(String message, Throwable cause) {
        super(message, cause);
    }
}
