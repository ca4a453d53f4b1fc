package io.quorate.statemachine.store.own;

import io.quorate.statemachine.store.StateStoreException;

/** A save is intact, but this build of the application cannot open it. Another build may, so this is no reason for a repair. */
public final class UnreadableSaveException extends Exception {
    private static final long serialVersionUID = 1;

    /** It has no cause, so that nothing in the application's exception is taken for damage. */
    UnreadableSaveException(String message) {
        super(message);
    }

    /** Returns whether a store failed to open for this reason. */
    public static boolean isCauseOf(Throwable failure) {
        return failure instanceof StateStoreException && failure.getCause() instanceof UnreadableSaveException;
    }
}
