package io.quorate.tests.node;

import io.quorate.tests.cluster.OnPaxos;
import org.junit.jupiter.api.Nested;

/** A selection of the tests of whole nodes on Paxos shards. With {@code -Dconsensus=paxos}, all of them run on Paxos. */
@OnPaxos
class PaxosNodesTest {
    @Nested
    class Subscriptions extends SubscriptionTest {}

    @Nested
    class MutualTls extends MutualTlsTest {}

    @Nested
    class Restores extends RestoreTest {}

    @Nested
    class MemberChanges extends MemberChangesTest {}

    @Nested
    class CheckpointTransfers extends CheckpointTransferTest {}

    @Nested
    class SkippedEntries extends SkipWithoutTest {}

    @Nested
    class JobsAndTimers extends JobsAndTimersTest {}
}
