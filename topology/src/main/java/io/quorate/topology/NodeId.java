package io.quorate.topology;

import io.quorate.topology.api.Stable;

/**
 * Name of a node: a process with a data directory and an address. Unique within a cluster.
 *
 * @param value 1 to 63 lower-case letters, digits or dashes
 */
@Stable
public record NodeId(String value) implements Comparable<NodeId> {
    public NodeId {
        Names.check("node", value);
    }

    @Override
    public int compareTo(NodeId other) {
        return value.compareTo(other.value);
    }

    // The generated equals and hashCode are slow without the optimizing compiler.
    @Override
    public boolean equals(Object other) {
        return other instanceof NodeId that && value.equals(that.value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public String toString() {
        return value;
    }
}
