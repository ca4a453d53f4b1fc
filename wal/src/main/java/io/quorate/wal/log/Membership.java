package io.quorate.wal.log;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import java.time.Duration;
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

    /** Hands leadership to a voter; completes when that one leads. */
    CompletableFuture<Void> transferLeadership(PeerId target, Duration timeout);
}
