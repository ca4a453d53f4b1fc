package io.quorate.failover.plan;

import io.quorate.failover.detector.ReplicaAssessment;
import io.quorate.failover.detector.ShardAssessment;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.util.Comparator;
import java.util.List;

/**
 * The configuration that the planner saw, on which its change is conditional.
 *
 * @param members in the order of their ids
 */
public record ShardConfiguration(ShardId id, Generation generation, List<Peer> members) {
    public ShardConfiguration {
        members = members.stream().sorted(Comparator.comparing(Peer::id)).toList();
    }

    static ShardConfiguration of(ShardAssessment shard) {
        return new ShardConfiguration(
                shard.shard(),
                shard.generation(),
                shard.replicas().stream().map(ReplicaAssessment::member).toList());
    }

    /** Returns true if any incarnation of the node is a member. */
    public boolean includes(NodeId node) {
        return members.stream().anyMatch(member -> member.id().node().equals(node));
    }

    boolean hasVoter(PeerId peer) {
        return members.stream()
                .anyMatch(member -> member.id().equals(peer) && member.role().votes());
    }

    int voters() {
        return (int) members.stream().filter(member -> member.role().votes()).count();
    }
}
