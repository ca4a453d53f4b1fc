package io.quorate.paxos.core;

/** What {@link PeerLiveness} tells every group of a node about another node. A peer is unreachable until an event says otherwise. */
public enum PeerEvent {
    /** Messages pass in both directions. */
    REACHABLE,
    /** The peer is silent, does not hear this node, or its stream broke. */
    UNREACHABLE,
    /** The peer has restarted or closed a group, so it may no longer lead what it led. */
    RESTARTED,
    /** The peer is reachable, but has had almost no CPU for some time, while this node had some to spare. This is repeated while it lasts. */
    STARVED
}
