package io.quorate.tests.node;

import io.quorate.tests.cluster.OnPaxos;
import org.junit.jupiter.api.Nested;

/**
 * A selection of the tests of whole nodes on Paxos shards. With {@code -Dconsensus=paxos}, all of them run on Paxos. An empty
 * override leaves out a test whose rule no engine takes part in.
 */
@OnPaxos
class PaxosNodesTest {
    @Nested
    class Subscriptions extends SubscriptionTest {
        @Override
        void whatCameFromTheOtherSideDoesNotGoBackThoughNoPrefixKeepsItAndHotKeysArrive() {}
    }

    @Nested
    class MutualTls extends MutualTlsTest {
        @Override
        void aNodeWithACertificateOfAnotherAuthorityCannotJoin() {}

        @Override
        void aClientIsRefusedByItsDeadlineWithTheCause(Stranger stranger) {}

        @Override
        void anOperatorWithACertificateOfAnotherAuthorityIsRefusedWithTheCause() {}
    }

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
