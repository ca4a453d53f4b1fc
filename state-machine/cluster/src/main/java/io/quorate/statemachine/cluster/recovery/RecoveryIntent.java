package io.quorate.statemachine.cluster.recovery;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;

/**
 * What a repetition needs to finish a recovery, after the old replicas that knew it are gone. Every survivor stores it first.
 *
 * @param survivors all surviving nodes
 * @param shards the next generations with their final members, of which the first bootstraps the group alone
 * @param emptyMetadata whether the metadata's next generation begins empty, because no survivor had it
 */
public record RecoveryIntent(
        List<Peer> survivors,
        List<ShardDescriptor> shards,
        @IfSet boolean emptyMetadata) {
    public RecoveryIntent {
        survivors = List.copyOf(survivors);
        shards = List.copyOf(shards);
    }

    /** Returns the peer that is to bootstrap a generation. */
    public Optional<PeerId> sourceOf(ShardDescriptor next) {
        return shards.stream()
                .filter(shard -> shard.groupId().equals(next.groupId()))
                .map(shard -> shard.peers().get(0).id())
                .findFirst();
    }

    /** Returns true if a generation is to be bootstrapped without a state. */
    public boolean beginsEmpty(ShardDescriptor next) {
        return emptyMetadata
                && next.shard().equals(ShardId.METADATA)
                && sourceOf(next).isPresent();
    }
}
