package io.quorate.failover.operations;

import io.quorate.statemachine.client.net.NodeAddress;
import io.quorate.topology.NodeId;
import java.util.Objects;

/**
 * Which node takes the place of an old one, as in {@code NodeEvacuation.replaceWith}.
 *
 * @param address where the new node listens
 */
public record ReplaceOptions(NodeId node, String address) {
    /** The {@code kind} of its operations. */
    public static final String KIND = "replace";

    public ReplaceOptions {
        Objects.requireNonNull(node, "node");
        NodeAddress.parse(address);
    }
}
