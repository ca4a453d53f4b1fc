package io.quorate.cli.dev;

import java.io.IOException;

/** A build is incomplete, cannot be loaded, or does not fit the stored data. The message tells its developer why. */
public final class UnusableBuildException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean mayBeUnfinished;

    UnusableBuildException(String reason) {
        this(reason, false);
    }

    private UnusableBuildException(String reason, boolean mayBeUnfinished) {
        super(reason);
        this.mayBeUnfinished = mayBeUnfinished;
    }

    /** The build lacks something that its tool may still write. */
    static UnusableBuildException ofIncomplete(String reason) {
        return new UnusableBuildException(reason, true);
    }

    /** A runtime exception at the root comes from the build's own code, as for a mistake in its schema. All else points to its files. */
    static UnusableBuildException ofLoading(String reason, Throwable cause) {
        Throwable root = cause;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        UnusableBuildException failure = new UnusableBuildException(reason, !(root instanceof RuntimeException));
        failure.initCause(cause);
        return failure;
    }

    boolean mayBeUnfinished() {
        return mayBeUnfinished;
    }
}
