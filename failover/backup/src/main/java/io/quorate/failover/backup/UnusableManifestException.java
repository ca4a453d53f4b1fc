package io.quorate.failover.backup;

import io.quorate.wal.io.DiskErrors;
import java.io.IOException;
import java.nio.file.NoSuchFileException;

/** The place has answered, but the manifest of a backup is missing, damaged, or written with another key. */
final class UnusableManifestException extends IOException {
    private static final long serialVersionUID = 1;

    final int number;

    UnusableManifestException(int number, BackupFolder folder, IOException cause) {
        super(
                folder + " cannot be used: "
                        + (cause instanceof NoSuchFileException
                                ? "it is incomplete, because its manifest is missing"
                                : DiskErrors.describe(cause)),
                cause);
        this.number = number;
    }

    boolean isMissing() {
        return getCause() instanceof NoSuchFileException;
    }
}
