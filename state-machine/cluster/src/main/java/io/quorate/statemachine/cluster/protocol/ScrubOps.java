package io.quorate.statemachine.cluster.protocol;

import io.quorate.topology.NodeId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.Optional;
import java.util.UUID;

/** The note on a scrub that could not rewrite a damaged chunk. The metadata keeps it under {@code unrepaired/SHARD} until a scrub passes. */
public final class ScrubOps {
    public static final String PREFIX = "unrepaired/";

    public static final AdminOperation<Outcome, AdminOperation.Empty> NOTE =
            AdminOperation.change("scrub.note", Outcome.class, AdminOperation.Empty.class);

    /** Gives the outcome of a command's scrub to the outbox of the shard's leader. */
    public static final AdminOperation<Outcome, AdminOperation.Empty> POST =
            AdminOperation.change("scrub.post", Outcome.class, AdminOperation.Empty.class);

    /**
     * What a scrub has left.
     *
     * @param chunkGroup tells the shard from others of the same name
     * @param unrepaired the node with a damaged chunk; empty if the scrub has passed
     */
    public record Outcome(ShardId shard, UUID chunkGroup, Optional<NodeId> unrepaired) {
        public static Outcome of(ShardDescriptor shard, Optional<NodeId> unrepaired) {
            return new Outcome(shard.shard(), shard.chunkGroupId(), unrepaired);
        }
    }

    private ScrubOps() {}
}
