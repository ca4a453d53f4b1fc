package io.quorate.statemachine.cluster.protocol;

import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The last split or switchover of a shard, as the metadata keeps it under {@code hand-over/SHARD}. It holds what a repeated command could
 * no longer read from the shards.
 *
 * @param id distinguishes it from an earlier plan with the same content; each attempt to abort takes a new one
 * @param successors the two halves, or the standby
 * @param division in a split, sends every key to one of the halves
 * @param archives in a split, the location under which the halves are archived
 * @param slots in a switchover, those that the standby creates; the first leads back to the old primary
 */
public record HandOverPlan(
        ShardId shard,
        UUID id,
        Stage stage,
        List<Successor> successors,
        Optional<Route> division,
        Optional<String> archives,
        List<LogOps.SlotChange> slots,
        Optional<Arbiter> arbiter) {
    /** The prefix of its key in the metadata. */
    public static final String PREFIX = "hand-over/";

    /**
     * How far it has come. A compare-and-set from {@code PREPARING} decides between a switchover and its abort. A split
     * is {@code COMMITTED} only if a recovery has lost the promotion of a half.
     */
    public enum Stage {
        PREPARING,
        ABORTING,
        COMMITTED,
        DONE
    }

    /** A shard that takes over, and its cluster. */
    public record Successor(ShardId shard, String cluster) {}

    /** The settings of the old primary's arbiter. */
    public record Arbiter(List<String> addresses, ShardId shard, String slot, long promoteAfterMillis) {}

    public HandOverPlan {
        successors = List.copyOf(successors);
        slots = List.copyOf(slots);
    }

    public HandOverPlan at(Stage next) {
        return new HandOverPlan(shard, id, next, successors, division, archives, slots, arbiter);
    }

    public HandOverPlan abortedBy(UUID attempt) {
        return new HandOverPlan(shard, attempt, Stage.ABORTING, successors, division, archives, slots, arbiter);
    }

    public boolean isSplit() {
        return division.isPresent();
    }

    public boolean isDone() {
        return stage == Stage.DONE;
    }

    /** Says what is unfinished, and what to do. */
    public String describe() {
        return "its " + (isSplit() ? "split" : "switchover") + " has not finished, and "
                + (stage == Stage.ABORTING ? "is being undone" : "it may take no writes");
    }
}
