package io.quorate.paxos.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.Peer;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicationTest {
    private static final long TIMEOUT = ScriptedGroup.TIMEOUT;

    private final ScriptedGroup group = ScriptedGroup.led(3);
    private final ScriptedNode first = group.node(0);
    private final ScriptedNode second = group.node(1);
    private final ScriptedNode third = group.node(2);

    private static String[] numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new);
    }

    @Test
    void threeReplicasDeliverTheSameEntriesInTheFirstEpoch() {
        group.commit("a", "b");

        assertThat(group.nodes)
                .allSatisfy(node -> assertThat(node.emitted(Action.Deliver.class))
                        .containsExactly(
                                new Action.Deliver(1, 0, Bytes.EMPTY),
                                new Action.Deliver(1, 1, Bytes.utf8("a")),
                                new Action.Deliver(1, 2, Bytes.utf8("b"))));
    }

    @Test
    void aSingleVoterCommitsAlone() {
        ScriptedGroup alone = ScriptedGroup.led(1);
        alone.commit("a");
        alone.crash(alone.node(0));
        alone.start(alone.node(0));
        alone.settle();
        alone.commit("b");

        alone.assertRunningNodesHave("a", "b");
    }

    @Test
    void aLeaderSendsBeforeItsOwnWriteAndCountsItselfOnlyAfterIt() {
        group.crash(third);
        first.diskHangs = true;
        long index = first.propose("a");
        group.settle();
        assertThat(second.votes).containsKey(index);
        assertThat(first.replica.progress().committed()).isEqualTo(index - 1);

        first.diskHangs = false;
        group.settle();
        assertThat(first.values).containsExactly("a");
    }

    @Test
    void aFollowerAcknowledgesOnlyWhatIsOnItsDisk() {
        group.crash(third);
        second.diskHangs = true;
        long index = first.propose("a");
        group.run(3 * TIMEOUT);

        assertThat(first.values).isEmpty();
        assertThat(first.replica.durableOn(second.id(), 1)).isEqualTo(index - 1);
        assertThat(first.replica.durableOn(first.id(), 1)).isEqualTo(index);
    }

    @Test
    void aChosenEntryIsDeliveredOnlyWhenItIsOnTheLocalDisk() {
        first.diskHangs = true;
        long index = first.propose("a");
        group.run(TIMEOUT);

        assertThat(first.replica.progress().committed()).isEqualTo(index);
        assertThat(first.values).isEmpty();
        assertThat(second.values).containsExactly("a");
    }

    @Test
    void aSmallCachedEntryCountsWithItsObjects() {
        group.loses = envelope -> envelope.to().equals(third.id());
        group.commit(numbers(2));

        assertThat(first.replica.heldBytes()).isGreaterThan(2 * 200);
    }

    @Test
    void aReplicaThatIsShortOfMemoryCachesLessAndStillServesASlowFollower() {
        group.loses = envelope -> envelope.to().equals(third.id());
        group.commit(numbers(20));
        assertThat(first.replica.heldBytes()).isGreaterThan(group.settings.windowBytes() / 32);

        group.nodes.forEach(node -> node.replica.setMemoryScarce(true));
        first.replica.tick(group.now);
        assertThat(first.replica.heldBytes()).isLessThanOrEqualTo(group.settings.windowBytes() / 32);

        group.loses = envelope -> false;
        group.runOut();
        group.assertRunningNodesHave(numbers(20));
    }

    @Test
    void aFullWindowRefusesProposals() {
        for (String value : numbers(group.settings.maxOpenSlots())) {
            first.propose(value);
        }
        assertThat(first.replica.refusal()).contains(RejectReason.QUEUE_FULL);
        assertThat(second.replica.refusal()).contains(RejectReason.NOT_LEADER);
        assertThatThrownBy(() -> first.propose("more")).isInstanceOf(IllegalStateException.class);

        group.settle();
        assertThat(first.replica.refusal()).isEmpty();
    }

    @Test
    void anIdleGroupNeedsNoTickAndSendsNothing() {
        group.commit("a");
        group.run(2 * TIMEOUT);
        assertThat(group.nodes).allMatch(node -> node.replica.isIdle());

        group.forgetActions();
        group.nodes.forEach(node -> node.replica.tick(group.now + 1000 * TIMEOUT));
        assertThat(group.nodes).allMatch(node -> node.actions.isEmpty());
    }

    @Test
    void theLastCommitNoticeIsRepeatedUntilItArrives() {
        first.propose("a");
        group.settle();
        group.loses = envelope -> true;
        group.run(3 * TIMEOUT);
        assertThat(second.values).isEmpty();

        group.loses = envelope -> false;
        group.run(TIMEOUT);
        group.assertRunningNodesHave("a");
    }

    @Test
    void aLostAcceptIsSentAgain() {
        group.loses = envelope -> true;
        first.propose("a");
        group.settle();
        group.loses = envelope -> false;
        group.commit("b");

        group.assertRunningNodesHave("a", "b");
    }

    @Test
    void aReturningFollowerFetchesFromTheLeadersDisk() {
        group.crash(third);
        group.commit(numbers(50));
        group.start(third);
        group.run(TIMEOUT);

        group.assertRunningNodesHave(numbers(50));
        assertThat(first.emitted(Action.Load.class)).isNotEmpty();
    }

    @Test
    void aLeaderKeepsNoEntriesInMemoryForAFollowerThatHasStoppedWriting() {
        third.diskHangs = true;
        group.commit("a", "b");
        group.run(3 * TIMEOUT);

        assertThat(first.sent(Message.Accept.class))
                .last()
                .extracting(Message.Accept::floor)
                .isEqualTo(3L);
    }

    @Test
    void aFollowerThatIsBehindTheCompactedLogInstallsACheckpoint() {
        group.crash(third);
        group.commit("a", "b");
        first.checkpointAndCompact();
        group.commit("c");
        assertThat(first.votes).hasSize(1);

        group.start(third);
        group.run(TIMEOUT);
        assertThat(third.emitted(Action.InstallCheckpoint.class)).hasSize(1);
        group.assertRunningNodesHave("a", "b", "c");
    }

    @Test
    void aCrashRightAfterAnInstallFindsThePrefixOfTheCheckpoint() {
        group.crash(third);
        group.commit("a", "b");
        first.checkpointAndCompact();
        Prefix prefix = first.replica.prefixAt(first.applied).orElseThrow();
        AcceptorState old = third.state;
        third.state = new AcceptorState(old.promised(), 0, old.committed(), old.history(), Optional.of(prefix));
        third.checkpoint = first.checkpoint;

        third.open();
        assertThat(third.replica.progress().base()).isEqualTo(prefix.index());
        assertThat(third.replica.prefixAt(prefix.index())).contains(prefix);
    }

    @Test
    void aHaltedReplicaStillVotesAndIsHealedByACheckpoint() {
        first.refuses = "poison";
        first.propose("poison");
        group.run(TIMEOUT);
        ScriptedNode leader = group.leader();
        ScriptedNode other = leader == second ? third : second;
        assertThat(leader).isNotSameAs(first);

        group.crash(other);
        group.commit("a");
        assertThat(leader.values).containsExactly("poison", "a");
        assertThat(first.values).isEmpty();

        leader.checkpointAndCompact();
        group.runOut();
        group.commit("b");
        group.assertRunningNodesHave("poison", "a", "b");
    }

    @Test
    void aRestoredGroupContinuesAfterItsCheckpointInAHigherEpoch() {
        ScriptedGroup restored = new ScriptedGroup(3, ScriptedGroup.PLAIN);
        List<Peer> peers = restored.nodes.stream().map(node -> node.peer).toList();
        for (ScriptedNode node : restored.nodes) {
            node.state = AcceptorState.bootstrap(peers, 1, 1);
            node.checkpoint = new ScriptedNode.Checkpoint(1, List.of("old"));
            restored.start(node);
        }
        restored.runOut();
        restored.commit("new");

        restored.assertRunningNodesHave("old", "new");
        assertThat(restored.node(1).emitted(Action.Deliver.class))
                .first()
                .isEqualTo(new Action.Deliver(2, 2, Bytes.EMPTY));
    }

    @Test
    void aCheckpointThatIsOlderThanTheLogIsRefused() {
        group.commit("a");
        first.checkpointAndCompact();
        group.settle();
        first.checkpoint = new ScriptedNode.Checkpoint(0, List.of());

        assertThatThrownBy(first::open).hasMessageContaining("checkpoint at index 0 is older than the Paxos log");
    }

    @Test
    void aReadIsConfirmedByAMajorityWithoutAWrite() {
        group.commit("a");
        group.crash(third);
        second.diskHangs = true;
        first.replica.read(group.now, 7);
        assertThat(first.emitted(Action.ReadConfirmed.class)).isEmpty();

        group.settle();
        assertThat(first.emitted(Action.ReadConfirmed.class)).containsExactly(new Action.ReadConfirmed(7, 1));
    }

    @Test
    void aDeposedLeaderThatDoesNotKnowItFailsItsRead() {
        group.loses =
                envelope -> envelope.from().equals(first.id()) || envelope.to().equals(first.id());
        second.replica.peerChanged(group.now, first.id(), PeerEvent.UNREACHABLE);
        third.replica.peerChanged(group.now, first.id(), PeerEvent.UNREACHABLE);
        group.runOut();
        assertThat(group.nodes).filteredOn(ScriptedNode::leads).hasSize(2);

        group.loses = envelope -> false;
        first.replica.read(group.now, 7);
        group.settle();
        assertThat(first.emitted(Action.ReadConfirmed.class)).isEmpty();
        assertThat(first.emitted(Action.ReadFailed.class)).hasSize(1);
    }
}
