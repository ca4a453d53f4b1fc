package io.quorate.statemachine.cluster.protocol;

import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.topology.ShardId;

/** Declares an admin operation for its handler and its callers. {@link AdminJson} binds the request and the reply. */
public record AdminOperation<Q, R>(String name, Class<Q> request, Class<R> reply, Access access, Effect effect) {
    /** Who may call an operation. */
    public enum Access {
        /** Readers. */
        STATUS,
        /** Readers, but only operators for the metadata shard. */
        DATA,
        /** Operators, and the nodes of other clusters that take leases from the shard as their arbiter. */
        LEASE,
        /** Operators, and the nodes of the shard's primary or standby in another cluster. */
        SHIPPER,
        OPERATOR
    }

    /** Whether a node audits a call, and whether its caller must assume that it changed something. */
    public enum Effect {
        READ,
        /** Audited, but leaves nothing changed. */
        PROBE,
        CHANGE
    }

    /** A request or a reply without fields. */
    public record Empty() {}

    public static final Empty EMPTY = new Empty();

    /** Declares an operation that changes nothing and is not audited. */
    public static <Q, R> AdminOperation<Q, R> read(String name, Class<Q> request, Class<R> reply, Access access) {
        return new AdminOperation<>(name, request, reply, access, Effect.READ);
    }

    /** Declares an audited operation for operators. */
    public static <Q, R> AdminOperation<Q, R> change(String name, Class<Q> request, Class<R> reply) {
        return change(name, request, reply, Access.OPERATOR);
    }

    /** Declares an audited operation. */
    public static <Q, R> AdminOperation<Q, R> change(String name, Class<Q> request, Class<R> reply, Access access) {
        return new AdminOperation<>(name, request, reply, access, Effect.CHANGE);
    }

    /** Returns the role that a call needs, unless it is about the metadata shard. */
    public AccessRole role() {
        return switch (access) {
            case STATUS, DATA -> AccessRole.READER;
            case LEASE -> AccessRole.LEASE;
            case SHIPPER -> AccessRole.SHIPPER;
            case OPERATOR -> AccessRole.OPERATOR;
        };
    }

    /** Returns the role that a call about this shard needs. */
    public AccessRole role(String shard) {
        return access == Access.DATA && shard.equals(ShardId.METADATA.value()) ? AccessRole.OPERATOR : role();
    }

    public boolean audited() {
        return effect != Effect.READ;
    }

    @Override
    public String toString() {
        return name;
    }
}
