package io.quorate.statemachine.shard.address;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;

/**
 * A peer's statement of its own address. Of two claims of one peer, the one with the higher version holds.
 *
 * @param version rises with each move; the highest value is the tombstone of a peer that was removed from the cluster
 */
record AddressClaim(PeerId peer, String address, long version) {
    private static final long TOMBSTONE = Long.MAX_VALUE;

    AddressClaim {
        Peer.checkAddress(address);
    }

    /** The clock only helps a peer that has lost its book to outbid its earlier claims. */
    AddressClaim movedTo(String next, long nowMillis) {
        return new AddressClaim(peer, next, Math.max(version + 1, nowMillis));
    }

    AddressClaim removed() {
        return new AddressClaim(peer, address, TOMBSTONE);
    }

    boolean isRemoved() {
        return version == TOMBSTONE;
    }

    /** Returns true if this claim says that the peer has left the address of the other one. */
    boolean supersedes(AddressClaim other) {
        return peer.equals(other.peer) && !isRemoved() && version > other.version && !address.equals(other.address);
    }

    void writeTo(Encoder out) {
        out.text(peer.toString()).text(address).u64(version);
    }

    static AddressClaim readFrom(Decoder in) {
        return new AddressClaim(PeerId.parse(in.text()), in.text(), in.u64());
    }
}
