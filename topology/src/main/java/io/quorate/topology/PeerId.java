package io.quorate.topology;

import io.quorate.topology.api.Stable;
import java.util.Objects;

/**
 * A node as a member of consensus groups: its name and the incarnation of its disk. Written {@code n1.00000000deadbeef}.
 *
 * @param node the node
 * @param incarnation of the node's data directory
 */
@Stable
public record PeerId(NodeId node, Incarnation incarnation) implements Comparable<PeerId> {
    public PeerId {
        Objects.requireNonNull(node, "node");
        Objects.requireNonNull(incarnation, "incarnation");
    }

    /** Parses the form that {@link #toString()} writes. */
    public static PeerId parse(String text) {
        int dot = text.indexOf('.');
        if (dot < 0) {
            throw new IllegalArgumentException("peer id '" + text + "' is not of the form node.incarnation");
        }
        return new PeerId(new NodeId(text.substring(0, dot)), Incarnation.parse(text.substring(dot + 1)));
    }

    @Override
    public int compareTo(PeerId other) {
        int byNode = node.compareTo(other.node);
        return byNode != 0 ? byNode : Long.compareUnsigned(incarnation.value(), other.incarnation.value());
    }

    // The generated equals and hashCode are slow without the optimizing compiler.
    @Override
    public boolean equals(Object other) {
        return other instanceof PeerId that
                && incarnation.value() == that.incarnation.value()
                && node.equals(that.node);
    }

    @Override
    public int hashCode() {
        return 31 * node.hashCode() + Long.hashCode(incarnation.value());
    }

    @Override
    public String toString() {
        return node + "." + incarnation;
    }
}
