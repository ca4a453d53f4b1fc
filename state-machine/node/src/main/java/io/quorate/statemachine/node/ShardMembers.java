package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.util.Collections;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The configuration of a shard, on which a change of members can be made conditional. Two configurations are equal if they have the
 * same peers, at the same addresses and in the same roles; an election does not change one.
 *
 * @param shard the shard's name
 * @param generation distinguishes the shard from an earlier one of the same name
 * @param peers all members, including observers and a witness
 */
@Stable
public record ShardMembers(ShardId shard, Generation generation, Set<Peer> peers) {
    /** Name of the error with which a change is refused if the shard's members are not the expected ones. */
    public static final String CHANGED = AdminProtocol.MEMBERS_CHANGED;

    /** Copies the peers. */
    public ShardMembers {
        Objects.requireNonNull(shard, "shard");
        Objects.requireNonNull(generation, "generation");
        peers = Set.copyOf(peers);
    }

    /** The member on a node, if there is one. */
    public Optional<Peer> on(NodeId node) {
        return peers.stream().filter(peer -> peer.id().node().equals(node)).findFirst();
    }

    boolean has(PeerId id) {
        return peers.stream().anyMatch(peer -> peer.id().equals(id));
    }

    /** The configuration in which this peer is its node's member. */
    public ShardMembers with(Peer peer) {
        Set<Peer> after = new HashSet<>(without(peer.id().node()).peers);
        after.add(peer);
        return new ShardMembers(shard, generation, after);
    }

    /** The configuration without the member on a node. */
    public ShardMembers without(NodeId node) {
        Set<Peer> after = new HashSet<>(peers);
        after.removeIf(peer -> peer.id().node().equals(node));
        return new ShardMembers(shard, generation, after);
    }

    /** Each member's role, sorted by node. */
    public Map<NodeId, Role> roles() {
        Map<NodeId, Role> roles = new TreeMap<>();
        peers.forEach(peer -> roles.put(peer.id().node(), peer.role()));
        return Collections.unmodifiableMap(roles);
    }

    /** Formats roles for a message, as in {@code [n1 voter, n2 observer]}. */
    static String describe(Map<NodeId, Role> roles) {
        return roles.entrySet().stream()
                .map(member -> member.getKey() + " " + member.getValue().name().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(", ", "[", "]"));
    }
}
