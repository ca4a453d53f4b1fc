package io.quorate.paxos.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.wal.log.MembershipException.Fate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReconfigurationTest {
    private ScriptedGroup group = ScriptedGroup.led(3);

    private static boolean carriesStopSign(Message message) {
        return message instanceof Message.Accept accept
                && accept.entries().stream().anyMatch(Entry.StopSign.class::isInstance);
    }

    private void beginRemoval(ScriptedNode node) {
        group.leader()
                .replica
                .change(group.now, 100, new Change.Remove(node.id(), Optional.empty()), 100 * ScriptedGroup.TIMEOUT);
    }

    @Test
    void aNewcomerCatchesUpAndIsAddedUnderTheSameLeader() {
        group.commit("a");
        ScriptedNode newcomer = group.join(ScriptedGroup.peer(3, Role.VOTER));

        assertThat(group.put(newcomer.peer)).isEmpty();
        assertThat(group.leader()).isSameAs(group.node(0));
        group.commit("b");
        group.assertRunningNodesHave("a", "b");
        assertThat(newcomer.replica.view().configuration().voters()).isEqualTo(4);
        assertThat(newcomer.replica.view().epoch()).isEqualTo(2);
    }

    @Test
    void aNewcomerLearnsTheMembersFromACheckpoint() {
        group.commit("a");
        group.node(0).checkpointAndCompact();
        ScriptedNode newcomer = group.join(ScriptedGroup.peer(3, Role.VOTER));

        assertThat(group.put(newcomer.peer)).isEmpty();
        group.assertRunningNodesHave("a");
        assertThat(newcomer.replica.view()).isEqualTo(group.node(1).replica.view());
    }

    @Test
    void aNewcomerThatDoesNotCatchUpIsNotAdded() {
        ScriptedNode newcomer = group.join(ScriptedGroup.peer(3, Role.VOTER));
        newcomer.diskHangs = true;

        assertThat(group.put(newcomer.peer))
                .get()
                .extracting(Action.Failure::message)
                .asString()
                .contains("did not catch up");
        assertThat(group.leader().replica.view().configuration().number()).isEqualTo(1);
        assertThat(group.leader().emitted(Action.Pause.class)).isEmpty();
    }

    @Test
    void aNewcomerThatDiesWhileItCatchesUpDoesNotBlockOtherChanges() {
        ScriptedNode newcomer = group.join(ScriptedGroup.peer(3, Role.VOTER));
        newcomer.diskHangs = true;
        group.leader()
                .replica
                .change(group.now, 100, new Change.Put(newcomer.peer, Optional.empty()), 1000 * ScriptedGroup.TIMEOUT);
        group.run(100 * ScriptedGroup.TIMEOUT);
        group.crash(newcomer);
        group.run(ScriptedGroup.TIMEOUT);
        assertThat(group.leader().emitted(Action.Finished.class))
                .as("after a short outage")
                .isEmpty();

        group.run(100 * ScriptedGroup.TIMEOUT);
        assertThat(group.remove(group.node(2))).isEmpty();
        assertThat(group.leader().replica.view().configuration().voters()).isEqualTo(2);
    }

    @Test
    void anObserverGetsTheLogButCompletesNoQuorumUntilItIsPromoted() {
        group = ScriptedGroup.led(2);
        ScriptedNode observer = group.join(ScriptedGroup.peer(2, Role.OBSERVER));
        assertThat(group.put(observer.peer)).isEmpty();
        group.node(1).diskHangs = true;
        group.commit("a");
        assertThat(group.leader().values).isEmpty();

        group.node(1).diskHangs = false;
        assertThat(group.put(observer.peer.withRole(Role.VOTER))).isEmpty();
        group.crash(group.node(1));
        group.commit("b");
        group.assertRunningNodesHave("a", "b");
    }

    @Test
    void aRemovedLeaderHandsOverAndReportsSuccessOnlyAfterItsSuccessorCommits() {
        group = ScriptedGroup.led(2);
        group.loses = envelope -> group.node(0).replica.view().configuration().number() == 2;
        beginRemoval(group.node(0));
        group.runOut();
        assertThat(group.node(1).replica.view().configuration().number()).isEqualTo(1);
        assertThat(group.node(0).emitted(Action.Finished.class)).isEmpty();

        group.loses = envelope -> false;
        group.runOut();
        assertThat(group.node(0).emitted(Action.Finished.class))
                .containsExactly(new Action.Finished(100, Optional.empty()));
        assertThat(group.leader()).isSameAs(group.node(1));
        assertThat(group.nodes).allMatch(node -> node.replica.isIdle());
    }

    @Test
    void aStopSignThatPhaseOneFindsIsChosenAndNothingFollowsItInTheOldConfiguration() {
        group.loses = envelope -> envelope.message() instanceof Message.Accepted accepted && accepted.durable() > 0;
        beginRemoval(group.node(0));
        group.settle();
        assertThat(group.node(0).sent(Message.Accept.class)).anyMatch(ReconfigurationTest::carriesStopSign);
        assertThat(group.node(0).replica.refusal()).isPresent();
        group.crash(group.node(0));
        group.loses = envelope -> false;
        group.runOut();
        group.commit("a");

        assertThat(group.leader().replica.view().configuration().voters()).isEqualTo(2);
        assertThat(group.leader().votes.tailMap(2L).values())
                .allMatch(vote -> vote.entry().origin().configuration() == 2);
        group.assertRunningNodesHave("a");
    }

    @Test
    void theOldMembersRecoverAStopSignWhoseAnnouncementWasLostWithTheLeader() {
        ScriptedNode newcomer = group.join(ScriptedGroup.peer(3, Role.VOTER));
        group.loses = envelope -> group.node(0).replica.view().configuration().number() == 2
                && !(envelope.message() instanceof Message.Prepare);
        group.node(0).replica.change(group.now, 100, new Change.Put(newcomer.peer, Optional.empty()), 10_000);
        group.run(ScriptedGroup.TIMEOUT);
        assertThat(group.node(0).sent(Message.Prepare.class))
                .anyMatch(prepare -> prepare.ballot().configuration() == 2);
        group.crash(group.node(0));
        group.loses = envelope -> false;
        group.runOut();
        group.commit("a");

        assertThat(group.leader().replica.view().configuration().voters()).isEqualTo(4);
        group.assertRunningNodesHave("a");
    }

    @Test
    void aChangeEndsAsSoonAsALaterLeaderHasMadeItsStopSignVoid() {
        ScriptedNode old = group.node(0);
        group.loses = envelope -> envelope.message() instanceof Message.Accept accept
                && !accept.entries().isEmpty();
        old.propose("lost");
        beginRemoval(group.node(2));
        group.settle();
        group.cut(0, 1);
        group.cut(0, 2);
        group.loses = envelope -> false;
        group.runOut();
        group.mend(0, 1);
        group.mend(0, 2);
        group.run(ScriptedGroup.TIMEOUT);

        assertThat(old.emitted(Action.Finished.class))
                .singleElement()
                .extracting(finished -> finished.failure().orElseThrow().message())
                .asString()
                .contains("members are unchanged");
    }

    @Test
    void aRemovedPeerJoinsAgainFromItsTombstoneAndCanLead() {
        ScriptedNode third = group.node(2);
        group.commit("a");
        assertThat(group.remove(third)).isEmpty();
        group.crash(third);
        third.state = third.state.tombstone();
        third.votes.clear();
        group.start(third);

        assertThat(group.put(third.peer)).isEmpty();
        assertThat(group.change(group.leader(), new Change.Transfer(third.id())))
                .isEmpty();
        group.commit("b");
        group.assertRunningNodesHave("a", "b");
    }

    @Test
    void aRemovalThatWouldLeaveNoLiveMajorityIsNotBegun() {
        group.crash(group.node(2));

        assertThat(group.remove(group.node(1))).map(Action.Failure::fate).contains(Fate.PASSING);
        assertThat(group.remove(group.node(2))).isEmpty();
    }

    @Test
    void aConditionalChangeNeedsTheExpectedMembersOrItsOwnResult() {
        Set<Peer> before =
                Set.copyOf(group.leader().replica.view().configuration().members());
        Change removeThird = new Change.Remove(group.node(2).id(), Optional.of(before));
        Change removeSecond = new Change.Remove(group.node(1).id(), Optional.of(before));

        assertThat(group.change(group.leader(), removeThird)).isEmpty();
        assertThat(group.change(group.leader(), removeThird)).isEmpty();
        assertThat(group.change(group.leader(), removeSecond))
                .map(Action.Failure::fate)
                .contains(Fate.MEMBERS_CHANGED);
    }

    @Test
    void impossibleChangesAreRefusedWithTheirCause() {
        group = ScriptedGroup.led(1);
        ScriptedNode only = group.node(0);

        assertThat(List.of(
                        group.put(ScriptedGroup.peer(1, Role.WITNESS)).orElseThrow(),
                        group.put(only.peer.withRole(Role.OBSERVER)).orElseThrow(),
                        group.remove(only).orElseThrow()))
                .allMatch(failure -> failure.fate() == Fate.REFUSED)
                .extracting(Action.Failure::message)
                .satisfiesExactly(
                        message -> assertThat(message).contains("does not support witnesses"),
                        message -> assertThat(message).contains("cannot become an observer"),
                        message -> assertThat(message).contains("last voter"));
    }

    @Test
    void aSecondChangeIsToldThatTheLeaderIsBusy() {
        beginRemoval(group.node(2));

        assertThat(group.remove(group.node(1))).map(Action.Failure::fate).contains(Fate.BUSY);
    }
}
