package io.quorate.wal.membership;

import io.quorate.topology.PeerId;
import io.quorate.topology.api.Stable;

/**
 * Hears of changes, one at a time and never on the protocol's thread. A listener that lags gets only the latest status of each member, so
 * it may miss a state but always ends with the current one.
 */
@Stable
public interface MembershipListener {
    /** A member has appeared, or its state, address, incarnation number or accusers have changed. */
    void memberChanged(MemberStatus status);

    /** Another member is the unfenced {@linkplain MembershipView#coordinator coordinator}. */
    default void coordinatorChanged(PeerId coordinator) {}
}
