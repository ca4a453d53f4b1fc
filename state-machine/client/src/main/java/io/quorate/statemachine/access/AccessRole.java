package io.quorate.statemachine.access;

import io.quorate.topology.api.Stable;
import java.util.Locale;

/** What a caller may do. Each role includes the ones before it. */
@Stable
public enum AccessRole {
    /** Reads the data of every shard, and the cluster's status. */
    READER,
    /** Also appends to data shards. */
    WRITER,
    /** Also administers the cluster. */
    OPERATOR,
    /** Also takes part in consensus. Only a certificate can have this role. */
    NODE;

    /** @throws IllegalArgumentException if no role has this name, in any case */
    public static AccessRole parse(String name) {
        for (AccessRole role : values()) {
            if (role.name().equalsIgnoreCase(name)) {
                return role;
            }
        }
        throw new IllegalArgumentException("there is no role '" + name + "', only reader, writer, operator and node");
    }

    public boolean includes(AccessRole other) {
        return compareTo(other) >= 0;
    }

    /** Returns the name in lower case, as files and messages spell it. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
