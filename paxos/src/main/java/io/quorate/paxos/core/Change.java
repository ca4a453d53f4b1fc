package io.quorate.paxos.core;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import java.util.Optional;
import java.util.Set;

/** What an operator asks of a leader. */
public sealed interface Change {
    /** Adds a peer, changes its address or gives an observer a vote; if {@code expected} is present, only if those are the members. */
    record Put(Peer peer, Optional<Set<Peer>> expected) implements Change {}

    /** Removes a member; if {@code expected} is present, only if those are the members. */
    record Remove(PeerId peer, Optional<Set<Peer>> expected) implements Change {}

    /** Hands leadership to a voter. */
    record Transfer(PeerId target) implements Change {}
}
