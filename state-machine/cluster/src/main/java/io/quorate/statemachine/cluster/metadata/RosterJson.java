package io.quorate.statemachine.cluster.metadata;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ReplicaRoster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The JSON form of a gossip shard's {@link ReplicaRoster}. */
public record RosterJson(long version, @IfSet List<Member> peers) {
    public static final String PREFIX = "roster/";

    record Member(PeerId id, String address, Role role, long joined) {}

    /** Returns the key of a shard's roster in the metadata. It is absent until the first change. */
    public static String key(ShardDescriptor shard) {
        return PREFIX + shard.groupId();
    }

    static RosterJson of(ReplicaRoster roster) {
        List<Member> members = roster.peers().stream()
                .map(peer -> new Member(
                        peer.id(), peer.address(), peer.role(), roster.joined().get(peer)))
                .toList();
        return new RosterJson(roster.version(), members);
    }

    ReplicaRoster value() {
        Map<Peer, Long> joined = new HashMap<>();
        peers.forEach(peer -> joined.put(new Peer(peer.id, peer.address, peer.role), peer.joined));
        return new ReplicaRoster(version, joined);
    }
}
