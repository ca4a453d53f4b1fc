package io.quorate.statemachine.client.authority;

import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The newest that is known of one shard name.
 *
 * @param version orders the sets of members within the generation: a gossip shard's roster version, otherwise the LSN of its record
 * @param members every peer that is known to have been a member of the generation
 */
public record ShardFact(Generation generation, Stage stage, long version, Map<PeerId, Tenure> members) {

    /** The stages of a generation, in their order. The ordinals are stored. */
    public enum Stage {
        ACTIVE,
        REMOVING,
        REMOVED
    }

    /**
     * A peer's time as a member.
     *
     * @param joined the version that last added it to a gossip shard; 0 in other shards
     * @param until the last version at which it is known to be a member
     */
    public record Tenure(long joined, long until) {
        Tenure merge(Tenure other) {
            return new Tenure(Math.max(joined, other.joined), Math.max(until, other.until));
        }
    }

    public ShardFact {
        members = stage == Stage.REMOVED ? Map.of() : Map.copyOf(members);
    }

    /** Returns the fact that these peers, each with the version that added it, are the members at a version. */
    public static ShardFact of(Generation generation, Stage stage, long version, Map<PeerId, Long> joined) {
        Map<PeerId, Tenure> members = new HashMap<>();
        joined.forEach((peer, since) -> members.put(peer, new Tenure(since, version)));
        return new ShardFact(generation, stage, version, members);
    }

    ShardFact merge(ShardFact other) {
        int order = generation.compareTo(other.generation);
        if (order != 0 || equals(other)) {
            return order < 0 ? other : this;
        }
        Map<PeerId, Tenure> all = new HashMap<>(members);
        other.members.forEach((peer, tenure) -> all.merge(peer, tenure, Tenure::merge));
        Stage later = stage.compareTo(other.stage) < 0 ? other.stage : stage;
        return new ShardFact(generation, later, Math.max(version, other.version), all);
    }

    /** Returns true if the peer was a member, and no longer is. */
    public boolean hasLeft(PeerId peer) {
        return members.containsKey(peer) && members.get(peer).until() < version;
    }

    /** Returns the present members, each with the version that added it. */
    public Map<PeerId, Long> current() {
        Map<PeerId, Long> current = new TreeMap<>();
        members.forEach((peer, tenure) -> current.put(peer, tenure.joined()));
        current.keySet().removeIf(this::hasLeft);
        return current;
    }
}
