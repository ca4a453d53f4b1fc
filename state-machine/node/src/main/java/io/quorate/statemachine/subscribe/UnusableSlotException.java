package io.quorate.statemachine.subscribe;

/** The slot through which a reader wants to begin does not exist, or is not active. */
public final class UnusableSlotException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean exists;

    UnusableSlotException(String message, boolean exists) {
        super(message);
        this.exists = exists;
    }

    public boolean exists() {
        return exists;
    }
}
