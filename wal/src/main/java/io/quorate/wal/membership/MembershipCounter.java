package io.quorate.wal.membership;

/** What a member counts, from its start. */
public enum MembershipCounter {
    /** Messages that the transport took. */
    SENT,
    /** Messages that passed the checks of their envelope. */
    RECEIVED,
    /** Probes by this member that got no answer, direct or indirect. */
    FAILED_PROBES,
    /** Claims about this member that it has refuted. */
    REFUTATIONS,
    /** Messages that were too long, damaged or of an unknown version. */
    GARBLED,
    /** Messages of another cluster. */
    FOREIGN,
    /** Messages that were not sealed with the cluster's key. */
    FORGED,
    /** Messages that had arrived before. */
    REPLAYED,
    /** Messages for another member that had, or claims, this address. */
    MISADDRESSED,
    /** Messages that arrived while too many others were waiting. */
    OVERFLOW;

    /** Returns true if this counts messages that were dropped. */
    public boolean isDrop() {
        return compareTo(GARBLED) >= 0;
    }
}
