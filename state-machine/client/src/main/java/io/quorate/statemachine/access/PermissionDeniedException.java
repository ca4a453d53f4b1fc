package io.quorate.statemachine.access;

/** A caller lacks the role that an action needs. The message names both. Repeating the request does not help. */
public final class PermissionDeniedException extends RuntimeException {
    /** The name of this error in the answers to admin operations. */
    public static final String ERROR = "PERMISSION_DENIED";

    private static final long serialVersionUID = 1;

    public PermissionDeniedException(String message) {
        super(message);
    }
}
