package io.quorate.tests.node;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.cluster.admin.ClusterFounding;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;

/** Makes a cluster of one node with the calls of the first release's {@code init}, which leave it at feature level 1. */
final class FirstReleaseInit {
    private FirstReleaseInit() {}

    static void run(String address) {
        try (ClusterCalls calls = new ClusterCalls(
                List.of(address), Optional.empty(), LocalCluster.TIMEOUT, LocalCluster.TIMEOUT, line -> {})) {
            NodeOps.Hello hello = calls.call(address, NodeOps.HELLO, EMPTY, LocalCluster.TIMEOUT);
            Peer peer = new Peer(hello.peer(), address, Role.VOTER);
            ClusterId cluster = ClusterFounding.idOf(List.of(peer));
            calls.call(address, NodeOps.JOIN, new NodeOps.Join(cluster), LocalCluster.TIMEOUT);
            ShardDescriptor meta =
                    new ShardDescriptor(cluster, ShardId.METADATA, Generation.FIRST, "kv", List.of(peer));
            calls.eventually(
                    calls.deadline(),
                    "the metadata shard",
                    () -> calls.call(address, ShardOps.OPEN, ShardOps.Open.of(meta, true), LocalCluster.TIMEOUT));
            calls.onLeader(ShardId.METADATA, ShardOps.SEED, meta, calls.deadline());
            calls.register(peer, hello.featureLevels(), calls.deadline());
        }
    }
}
