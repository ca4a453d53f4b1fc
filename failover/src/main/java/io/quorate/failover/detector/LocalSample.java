package io.quorate.failover.detector;

import io.quorate.topology.PeerId;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the observer reads from its own node.
 *
 * @param addresses the nodes to observe, with the observer among them
 * @param suspected those that the membership protocol suspects or has declared dead
 */
public record LocalSample(Map<PeerId, String> addresses, List<ReplicaVitals> replicas, Set<PeerId> suspected) {
    public LocalSample {
        addresses = Map.copyOf(addresses);
        replicas = List.copyOf(replicas);
        suspected = Set.copyOf(suspected);
    }
}
