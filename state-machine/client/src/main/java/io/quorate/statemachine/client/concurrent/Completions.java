package io.quorate.statemachine.client.concurrent;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Reads the failures of futures. */
public final class Completions {
    private Completions() {}

    /** Returns the failure that a future wrapped, or the argument if it is not such a wrapper. The argument may be null. */
    public static Throwable cause(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}
