package io.quorate.statemachine.client.authority;

import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.util.Optional;
import java.util.Set;

/**
 * A replica as it sees itself.
 *
 * @param voters the voters of its own configuration; empty in a gossip shard
 * @param hasLeader whether it knows a leader
 * @param origin in a gossip shard, the version that added it (-1 if it knows of its removal) and the newest version that it knows; empty
 *     in other shards, and until it is added
 * @param recovering whether its node takes part in an unfinished recovery, which may still need to read it
 */
public record LocalReplica(
        PeerId self,
        ShardId shard,
        Generation generation,
        Set<PeerId> voters,
        boolean hasLeader,
        Optional<ShardFact.Tenure> origin,
        boolean recovering) {

    public LocalReplica {
        voters = Set.copyOf(voters);
    }
}
