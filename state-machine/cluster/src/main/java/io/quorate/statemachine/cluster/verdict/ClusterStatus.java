package io.quorate.statemachine.cluster.verdict;

import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.VersionNeed;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.NodeStatus.Observation;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.VersionNeeds;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The verdict on a cluster. Its nodes and shards are those that the metadata lists, or without that those that the nodes name.
 *
 * @param cluster empty if no node that answers is part of one
 * @param monitor the view of the metadata's leader, on which failover acts, or the next best
 * @param findings the worst first
 */
public record ClusterStatus(
        Optional<ClusterId> cluster,
        List<Node> nodes,
        List<ShardCondition> shards,
        Optional<NodeStatus.Monitor> monitor,
        List<ClusterFinding> findings) {
    /** Of a cluster or a shard. A degraded one takes writes. */
    public enum State {
        HEALTHY,
        DEGRADED,
        DOWN;

        /** @param findings the worst first */
        static State of(List<ClusterFinding> findings) {
            return findings.isEmpty()
                    ? HEALTHY
                    : switch (findings.getFirst().severity()) {
                        case CRITICAL -> DOWN;
                        case WARNING -> DEGRADED;
                        case NOTICE -> HEALTHY;
                    };
        }
    }

    /** A node of the cluster, with the {@code failure} that keeps it from serving and the monitor's {@code suspicion}. */
    public record Node(
            String name, String address, String zone, Optional<String> failure, Optional<Observation> suspicion) {}

    /** Judges a census whose lists, if any, come from the metadata's leader. */
    public static ClusterStatus of(Census census) {
        return new ClusterJudge(
                        census,
                        census.registered().isPresent() && census.shards().isPresent())
                .withCurrentLists()
                .judge();
    }

    /** Judges a census whose lists come from any replica of the metadata. They count as current while its leader answers. */
    public static ClusterStatus ofCopiedLists(Census census) {
        return new ClusterJudge(census, census.nodes().stream().anyMatch(ClusterJudge::leadsMetadata)).judge();
    }

    /** Returns the state by the worst finding. A notice leaves the cluster healthy. */
    public State state() {
        return State.of(findings);
    }

    /** Returns the verdict on each shard. */
    public List<ShardVerdict> verdicts() {
        Map<String, List<ClusterFinding>> byShard =
                findings.stream().collect(Collectors.groupingBy(ClusterFinding::shard));
        return shards.stream()
                .map(shard -> new ShardVerdict(shard, byShard.getOrDefault(shard.name(), List.of())))
                .toList();
    }

    /** Counts the shards, apart from those that are being removed. */
    public int shardsKnown() {
        return (int) shards.stream().filter(ClusterStatus::stays).count();
    }

    /** Counts those of {@link #shardsKnown} that are healthy. */
    public long shardsHealthy() {
        return verdicts().stream()
                .filter(verdict -> stays(verdict.condition()) && verdict.state() == State.HEALTHY)
                .count();
    }

    private static boolean stays(ShardCondition shard) {
        return shard.lifecycle() != ShardRecord.State.REMOVING;
    }

    /** Returns what still needs old apply versions. That is no finding, and does not affect the state. */
    public List<VersionNeed> versionNeeds() {
        return shards.stream()
                .flatMap(shard -> VersionNeeds.among(shard.replicas()).stream())
                .toList();
    }

    public long nodesUp() {
        return nodes.stream().filter(node -> node.failure().isEmpty()).count();
    }

    public Optional<ReplicaStatus> metadataLeader() {
        return shards.stream()
                .filter(shard -> shard.name().equals(ShardId.METADATA.value()))
                .findFirst()
                .flatMap(ShardCondition::leader);
    }
}
