package io.quorate.tests.simulation.planner;

/** What every simulated run must keep. */
enum PlannerRule {
    /** No change leaves a shard without a majority of running voters. */
    KEEPS_QUORUM,
    /** A shard is at most one voter off its size, and only while the ledger has an entry for it. */
    KEEPS_ITS_SIZE,
    /** A member is replaced only if it has been in trouble for the whole waiting time, and is not in maintenance. */
    REPLACES_ONLY_THE_LOST,
    /** A node that is removed from the cluster is a member of no shard. */
    REMOVES_ONLY_THE_REPLACED,
    /** A planner runs at most one action for each subject. */
    ONE_CHANGE_AT_A_TIME,
    /** After the faults, every shard has its voters, and the ledger is empty. */
    CONVERGES,
    /** After that, leaders move a bounded number of times, and then nothing happens. */
    DOES_NOT_OSCILLATE
}
