package io.quorate.topology;

import io.quorate.topology.api.Stable;

/**
 * Name of a shard, the unit of replication: one consensus group. Unique within a cluster at a time.
 *
 * @param value 1 to 63 lower-case letters, digits or dashes
 */
@Stable
public record ShardId(String value) implements Comparable<ShardId> {
    /** The cluster's own shard, which knows all others and the nodes. */
    public static final ShardId METADATA = new ShardId("meta");

    public ShardId {
        Names.check("shard", value);
    }

    @Override
    public int compareTo(ShardId other) {
        return value.compareTo(other.value);
    }

    // The generated equals and hashCode are slow without the optimizing compiler.
    @Override
    public boolean equals(Object other) {
        return other instanceof ShardId that && value.equals(that.value);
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
