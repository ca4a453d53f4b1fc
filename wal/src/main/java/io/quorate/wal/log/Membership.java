package io.quorate.wal.log;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Changes a shard's members; every call may be repeated with the same arguments. Futures fail with {@link
 * MembershipException}, which says what is wrong and what to do.
 */
public interface Membership {
    /**
     * Adds the peer in its role, or gives an observer a vote; to take one away is refused. Completes when the new configuration is committed.
     * Where it fails, an observer may be no member until the call is repeated.
     */
    CompletableFuture<Void> put(Peer peer, Duration timeout);

    /**
     * Removes a member; refused if it is the last voter. Completes when a configuration without it is committed and no change is under way
     * that could let it in.
     */
    CompletableFuture<Void> remove(PeerId peer, Duration timeout);

    /**
     * As {@link #put(Peer, Duration)}, but only if the members are the expected ones, or already those that this change leads to. The
     * comparison is atomic with the change; if it fails, the fate is {@link MembershipException.Fate#MEMBERS_CHANGED}. The default
     * refuses every call.
     */
    default CompletableFuture<Void> put(Peer peer, Set<Peer> expected, Duration timeout) {
        return unconditionalOnly();
    }

    /** As {@link #remove(PeerId, Duration)}, under the condition of {@link #put(Peer, Set, Duration)}. */
    default CompletableFuture<Void> remove(PeerId peer, Set<Peer> expected, Duration timeout) {
        return unconditionalOnly();
    }

    private static CompletableFuture<Void> unconditionalOnly() {
        return CompletableFuture.failedFuture(
                new MembershipException("this log cannot make a change of members conditional"));
    }

    /** Hands leadership to a voter; completes when that one leads. */
    CompletableFuture<Void> transferLeadership(PeerId target, Duration timeout);
}
