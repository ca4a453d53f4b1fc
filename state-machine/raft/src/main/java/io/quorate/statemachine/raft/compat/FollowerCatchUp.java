package io.quorate.statemachine.raft.compat;

import java.util.List;
import org.apache.ratis.server.leader.FollowerInfo;

/** Tells a Ratis leader that a follower is no longer a newcomer, for which Ratis has no public method. */
public final class FollowerCatchUp {
    private static final PrivateMember CATCH_UP = PrivateMember.method("void", "FollowerInfoImpl", "catchUp");

    static final List<Requirement> REQUIRED = List.of(CATCH_UP);

    private FollowerCatchUp() {}

    /** The caller holds the lock of the follower's division. */
    public static void markCaughtUp(FollowerInfo follower) {
        CATCH_UP.invoke(follower);
    }
}
