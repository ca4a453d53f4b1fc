package io.quorate.failover.detector;

import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.util.List;
import java.util.Optional;

/**
 * The newest generation of a shard that a node has reported. It may be a second or two old.
 *
 * @param leader the replica that claims to lead in the newest epoch, if its node answers; empty for a gossip shard
 * @param replicas the members as the leader knows them, or else as the most current replica does
 */
@Stable
public record ShardAssessment(
        ShardId shard, Generation generation, Optional<PeerId> leader, List<ReplicaAssessment> replicas) {
    public ShardAssessment {
        replicas = List.copyOf(replicas);
    }

    /** Returns the replica of a member. */
    public Optional<ReplicaAssessment> replica(PeerId member) {
        return replicas.stream()
                .filter(replica -> replica.member().id().equals(member))
                .findFirst();
    }
}
