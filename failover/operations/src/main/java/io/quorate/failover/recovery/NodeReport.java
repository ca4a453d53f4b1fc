package io.quorate.failover.recovery;

import io.quorate.statemachine.cluster.recovery.NodeInventory;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import java.util.List;
import java.util.stream.Stream;

/**
 * What one running node has told the census.
 *
 * @param members the peers in its list of the membership protocol, in any state
 */
record NodeReport(PeerId peer, String address, NodeInventory inventory, List<Peer> members) {

    NodeReport {
        members = List.copyOf(members);
    }

    /** Returns the peers in its membership list and its address book. A later address of a peer is the more reliable one. */
    Stream<Peer> contacts() {
        return Stream.concat(members.stream(), inventory.knowledge().contacts().stream());
    }
}
