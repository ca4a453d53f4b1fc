package io.quorate.failover.detector;

import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What one node believes about the cluster. A node with a replica of the metadata shard observes all nodes; any other node observes
 * those with which it shares a shard.
 *
 * @param nowMillis the observer's own clock, which starts at 0 and leaves out its pauses and clock jumps
 * @param trustsTimers false for a few seconds after the observer has started or was paused, or its clock has jumped
 * @param reachesMajority whether a majority answers: of the metadata shard's voters if the observer has a replica of that, or else of the
 *     nodes that it observes
 * @param nodes in the order of their ids, with the observer among them
 * @param shards all that these nodes serve
 */
@Stable
public record HealthReport(
        PeerId observer,
        long nowMillis,
        boolean trustsTimers,
        boolean reachesMajority,
        List<NodeAssessment> nodes,
        Map<ShardId, ShardAssessment> shards) {
    public HealthReport {
        nodes = List.copyOf(nodes);
        shards = Map.copyOf(shards);
    }

    /** Returns the report of an observer that does not run. */
    public static HealthReport empty(PeerId observer) {
        return new HealthReport(observer, 0, false, false, List.of(), Map.of());
    }

    /** Returns one node, if it is observed. */
    public Optional<NodeAssessment> node(PeerId peer) {
        return nodes.stream().filter(node -> node.peer().equals(peer)).findFirst();
    }

    /** Returns the state of a node; {@link Health#UNKNOWN} if it is not observed. */
    public Health stateOf(PeerId peer) {
        return node(peer).map(node -> node.health().state()).orElse(Health.UNKNOWN);
    }

    /** Returns one shard, if a node has reported it. */
    public Optional<ShardAssessment> shard(ShardId shard) {
        return Optional.ofNullable(shards.get(shard));
    }

    /** Returns for how long the observer has seen a state of this report. */
    public Duration timeIn(Assessment assessment) {
        return Duration.ofMillis(nowMillis - assessment.sinceMillis());
    }
}
