package io.quorate.failover.plan;

import java.util.List;

/**
 * Why the planner does not act on something that is wrong.
 *
 * @param subject {@code cluster}, {@code shard NAME} or {@code node NAME}
 * @param candidates the first eight nodes that were considered and rejected
 */
public record FailoverHold(String subject, Cause cause, String reason, List<RankedNode> candidates) {
    /** Later versions may add causes. */
    public enum Cause {
        DISABLED,
        MAINTENANCE,
        /** The planner's own node was paused, is cut off or has failed. */
        UNRELIABLE_OBSERVER,
        TOO_MANY_FAILED,
        NO_QUORUM,
        NO_CANDIDATE,
        /** A failed gossip replica still runs, and may have writes that it cannot hand over. */
        UNREPLICATED_WRITES,
        /** The member has not failed for long enough, or other changes come first. */
        WAITING,
        /** An earlier attempt failed, or the leader was moved recently. */
        COOLDOWN
    }

    public FailoverHold {
        candidates = candidates.stream().limit(RankedNode.MAX_KEPT).toList();
    }
}
