package io.quorate.wal.membership;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.api.Stable;
import java.util.Objects;

/**
 * A claim about one member.
 *
 * @param address {@code host:port}, at most {@value #MAX_ADDRESS_LENGTH} printable ASCII characters
 * @param incarnation SWIM's incarnation number, from 0. Only the member raises it, to refute a claim. It is unrelated to the disk's
 *     incarnation in {@code id}
 */
@Stable
public record Member(PeerId id, String address, long incarnation, MemberState state) {
    /** The longest host name, a colon and a port. */
    public static final int MAX_ADDRESS_LENGTH = 259;

    public Member {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(state, "state");
        checkAddress(address);
        if (incarnation < 0) {
            throw new IllegalArgumentException("incarnation < 0: " + incarnation);
        }
    }

    /** Returns the address, or throws an {@link IllegalArgumentException} if no member can have it. */
    public static String checkAddress(String address) {
        if (address.length() > MAX_ADDRESS_LENGTH || !address.chars().allMatch(c -> c > ' ' && c <= '~')) {
            throw new IllegalArgumentException(
                    "an address must have at most " + MAX_ADDRESS_LENGTH + " printable ASCII characters");
        }
        return Peer.checkAddress(address);
    }

    /** Returns true if the member is alive or only suspected. */
    public boolean isLive() {
        return state == MemberState.ALIVE || state == MemberState.SUSPECT;
    }

    public Member withState(MemberState next) {
        return new Member(id, address, incarnation, next);
    }

    /** Returns true if this claim overrides another one about the same member. */
    public boolean overrides(Member other) {
        return incarnation != other.incarnation ? incarnation > other.incarnation : state.compareTo(other.state) > 0;
    }
}
