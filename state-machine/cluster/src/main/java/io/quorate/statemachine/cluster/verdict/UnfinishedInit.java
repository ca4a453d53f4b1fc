package io.quorate.statemachine.cluster.verdict;

import io.quorate.statemachine.cluster.admin.ClusterFounding;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Recognises an {@code init} that has opened the metadata shard, but has not registered all of its initial nodes. */
final class UnfinishedInit {
    private UnfinishedInit() {}

    /** The census must have its list of nodes from the leader, since another replica may not have the last registration yet. */
    static Optional<ClusterFinding> findingOf(Census census, ClusterId cluster) {
        List<ReplicaStatus> replicas = census.nodes().stream()
                .filter(node -> node.cluster().equals(Optional.of(cluster)))
                .flatMap(node -> node.replica(ShardId.METADATA).stream())
                .toList();
        boolean neverElected = replicas.stream().allMatch(replica -> replica.epoch() == 0);
        return replicas.stream()
                .filter(replica -> replica.leads() || neverElected)
                .map(ReplicaStatus::peers)
                .filter(peers -> ClusterFounding.idOf(peers).equals(cluster))
                .filter(initialNodes -> census.registered()
                        .map(nodes -> initialNodes.stream().anyMatch(initialNode -> !isAmong(initialNode, nodes)))
                        .orElse(neverElected))
                .findFirst()
                .map(initialNodes -> finding(initialNodes, census, cluster));
    }

    private static boolean isAmong(Peer initialNode, List<NodeRecord> nodes) {
        return nodes.stream()
                .anyMatch(node -> node.node().equals(initialNode.id().node()));
    }

    /** The command names the initial nodes first, and then the other nodes that have joined. */
    private static ClusterFinding finding(List<Peer> initialNodes, Census census, ClusterId cluster) {
        Stream<String> others = census.nodes().stream()
                .filter(node -> node.cluster().equals(Optional.of(cluster)))
                .filter(node -> initialNodes.stream().map(Peer::id).noneMatch(node.peer()::equals))
                .map(NodeStatus::address);
        String servers = Stream.concat(initialNodes.stream().map(Peer::address), others)
                .distinct()
                .collect(Collectors.joining(","));
        return new ClusterFinding(ClusterFinding.Code.INIT_UNFINISHED, "", "", "'quorate init' has not finished")
                .with("{voters}", String.valueOf(initialNodes.size()))
                .with("{nodes}", servers);
    }
}
