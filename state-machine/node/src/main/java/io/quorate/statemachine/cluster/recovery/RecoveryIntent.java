package io.quorate.statemachine.cluster.recovery;

import static io.quorate.statemachine.cluster.recovery.RecoveryProtocol.array;
import static io.quorate.statemachine.cluster.recovery.RecoveryProtocol.list;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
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
public record RecoveryIntent(List<Peer> survivors, List<ShardDescriptor> shards, boolean emptyMetadata) {
    public RecoveryIntent {
        survivors = List.copyOf(survivors);
        shards = List.copyOf(shards);
    }

    public ObjectNode write() {
        ObjectNode node = DescriptorJson.object();
        node.set("survivors", array(survivors, DescriptorJson::write));
        if (emptyMetadata) {
            node.put("emptyMetadata", true);
        }
        return node.set("shards", array(shards, DescriptorJson::write));
    }

    /** Reads what {@link #write} gave; a missing node is an empty intent. */
    public static RecoveryIntent read(JsonNode node) {
        return new RecoveryIntent(
                list(node.path("survivors"), DescriptorJson::readPeer),
                list(node.path("shards"), DescriptorJson::readDescriptor),
                node.path("emptyMetadata").asBoolean());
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
