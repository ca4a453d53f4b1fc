package io.quorate.wal.io;

import java.util.Locale;

/** Classifies the failures of file operations. API: internal. */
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
}
