package io.quorate.wal.io;

import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.UnsupportedVersionException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.Locale;

/** Classifies the failures of file operations. */
public final class DiskErrors {
    private DiskErrors() {}

    /**
     * Returns whether a write found no room and may be tried again.
     * An fsync that fails for lack of room does not count: the system may have dropped pages that it still serves from memory.
     */
    public static boolean isDiskFull(Throwable failure) {
        boolean full = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DurabilityException durability
                    && (durability.step() == DurabilityException.Step.SYNC_FILE
                            || durability.step() == DurabilityException.Step.SYNC_DIRECTORY)) {
                return false;
            }
            String message = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
            full |= message.contains("no space left on device") || message.contains("disk quota exceeded");
        }
        return full;
    }

    /** Returns a failure for which {@link #isDamage} is true. */
    public static IOException damage(String message) {
        return new IOException(message, new CorruptFormatException(message));
    }

    /**
     * Returns whether stored bytes are wrong, missing or unreadable. A newer format, a lack of resources or permissions, and a failed
     * write do not count.
     */
    public static boolean isDamage(Throwable failure) {
        return isDamage(failure, true);
    }

    /** The same without failed reads, which may succeed later. A step that a restart does not undo needs this certainty. */
    public static boolean isPermanentDamage(Throwable failure) {
        return isDamage(failure, false);
    }

    private static boolean isDamage(Throwable failure, boolean countsFailedReads) {
        boolean damage = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnsupportedVersionException
                    || cause instanceof DurabilityException
                    || cause instanceof AccessDeniedException) {
                return false;
            }
            damage |= cause instanceof CorruptFormatException
                    || countsFailedReads && String.valueOf(cause.getMessage()).contains("Input/output error");
        }
        return damage;
    }
}
