package io.quorate.wal.merge;

import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import java.util.Objects;

/**
 * A replica of a multi-master shard as the source of writes. A node whose disk was wiped, or that was removed and added again, is a new
 * origin, so no sequence number is used twice. Written {@code n1.00000000deadbeef@0}.
 *
 * @param peer the node and its disk
 * @param joined the version of the shard's replica set that added it; 0 for the replicas that the shard was created with. A replica
 *     that may have forgotten writes uses a random number above all versions instead
 */
@Stable
public record Origin(PeerId peer, long joined) implements Comparable<Origin> {
    public Origin {
        Objects.requireNonNull(peer, "peer");
        if (joined < 0) {
            throw new IllegalArgumentException("joined < 0: " + joined);
        }
    }

    /** Reads what {@link #writeTo} wrote. */
    @Internal
    public static Origin readFrom(Decoder in) {
        return new Origin(new PeerId(new NodeId(in.text()), new Incarnation(in.u64())), in.counter());
    }

    /** Writes the node's name, the incarnation and the version. */
    @Internal
    public void writeTo(Encoder out) {
        out.text(peer.node().value()).u64(peer.incarnation().value()).number(joined);
    }

    @Override
    public int compareTo(Origin other) {
        if (this == other) {
            return 0;
        }
        int byPeer = peer.compareTo(other.peer);
        return byPeer != 0 ? byPeer : Long.compare(joined, other.joined);
    }

    @Override
    public String toString() {
        return peer + "@" + joined;
    }
}
