package io.quorate.wal.membership;

import io.quorate.topology.PeerId;
import io.quorate.topology.api.Stable;
import java.util.Collection;

/** One running member. Thread-safe; no method waits for the network. */
@Stable
public interface MembershipService extends AutoCloseable {
    MembershipView view();

    /** Adds a listener, which first hears of every known member and of the coordinator. */
    void addListener(MembershipListener listener);

    void removeListener(MembershipListener listener);

    /**
     * Replaces the addresses through which this member joins. Each is tried, with a backoff, whenever no live member has it.
     *
     * @throws IllegalArgumentException if one is not {@code host:port}
     */
    void setSeeds(Collection<String> addresses);

    /** Marks a dead member as having left, so that no member tries to reach it any more. Does nothing to a live member. */
    void evict(PeerId member);

    /** Tells some members that this one leaves, and stops. If none of those messages arrives, it is declared dead instead. */
    @Override
    void close();
}
