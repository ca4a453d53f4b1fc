package io.quorate.failover.detector;

import io.quorate.topology.api.Stable;

/** The state of a node or replica in the eyes of one observer. */
@Stable
public enum Health {
    /** The observer lacks evidence. Do not count on it, and do not replace it. */
    UNKNOWN,
    HEALTHY,
    /** It runs, but is slow, lags or is hard to reach. It should not lead. */
    DEGRADED,
    /** It does no useful work. */
    FAILED
}
