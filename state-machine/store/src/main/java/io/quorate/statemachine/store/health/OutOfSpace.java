package io.quorate.statemachine.store.health;

import io.quorate.wal.io.DiskErrors;
import java.util.stream.Stream;

/**
 * Tells a disk that was merely full from one that is broken. What a full disk did not take was never promised to anybody, so a replica
 * may open its files anew once there is room. After a failed fsync that is not so: the system may have dropped what it could not write
 * and go on serving it from memory, so that nobody can tell any more what is on the disk. Pure.
 */
public final class OutOfSpace {
    private OutOfSpace() {}

    /** True if a write failed for lack of room or quota, and no fsync did. */
    public static boolean isCauseOf(Throwable failure) {
        return DiskErrors.isDiskFull(failure, OutOfSpace::isSync);
    }

    private static boolean isSync(Throwable cause) {
        return Stream.of(cause.getStackTrace())
                .anyMatch(frame -> frame.getClassName().startsWith("sun.nio.ch.")
                        && frame.getMethodName().startsWith("force"));
    }
}
