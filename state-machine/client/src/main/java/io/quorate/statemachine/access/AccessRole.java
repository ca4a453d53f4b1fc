package io.quorate.statemachine.access;

import io.quorate.topology.api.Stable;
import java.util.Locale;

/** What a caller may do. Each of the first four roles includes the ones before it, and an operator has the last two as well. */
@Stable
public enum AccessRole {
    /** Reads the data of every shard, and the cluster's status. */
    READER,
    /** Also appends to data shards. */
    WRITER,
    /** Also administers the cluster. */
    OPERATOR,
    /** Also takes part in consensus. Only a certificate can have this role. */
    NODE,
    /** For the nodes of another cluster, on an arbiter's shard only: takes leases and votes there. */
    LEASE,
    /** For the nodes of another cluster, on a primary or a standby only: ships the log to it, fences it, and takes leases from it. */
    SHIPPER;

    /** @throws IllegalArgumentException if no role has this name, in any case */
    public static AccessRole parse(String name) {
        for (AccessRole role : values()) {
            if (role.name().equalsIgnoreCase(name)) {
                return role;
            }
        }
        throw new IllegalArgumentException(
                "there is no role '" + name + "', only reader, writer, operator, node, lease and shipper");
    }

    public boolean includes(AccessRole other) {
        if (isForOtherClusters()) {
            return this == other;
        }
        return compareTo(other.isForOtherClusters() ? OPERATOR : other) >= 0;
    }

    /** Returns whether this role opens only calls between clusters. It includes no other role, not even the reader's. */
    boolean isForOtherClusters() {
        return this == LEASE || this == SHIPPER;
    }

    /** Returns the name in lower case, as files and messages spell it. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
