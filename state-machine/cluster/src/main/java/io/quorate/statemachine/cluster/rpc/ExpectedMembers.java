package io.quorate.statemachine.cluster.rpc;

import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.Optional;
import java.util.Set;

/** Checks the condition on a change of members. */
public final class ExpectedMembers {

    private ExpectedMembers() {}

    /**
     * The members that a call expects; empty if it is unconditional, as those of older clients are.
     *
     * @throws AdminException {@code MEMBERS_CHANGED} if the call is for another generation of the shard
     */
    public static Optional<Set<Peer>> check(Optional<MemberOps.Expected> expected, ShardDescriptor shard) {
        if (expected.isPresent() && !expected.get().generation().equals(shard.generation())) {
            throw recreated(shard.shard(), expected.get().generation(), shard.generation());
        }
        return expected.map(MemberOps.Expected::peers);
    }

    /** The refusal of a call that is meant for another generation of the shard. */
    public static AdminException recreated(ShardId shard, Generation expected, Generation seen) {
        return new AdminException(
                AdminError.MEMBERS_CHANGED,
                "shard " + shard + " was removed and created again: it has generation " + seen + ", not " + expected);
    }
}
