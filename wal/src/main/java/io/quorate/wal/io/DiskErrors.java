package io.quorate.wal.io;

import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.UnsupportedVersionException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Classifies the failures of file operations. */
public final class DiskErrors {
    private DiskErrors() {}

    /**
     * Returns whether a write found no room and may be tried again.
     * An fsync that fails for lack of room does not count: the system may have dropped pages that it still serves from memory.
     */
    public static boolean isDiskFull(Throwable failure) {
        return isDiskFull(failure, DiskErrors::isFailedSync);
    }

    private static boolean isFailedSync(Throwable cause) {
        return cause instanceof DurabilityException durability
                && (durability.step() == DurabilityException.Step.SYNC_FILE
                        || durability.step() == DurabilityException.Step.SYNC_DIRECTORY);
    }

    /** The same for files that other code writes, whose failed fsync the caller must recognize. */
    public static boolean isDiskFull(Throwable failure, Predicate<Throwable> isSync) {
        boolean full = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (isSync.test(cause)) {
                return false;
            }
            String message = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
            full |= message.contains("no space left on device") || message.contains("disk quota exceeded");
        }
        return full;
    }

    /** Returns a failure's cause in words, because the JDK's message is often only the name of a file. */
    public static String describe(IOException failure) {
        return describe(failure, UnaryOperator.identity());
    }

    /** The same, but a message that states the cause by itself is passed through a function. */
    public static String describe(IOException failure, UnaryOperator<String> reword) {
        if (failure instanceof NoSuchFileException) {
            return failure.getMessage() + ": there is no such file";
        }
        if (failure instanceof AccessDeniedException) {
            return failure.getMessage() + ": permission denied";
        }
        if (failure instanceof FileSystemException file && file.getReason() == null) {
            return failure.getMessage() + ": the file system refused it";
        }
        return failure.getMessage() == null
                ? "reading or writing failed without a reason given"
                : reword.apply(failure.getMessage());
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
