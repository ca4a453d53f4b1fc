package io.quorate.paxos.core;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import java.util.Optional;

/**
 * What a replica knows about its group. It changes rarely.
 *
 * @param epoch the epoch of the last slot that the replica knows to be chosen
 * @param newcomer the peer that this leader brings up to date in order to add it
 */
public record View(
        Status status, Optional<PeerId> leader, long epoch, MemberSet configuration, Optional<Peer> newcomer) {
    /** What the replica does. */
    public enum Status {
        /** It follows, looks for a leader or campaigns. */
        FOLLOWER,
        /** It has won phase 1 and is not ready yet, or it has led up to a stop sign and runs the successor's phase 1. */
        ELECTED,
        LEADER
    }
}
