package io.quorate.failover.backup;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** A backup or its place cannot be used as requested. The message names the cause and the next step. */
public final class BackupException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** What the caller may conclude. */
    public enum Reason {
        /** The backup, or a shard in it, does not exist. */
        NOT_FOUND,
        /** Nothing was changed. */
        REFUSED,
        /** Reading or writing failed, possibly after changes. */
        FAILED
    }

    private final Reason reason;

    BackupException(Reason reason, String message) {
        this(reason, message, null);
    }

    BackupException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }

    /** Returns a failure's cause in words, because the JDK's message is often only the name of a file. */
    static String describe(IOException failure) {
        if (failure instanceof NoSuchFileException) {
            return failure.getMessage() + ": there is no such file";
        }
        if (failure instanceof AccessDeniedException) {
            return failure.getMessage() + ": permission denied";
        }
        if (failure instanceof FileSystemException file && file.getReason() == null) {
            return failure.getMessage() + ": the file system refused it";
        }
        return failure.getMessage() == null ? "reading or writing failed without a reason given" : failure.getMessage();
    }
}
