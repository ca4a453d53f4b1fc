package io.quorate.failover.operations;

import io.quorate.topology.NodeId;
import io.quorate.topology.api.Stable;
import java.util.Objects;

/** Which node to empty. Its replicas go to the spares of the failover policy first, and never to a node in maintenance. */
@Stable
public record DrainOptions(NodeId node) {
    /** The {@code kind} of its operations. */
    public static final String KIND = "drain";

    public DrainOptions {
        Objects.requireNonNull(node, "node");
    }
}
