package io.quorate.tests.simulation.replication;

/** Situations that the seeds must reach between them. */
enum GossipMilestone {
    UNSYNCED_WRITES_LOST,
    RELAYED,
    TOMBSTONE_COLLECTED,
    SNAPSHOT_FOR_A_NEW_REPLICA,
    SNAPSHOT_AFTER_A_HANDOVER,
    WRITE_OF_A_REMOVED_REPLICA_FENCED,
    OVERLOADED,
    HELD_FOR_ITS_CLOCK,
    DISK_FULL
}
