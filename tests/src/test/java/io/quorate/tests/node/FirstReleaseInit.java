package io.quorate.tests.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.statemachine.cluster.admin.ClusterFounding;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;

/** Makes a cluster of one node with the calls of the first release's {@code init}, which leave it at feature level 1. */
final class FirstReleaseInit {
    private FirstReleaseInit() {}

    static void run(String address) {
        try (ClusterCalls calls =
                new ClusterCalls(List.of(address), Optional.empty(), Nodes.PATIENCE, Nodes.PATIENCE, line -> {})) {
            JsonNode hello = calls.call(address, "hello", ClusterCalls.none(), Nodes.PATIENCE);
            Peer peer = new Peer(PeerId.parse(hello.path("peer").asText()), address, Role.VOTER);
            ClusterId cluster = ClusterFounding.idOf(List.of(peer));
            calls.call(address, "cluster.join", ClusterCalls.none().put("cluster", cluster.toString()), Nodes.PATIENCE);
            ShardDescriptor meta =
                    new ShardDescriptor(cluster, ShardId.METADATA, Generation.FIRST, "kv", List.of(peer));
            calls.eventually(
                    calls.deadline(),
                    "the metadata shard",
                    () -> calls.call(address, "shard.open", DescriptorJson.opening(meta, true), Nodes.PATIENCE));
            calls.onLeader(ShardId.METADATA, "cluster.seed", DescriptorJson.write(meta), calls.deadline());
            calls.register(peer, hello, calls.deadline());
        }
    }
}
