package io.quorate.statemachine.cluster.recovery;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.cluster.metadata.SkipRecord;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * What a node knows of the cluster beyond its own replicas.
 *
 * @param contacts the peers in its address book
 * @param removed the peers that its address book lists as removed
 * @param skips what its replicas were told about skipped entries
 * @param settling how long after its restart a running node that it does not know may still take to call it
 */
public record NodeKnowledge(
        List<Peer> contacts,
        Set<PeerId> removed,
        ClusterFacts facts,
        List<SkipRecord> skips,
        @JsonProperty("settlingMillis") Duration settling) {

    public NodeKnowledge {
        contacts = List.copyOf(contacts);
        removed = Set.copyOf(removed);
        skips = List.copyOf(skips);
    }
}
