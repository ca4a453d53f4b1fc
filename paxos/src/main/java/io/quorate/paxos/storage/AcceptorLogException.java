package io.quorate.paxos.storage;

import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.segment.SegmentDamagedException;
import java.io.IOException;
import java.nio.file.Path;

/** The acceptor log cannot be opened or written. Records that were not reported durable may or may not be in it. */
public final class AcceptorLogException extends IOException {
    private static final long serialVersionUID = 1;

    /** What happened, which decides whether trying again can help. */
    public enum Reason {
        /** A write found no room. The groups whose records were waiting can be opened again when there is room. */
        DISK_FULL,
        /** The disk is too slow or hangs. The group can be opened again. */
        OVERLOADED,
        /** An fsync or another operation failed. The log writes nothing more, because the disk's content is unknown. */
        DISK_FAILED,
        /** Records are damaged or missing. */
        DAMAGED,
        /** The files are of an unknown version, or belong to another node. */
        REFUSED,
        CLOSED
    }

    private final Reason reason;

    AcceptorLogException(Reason reason, String message) {
        this(reason, message, null);
    }

    AcceptorLogException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    /** Returns what happened. */
    public Reason reason() {
        return reason;
    }

    /** The advice differs from that for other logs: an acceptor that continues on a cut or older log breaks its promises. */
    static AcceptorLogException damaged(String what, Throwable cause) {
        return new AcceptorLogException(
                Reason.DAMAGED,
                "the Paxos acceptor log is damaged: " + what
                        + ". Do not repair it or restore an older copy, because the node"
                        + " would forget its promises. 'quorate repair' refills its replicas from the other nodes",
                new CorruptFormatException(what, cause));
    }

    /** Names the reason for a failure of the files in a directory. */
    static AcceptorLogException of(Path directory, IOException failure) {
        if (failure instanceof AcceptorLogException named) {
            return named;
        }
        if (failure instanceof SegmentDamagedException damage) {
            return damaged(at(damage.file(), damage.offset(), damage.what()), damage);
        }
        if (DiskErrors.isDiskFull(failure)) {
            return new AcceptorLogException(
                    Reason.DISK_FULL,
                    "the disk of the Paxos acceptor log " + directory + " is full; free some space: "
                            + failure.getMessage(),
                    failure);
        }
        return new AcceptorLogException(
                Reason.DISK_FAILED,
                "the Paxos acceptor log " + directory + " cannot be used; check the disk and restart the node: "
                        + failure,
                failure);
    }

    static String at(Path file, long offset, String what) {
        return file + " at offset " + offset + ": " + what;
    }
}
