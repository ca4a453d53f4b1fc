package io.quorate.tests.simulation.paxos;

import io.quorate.tests.simulation.RuleViolation;
import java.util.function.Supplier;

/** What every run must keep. The last three are checked after the faults have ended, the others after each event. */
enum PaxosRule {
    /** A ballot has one value per slot, higher ballots repeat a chosen value, and replicas record only that value as committed. */
    ONE_VALUE_PER_SLOT,
    /** Only one replica, between two of its restarts, sends accepts in a ballot. */
    BALLOT_USED_ONCE,
    /** A promise is on disk before it is sent. */
    PROMISE_IS_DURABLE,
    /** The promise on a disk never falls, and no new vote is below it. */
    PROMISE_NEVER_FALLS,
    /** A replica commits only what a quorum of the configuration in force has on its disks. */
    COMMITTED_IS_CHOSEN,
    /** Every majority can identify and restore every chosen value from its disks. */
    CHOSEN_IS_NEVER_LOST,
    /** Each replica delivers the chosen log in order, and only as far as it is on its own disk. */
    DELIVERS_THE_CHOSEN_LOG,
    /** An entry has the same epoch everywhere, epochs never fall, and an epoch has one leader. */
    EPOCHS_AGREE,
    /** The proposals of an epoch that are delivered are a prefix of them. */
    PROPOSALS_COMMIT_AS_A_PREFIX,
    /** A confirmed read covers every write that was acknowledged before the read began. */
    READ_IS_CURRENT,
    /** What a leader reports about its followers' disks and about changes of members is true. */
    REPORTS_ARE_TRUE,
    /** The group serves writes and reads, ends every request, and becomes idle. */
    PROGRESS,
    EQUAL_STATE,
    LINEARIZABLE;

    void check(boolean holds, Supplier<String> detail) {
        RuleViolation.check(holds, this, detail);
    }
}
