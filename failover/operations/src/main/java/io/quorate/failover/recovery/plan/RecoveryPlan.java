package io.quorate.failover.recovery.plan;

import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a recovery would do.
 *
 * @param named the nodes that the operator has named as lost
 * @param lost their data directories, and those that earlier recoveries have declared lost
 * @param shards all shards, beginning with the metadata shard
 */
@Stable
public record RecoveryPlan(
        Set<NodeId> named,
        Set<PeerId> lost,
        Set<PeerId> survivors,
        @Internal List<ShardRecovery> shards) {
    public RecoveryPlan {
        named = Collections.unmodifiableSet(new TreeSet<>(named));
        lost = Collections.unmodifiableSet(new TreeSet<>(lost));
        survivors = Collections.unmodifiableSet(new TreeSet<>(survivors));
        shards = List.copyOf(shards);
    }

    /** Returns the shards that get a treatment. */
    @Internal
    public List<ShardRecovery> shards(ShardRecovery.Treatment treatment) {
        return shards.stream().filter(shard -> shard.treatment() == treatment).toList();
    }
}
