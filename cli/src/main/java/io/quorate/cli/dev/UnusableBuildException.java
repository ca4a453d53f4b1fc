package io.quorate.cli.dev;

import java.io.IOException;

/** A build is incomplete, cannot be loaded, or does not fit the stored data. The message tells its developer why. */
public final class UnusableBuildException extends IOException {
    private static final long serialVersionUID = 1;

    UnusableBuildException(String reason) {
        super(reason);
    }

    UnusableBuildException(String reason, Throwable cause) {
        super(reason, cause);
    }
}
