package io.quorate.statemachine.raft.replication;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.NoSuchFileException;
import org.apache.ratis.server.raftlog.RaftLogIOException;

/** Tells an entry of the Raft log that is damaged from one that could not be read just now. Pure. */
final class LogDamage {
    private LogDamage() {}

    /** @param failure by which Ratis does not give an entry that it lists; without a cause where the file ends before it */
    static boolean isCauseOf(RaftLogIOException failure) {
        boolean damaged = failure.getCause() == null;
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            boolean passes = cause instanceof NoSuchFileException // purged meanwhile
                    || cause instanceof ClosedChannelException // by an interrupt
                    || cause instanceof InterruptedIOException
                    || String.valueOf(cause.getMessage()).contains("Too many open files");
            if (passes) {
                return false;
            }
            damaged |= cause instanceof IOException && !(cause instanceof RaftLogIOException);
        }
        return damaged;
    }
}
