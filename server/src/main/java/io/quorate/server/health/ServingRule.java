package io.quorate.server.health;

import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.cluster.verdict.ShardCondition;
import io.quorate.topology.ShardId;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides whether a node that is not ready should still get requests. It should if all its unready replicas belong to shards that are down,
 * because no other node would serve those either. A node that lags on a working shard fails, so a rolling restart waits for it.
 */
final class ServingRule {
    private ServingRule() {}

    static boolean passes(NodeHealth node, ClusterStatus cluster) {
        Set<String> down = cluster.shards().stream()
                .filter(shard -> shard.stoppedBy().isPresent())
                .map(ShardCondition::name)
                .collect(Collectors.toSet());
        // To a node that is cut off, the shards only seem to be down.
        boolean cutOff = down.contains(ShardId.METADATA.value())
                && cluster.nodesUp() <= cluster.nodes().size() / 2;
        return node.phase() == NodePhase.SERVING
                && !cutOff
                && down.size() < cluster.shards().size()
                && down.containsAll(node.unreadable().keySet())
                && node.shards().stream().allMatch(replica -> replica.ready() || down.contains(replica.shard()));
    }
}
