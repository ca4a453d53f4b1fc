package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.rpc.ExpectedMembers;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a caller expects of a shard's members while it changes one of them. Each attempt compares the leader's status with the
 * expectation, and then sends what it saw, which the leader compares again atomically with the change.
 */
record MemberCondition(ShardMembers expected, Scope scope) {

    /** How much must stay as expected. */
    enum Scope {
        /** Only the shard's generation: the caller decides again if other members change. */
        GENERATION,
        /** All other members. */
        MEMBERS
    }

    /** The members in a shard's status. */
    static ShardMembers membersIn(ReplicaStatus status) {
        ShardDescriptor shard = status.descriptor().orElseThrow();
        return new ShardMembers(shard.shard(), shard.generation(), Set.copyOf(status.peers()));
    }

    ShardId shard() {
        return expected.shard();
    }

    /** A condition on exactly these members. */
    MemberCondition withMembers(ShardMembers members) {
        return new MemberCondition(members, Scope.MEMBERS);
    }

    /**
     * Checks everything but the member on the node that is being changed.
     *
     * @return the members that the leader has
     */
    ShardMembers checkOthers(ReplicaStatus leader, NodeId node) {
        ShardMembers seen = membersIn(leader);
        boolean holds = scope == Scope.GENERATION
                ? seen.generation().equals(expected.generation())
                : seen.without(node).equals(expected.without(node));
        if (!holds) {
            throw changed(expected, seen);
        }
        return seen;
    }

    /** Checks that the node may be removed: it is the member that was expected, or it is gone already. */
    ShardMembers checkRemoval(ReplicaStatus leader, NodeId node) {
        ShardMembers seen = checkOthers(leader, node);
        if (scope != Scope.GENERATION && seen.on(node).isPresent() && !seen.equals(expected)) {
            throw changed(expected, seen);
        }
        return seen;
    }

    /** Checks that the members differ from the expected ones only by the steps of one replacement. */
    void checkReplacement(ShardMembers seen, NodeId old, PeerId newcomer) {
        boolean oldIsUnexpected = seen.on(old)
                .filter(peer -> !peer.id().equals(newcomer) && !expected.peers().contains(peer))
                .isPresent();
        ShardMembers others = seen.without(old).without(newcomer.node());
        if (oldIsUnexpected || !others.equals(expected.without(old).without(newcomer.node()))) {
            throw changed(expected, seen);
        }
    }

    static AdminException changed(ShardMembers expected, ShardMembers seen) {
        if (!expected.generation().equals(seen.generation())) {
            return ExpectedMembers.recreated(seen.shard(), expected.generation(), seen.generation());
        }
        return changed(seen.shard(), expected.roles(), seen.roles());
    }

    static AdminException changed(ShardId shard, Map<NodeId, Role> expected, Map<NodeId, Role> seen) {
        String difference = expected.equals(seen)
                ? "one of " + ShardMembers.describe(seen) + " has another incarnation or address"
                : "they are " + ShardMembers.describe(seen) + ", not " + ShardMembers.describe(expected);
        return new AdminException(
                AdminError.MEMBERS_CHANGED,
                "the members of shard " + shard + " were changed by another caller: " + difference
                        + "; check that this change is still wanted before you repeat it");
    }

    /** Turns the leader's refusal into an error that is retried, so that the next attempt decides by the new members. */
    static AdminException retried(AdminException failure) {
        return failure.kind() == AdminError.MEMBERS_CHANGED
                ? new AdminException(AdminError.CONFLICT, failure.getMessage(), failure)
                : failure;
    }

    /** Returns what makes a request conditional on these members. */
    static Optional<MemberOps.Expected> on(ShardMembers members) {
        return Optional.of(new MemberOps.Expected(members.generation(), members.peers()));
    }
}
