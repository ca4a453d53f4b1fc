package io.quorate.statemachine.raft.compat;

import java.util.List;
import java.util.Optional;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts the election timeout of a follower. Ratis does so at each request of the leader ({@code RaftServerImpl.updateLastRpcTime},
 * 3.3.1) and has no public way to it but such a request, which takes the group's lock, a message and a thread.
 */
public final class ElectionTimeout {
    private static final Logger log = LoggerFactory.getLogger(ElectionTimeout.class);

    private static final PrivateMember UPDATE =
            PrivateMember.method("Optional", "RaftServerImpl", "updateLastRpcTime", "UpdateType");

    /** For a vote, as a follower notes it: it counts none as being under way. */
    private static final PrivateMember REQUEST =
            PrivateMember.field("UpdateType", "FollowerState$UpdateType", "REQUEST_VOTE");

    static final List<Requirement> REQUIRED = List.of(UPDATE, REQUEST);

    private ElectionTimeout() {}

    /** Returns false if that is not possible: it is no follower now, or is closed. */
    public static boolean restart(RaftServer.Division division) {
        Object request = REQUEST.get(null);
        try {
            return ((Optional<?>) UPDATE.invoke(division, request)).isPresent();
        } catch (IllegalStateException e) {
            log.debug("no heartbeat for {}", division, e);
            return false;
        }
    }
}
