package io.quorate.statemachine.cluster.admin;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the metadata says of a cluster on which {@code init} is called again. The cluster id alone cannot tell whether the cluster is
 * as asked, because it derives from the disks of the first voters, which may be down or replaced.
 *
 * @param nodes the registered nodes
 * @param voters the present voters of the metadata shard
 */
record ExistingCluster(ClusterId id, List<Peer> nodes, List<PeerId> voters) {
    /** Asks the metadata leader once. */
    static ExistingCluster read(ClusterCalls calls) {
        ReplicaStatus leader = calls.locateLeader(MetadataShard.ID, List.of());
        List<Peer> nodes = calls.call(leader.address(), NodeOps.LIST, EMPTY).nodes().stream()
                .map(node -> node.as(Role.VOTER))
                .toList();
        List<PeerId> voters = leader.peers().stream()
                .filter(peer -> peer.role().votes())
                .map(Peer::id)
                .toList();
        return new ExistingCluster(calls.binding().cluster().orElseThrow(), List.copyOf(nodes), voters);
    }

    boolean has(PeerId peer) {
        return nodes.stream().anyMatch(node -> node.id().equals(peer));
    }

    Optional<Peer> nodeAt(String address) {
        return nodes.stream().filter(node -> node.address().equals(address)).findFirst();
    }

    /**
     * Returns whether the first seeds are nodes of this cluster, and either bootstrapped it or are as many as its voters. A silent seed
     * with an unknown address stands for a voter that no seed names: it is that voter's alias, or the node which that voter replaced.
     *
     * @param answering the nodes that answer, by seed
     */
    boolean matches(List<String> firstSeeds, Map<String, Peer> answering) {
        List<Peer> named = firstSeeds.stream()
                .flatMap(seed -> Optional.ofNullable(answering.get(seed)).or(() -> nodeAt(seed)).stream())
                .toList();
        if (!named.stream().map(Peer::id).allMatch(this::has)) {
            return false;
        }
        boolean bootstrapped =
                named.size() == firstSeeds.size() && ClusterFounding.idOf(named).equals(id);
        return bootstrapped
                || voters.size() == firstSeeds.size() && voters.stream().allMatch(this::has);
    }
}
