package io.quorate.failover.backup;

import io.quorate.wal.archive.ArchiveDamagedException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.stream.Stream;

/** An object of a backup is missing or is not as it was written, although the place answers. */
final class DamagedBackupException extends IOException {
    private static final long serialVersionUID = 1;

    DamagedBackupException(String message) {
        super(message);
    }

    /** Returns whether a failure to read proves damage. */
    static boolean isProvedBy(IOException failure) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof NoSuchFileException || cause instanceof ArchiveDamagedException);
    }
}
