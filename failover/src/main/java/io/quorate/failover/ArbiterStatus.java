package io.quorate.failover;

import io.quorate.topology.api.Stable;
import java.time.Duration;
import java.util.List;

/**
 * The state of a shard that has an arbiter, as its leader sees it.
 *
 * @param silence on a standby, the time without a heartbeat that counts towards a promotion; zero on a primary
 * @param lagEntries on a standby, the least that a promotion would lose now; zero on a primary
 * @param problems what stands in the way of an automatic promotion; empty if any one site may be lost
 */
@Stable
public record ArbiterStatus(
        State state, ArbiterSettings settings, Duration silence, long lagEntries, List<String> problems) {
    /** The shard's part, and whether it takes writes. */
    public enum State {
        /** A primary that holds a lease. Only this state takes writes. */
        LEASED,
        /** A primary without a lease. */
        FENCED,
        /** A former primary that does not follow a successor yet. */
        DEMOTED,
        /** A standby that watches the primary's heartbeats. */
        WATCHING,
        /** A standby that has the arbiter's vote and waits for the primary's lease to end. */
        PROMOTING
    }

    public ArbiterStatus {
        problems = List.copyOf(problems);
    }
}
