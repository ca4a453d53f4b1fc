package io.quorate.tests.simulation.paxos;

/** The situations that a set of seeds must reach, so that its checks are not vacuous. */
enum Milestone {
    ELECTION,
    WRITE,
    READ,
    CODED_COMMIT,
    /** A leader sent full copies of a value after it had sent shares. */
    FALLBACK_TO_FULL_COPIES,
    /** A value was first chosen in a later ballot than the one that proposed it. */
    RECOVERED_VALUE,
    VOID_PROPOSAL,
    PAGED_PROMISE,
    STOP_SIGN,
    VOTER_ADDED,
    OBSERVER_ADDED,
    OBSERVER_PROMOTED,
    MEMBER_REMOVED,
    /** A peer was added again after its replica had been deleted. */
    REJOIN,
    WIPED_PEER_REMOVED,
    MEMBER_LOST_ITS_REPLICA,
    TRANSFER,
    COMPACTION,
    CHECKPOINT_INSTALL,
    HALTED_REPLICA_CURED,
    LOST_UNSYNCED_WRITE,
    FULL_DISK,
    DAMAGED_VOTE_READ
}
