package io.quorate.statemachine.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.server.RaftServer;

/** Ratis keeps a reply for each entry, and drops expired ones only during later writes. A node repeats no call id, so it needs none. */
final class RetryCaches {
    private RetryCaches() {}

    /** Drops all replies. The cache stays usable, because closing only empties it. */
    static void empty(RaftServer.Division division) {
        try {
            division.getRetryCache().close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot empty the retry cache of " + division.getMemberId(), e);
        }
    }
}
