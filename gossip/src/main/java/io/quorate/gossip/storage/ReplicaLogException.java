package io.quorate.gossip.storage;

import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.segment.SegmentDamagedException;
import java.io.IOException;
import java.nio.file.Path;

/** A replica's log cannot be opened, read or written. */
public final class ReplicaLogException extends IOException {
    private static final long serialVersionUID = 1;

    /** What happened, which decides whether trying again can help. */
    public enum Reason {
        /** A write found no room. The same append may be tried again. */
        DISK_FULL,
        /** An fsync or another operation failed, so the disk's content is unknown. */
        DISK_FAILED,
        /** Records are damaged or missing. */
        DAMAGED,
        /** The files are of an unknown version, or belong to another replica. */
        REFUSED
    }

    private final Reason reason;

    ReplicaLogException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    /** Returns what happened. */
    public Reason reason() {
        return reason;
    }

    static ReplicaLogException damaged(String what, Throwable cause) {
        return new ReplicaLogException(
                Reason.DAMAGED,
                "the log of a gossip replica is damaged: " + what
                        + ". Do not repair it or restore an older copy, because the"
                        + " replica would use sequence numbers twice. 'quorate repair' refills it from the other replicas",
                new CorruptFormatException(what, cause));
    }

    static ReplicaLogException of(Path directory, IOException failure) {
        if (failure instanceof ReplicaLogException named) {
            return named;
        }
        if (failure instanceof SegmentDamagedException damage) {
            return damaged(damage.file() + " at offset " + damage.offset() + ": " + damage.what(), damage);
        }
        if (DiskErrors.isDiskFull(failure)) {
            return new ReplicaLogException(
                    Reason.DISK_FULL,
                    "the disk of the log " + directory + " is full; free some space: " + failure.getMessage(),
                    failure);
        }
        return new ReplicaLogException(
                Reason.DISK_FAILED,
                "the log " + directory + " cannot be used; check the disk and restart the node: " + failure,
                failure);
    }
}
