package io.quorate.wal.engine;

import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The configured replicas of a multi-master shard. The metadata shard decides each version.
 *
 * @param version counts the changes, from 0, and jumps when the metadata is recovered
 * @param joined each replica with the version that added it
 */
public record ReplicaRoster(long version, Map<Peer, Long> joined) {

    public ReplicaRoster {
        joined = Map.copyOf(joined);
    }

    /** Returns the roster of a new shard. */
    public static ReplicaRoster founding(List<Peer> peers) {
        return new ReplicaRoster(0, peers.stream().collect(Collectors.toMap(peer -> peer, peer -> 0L)));
    }

    /** Returns the replicas in the order of their ids. */
    public List<Peer> peers() {
        return joined.keySet().stream().sorted(Comparator.comparing(Peer::id)).toList();
    }

    /** Returns the replica on a node. */
    public Optional<Peer> on(NodeId node) {
        return joined.keySet().stream()
                .filter(peer -> peer.id().node().equals(node))
                .findFirst();
    }

    /** Returns the next version, with one more replica. */
    public ReplicaRoster with(Peer peer) {
        Map<Peer, Long> more = new HashMap<>(joined);
        more.put(peer, version + 1);
        return new ReplicaRoster(version + 1, more);
    }

    /** Returns the next version, without a replica. */
    public ReplicaRoster without(Peer peer) {
        Map<Peer, Long> fewer = new HashMap<>(joined);
        fewer.remove(peer);
        return new ReplicaRoster(version + 1, fewer);
    }

    /**
     * Returns the roster with which recovered metadata continues. Its version is above all that the lost metadata has decided or may still
     * decide, so every replica prefers it to those.
     */
    public ReplicaRoster recoveredBy(Generation metadata) {
        return new ReplicaRoster(
                Math.max(version, metadata.value() - metadata.created().value()), joined);
    }
}
