package io.quorate.wal.membership;

import io.quorate.topology.api.Stable;

/** Timings of the membership protocol. All members of a cluster should use the same. */
@Stable
public enum MembershipPreset {
    /** One probe a second, for round trips far below 500 ms. */
    LAN,
    /** One probe in five seconds, for round trips far below 3 s. */
    WAN
}
