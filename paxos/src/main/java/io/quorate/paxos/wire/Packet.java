package io.quorate.paxos.wire;

import io.quorate.paxos.core.Message;
import io.quorate.paxos.core.Ping;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * What one node sends to another at once, for any number of groups.
 *
 * @param fromAddress where answers go, since the receiver may not know the sender
 * @param to a node with another incarnation must drop the packet
 * @param toAddress where the sender reaches the receiver, which a joining node cannot know otherwise
 */
public record Packet(
        PeerId from, String fromAddress, PeerId to, String toAddress, Optional<Ping> ping, List<Item> items) {
    /** A message for one group. */
    public record Item(UUID group, Message message) {}

    public Packet {
        Peer.checkAddress(fromAddress);
        Peer.checkAddress(toAddress);
        items = List.copyOf(items);
    }
}
