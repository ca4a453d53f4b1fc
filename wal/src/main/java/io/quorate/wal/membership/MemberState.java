package io.quorate.wal.membership;

import io.quorate.topology.api.Stable;

/** What is believed of a member. For the same incarnation number, a later constant overrides an earlier one. */
@Stable
public enum MemberState {
    /** It answers probes. */
    ALIVE,
    /** It has missed a probe, and may still refute that. */
    SUSPECT,
    /** It has not refuted a suspicion in time. It is alive again once it does. */
    DEAD,
    /** It stopped on purpose, or was evicted. */
    LEFT
}
