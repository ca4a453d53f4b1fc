package io.quorate.gossip.replication;

import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.Origin;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The configured replicas of a shard. There must be only one set for each version.
 *
 * @param version counts the changes, from 0
 * @param replicas at least one, on distinct nodes; kept sorted
 */
public record ReplicaSet(long version, List<Origin> replicas) {
    public ReplicaSet {
        replicas = replicas.stream().sorted().toList();
        if (replicas.isEmpty()) {
            throw new IllegalArgumentException("a shard needs at least one replica");
        }
        Set<NodeId> nodes = new HashSet<>();
        for (Origin replica : replicas) {
            if (!nodes.add(replica.peer().node())) {
                throw new IllegalArgumentException(
                        "node " + replica.peer().node() + " cannot hold two replicas of a shard");
            }
            if (replica.joined() > version) {
                throw new IllegalArgumentException("replica " + replica + " is newer than its set, version " + version);
            }
        }
    }

    /** Returns the set of a new shard. */
    public static ReplicaSet founding(Collection<PeerId> peers) {
        return new ReplicaSet(0, peers.stream().map(peer -> new Origin(peer, 0)).toList());
    }

    /** Reads what {@link #writeTo} wrote. */
    public static ReplicaSet readFrom(Decoder in) {
        return new ReplicaSet(in.counter(), in.list(Origin::readFrom));
    }

    /** Writes the version and the replicas. */
    public void writeTo(Encoder out) {
        out.number(version).list(replicas, (to, replica) -> replica.writeTo(to));
    }

    /** Returns the next version, in which a peer is a new origin. */
    public ReplicaSet with(PeerId peer) {
        List<Origin> more = new ArrayList<>(replicas);
        more.add(new Origin(peer, version + 1));
        return new ReplicaSet(version + 1, more);
    }

    /** Returns the next version, which lacks a replica. */
    public ReplicaSet without(Origin replica) {
        if (!contains(replica)) {
            throw new IllegalArgumentException(replica + " is not one of the replicas " + replicas);
        }
        return new ReplicaSet(
                version + 1,
                replicas.stream().filter(other -> !other.equals(replica)).toList());
    }

    /** Returns whether an origin is configured. */
    public boolean contains(Origin origin) {
        return replicas.contains(origin);
    }

    /**
     * Returns how many replicas must hold a write. A quorum is not raised to a majority.
     *
     * @throws IllegalArgumentException for a quorum above the number of replicas
     */
    public int required(WriteConcern concern) {
        int count = count(concern);
        if (count > replicas.size()) {
            throw new IllegalArgumentException("a quorum of " + count + " is not possible, because the shard has "
                    + replicas.size() + " replicas");
        }
        return count;
    }

    int count(WriteConcern concern) {
        if (concern instanceof WriteConcern.Quorum quorum) {
            return quorum.n();
        }
        if (concern instanceof WriteConcern.Majority) {
            return replicas.size() / 2 + 1;
        }
        return concern instanceof WriteConcern.All ? replicas.size() : 1;
    }
}
