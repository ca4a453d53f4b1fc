package io.quorate.statemachine.cluster.recovery;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.recovery.SurvivingReplica;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one node knows without any leader.
 *
 * @param metadata as its own log of the metadata shard has it, which may be out of date
 * @param fenced the peers that recoveries have declared lost
 * @param damaged the shards whose replicas need a repair on this node
 * @param reachable the peers that the caller takes for lost, but that answer this node
 */
public record NodeInventory(
        List<SurvivingReplica> replicas,
        @IfSet Map<ShardId, ReplicaRoster> rosters,
        @JsonUnwrapped Records metadata,
        Set<PeerId> fenced,
        Set<PeerId> reachable,
        RecoveryIntent intent,
        NodeKnowledge knowledge,
        @IfSet Set<ShardId> damaged) {
    /** The metadata's documents. */
    public record Records(List<NodeRecord> nodes, List<ShardRecord> shards) {
        public static final Records NONE = new Records(List.of(), List.of());
    }
}
