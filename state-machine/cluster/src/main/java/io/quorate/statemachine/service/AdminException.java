package io.quorate.statemachine.service;

import io.quorate.topology.api.Stable;
import java.util.Objects;

/** An administrative operation was refused or failed; the error has a name for programs. */
@Stable
public final class AdminException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String error;

    /**
     * @param error name of the error, for example {@code UNKNOWN_OPERATION}
     * @param message what happened and what to do
     */
    public AdminException(String error, String message) {
        super(message);
        this.error = Objects.requireNonNull(error, "error");
    }

    public AdminException(String error, String message, Throwable cause) {
        super(message, cause);
        this.error = Objects.requireNonNull(error, "error");
    }

    public AdminException(AdminError kind, String message) {
        this(kind.name(), message);
    }

    public AdminException(AdminError kind, String message, Throwable cause) {
        this(kind.name(), message, cause);
    }

    public String error() {
        return error;
    }

    /** Returns the kind that {@link #error()} names. */
    public AdminError kind() {
        return AdminError.named(error);
    }
}
