package io.quorate.failover.plan;

import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.util.Comparator;
import java.util.List;

/**
 * The registered nodes and active shards, as the metadata lists them.
 *
 * @param shards with the metadata shard first, because all other changes depend on it
 */
public record ClusterInventory(List<RegisteredNode> nodes, List<ActiveShard> shards) {
    /** @param drained whether it is given no chunks */
    public record RegisteredNode(PeerId peer, String address, String zone, boolean drained) {}

    /**
     * @param multiMaster true for a gossip shard, which has neither a leader nor a quorum
     * @param recorded its members after the last change that was completed
     */
    public record ActiveShard(ShardId id, Generation generation, boolean multiMaster, List<Peer> recorded) {}

    public ClusterInventory {
        nodes = nodes.stream()
                .sorted(Comparator.comparing(RegisteredNode::peer))
                .toList();
        shards = shards.stream()
                .sorted(Comparator.comparing((ActiveShard shard) -> !shard.id().equals(ShardId.METADATA))
                        .thenComparing(ActiveShard::id))
                .toList();
    }
}
