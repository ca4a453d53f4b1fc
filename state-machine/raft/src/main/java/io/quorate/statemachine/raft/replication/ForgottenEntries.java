package io.quorate.statemachine.raft.replication;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.leader.FollowerInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices a follower that lacks entries which it has acknowledged to this leader. Ratis never lowers a match index, and so would not send
 * them again. One such reply may only be late, so the follower must repeat it for a while. Thread-safe.
 */
final class ForgottenEntries {
    private static final Logger log = LoggerFactory.getLogger(ForgottenEntries.class);
    private static final int REPLIES = 3;
    private static final long NANOS = TimeUnit.SECONDS.toNanos(1);

    private long seenMatch = -1;
    private long sinceNanos;
    private int replies;

    /** Takes a reply in which the follower refuses a request and asks for an index. */
    synchronized void refused(FollowerInfo follower, long wanted) {
        long match = follower.getMatchIndex();
        if (wanted > match || match != seenMatch) {
            seenMatch = match;
            replies = 0;
        } else if (replies++ == 0) {
            sinceNanos = System.nanoTime();
        } else if (replies >= REPLIES && System.nanoTime() - sinceNanos >= NANOS) {
            log.warn(
                    "{} asks for the entries from {} to {}, which it had acknowledged. It has lost them, or its replies are"
                            + " very late; sending them again",
                    follower.getName(),
                    wanted,
                    match);
            follower.setSnapshotIndex(-1); // This is the only public way to reset the match index.
            follower.setNextIndex(wanted);
        }
    }
}
