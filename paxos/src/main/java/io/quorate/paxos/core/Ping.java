package io.quorate.paxos.core;

/**
 * The heartbeat between two nodes, for all their groups.
 *
 * @param start changes whenever the sender restarts or closes a group
 * @param hearsYou true if the sender has recently received a ping from the receiver
 * @param watching true if the sender wants pings in return
 * @param load how far the sender is behind
 */
public record Ping(long start, boolean hearsYou, boolean watching, NodeLoad load) {
    /** For a sender that keeps up. */
    public Ping(long start, boolean hearsYou, boolean watching) {
        this(start, hearsYou, watching, NodeLoad.NONE);
    }
}
