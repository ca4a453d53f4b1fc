package io.quorate.statemachine.cluster.status;

import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.topology.route.Route;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * The lists in one replica of the metadata, and the stored failover policy, which only the failover module can read.
 */
public record MetadataCopy(
        long generation,
        long lsn,
        List<NodeRecord> nodes,
        List<ShardRecord> shards,
        Optional<JsonNode> policy,
        Routes routes) {
    /** The declared routes. */
    public record Routes(Map<String, Route> byName) {}

    /** Orders copies by age. */
    public record Revision(long generation, long lsn) {
        public static final Revision NONE = new Revision(0, 0);

        public boolean isAfter(Revision other) {
            return generation == other.generation ? lsn > other.lsn : generation > other.generation;
        }
    }

    public Revision revision() {
        return new Revision(generation, lsn);
    }

    public List<NodeRecord> presentNodes() {
        return nodes.stream().filter(NodeRecord::isRegistered).toList();
    }

    public List<ShardRecord> presentShards() {
        return shards.stream()
                .filter(shard -> shard.state() != ShardRecord.State.REMOVED)
                .toList();
    }
}
