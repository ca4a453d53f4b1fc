package io.quorate.paxos.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.PeerId;
import io.quorate.wal.log.MembershipException.Fate;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.resource.Slowdown;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ElectionTest {
    private static final long TIMEOUT = ScriptedGroup.TIMEOUT;

    private ScriptedGroup group = ScriptedGroup.led(3);

    @Test
    void aBrokenStreamToTheLeaderElectsAnotherWithoutATimeout() {
        group.commit("a");
        group.crash(group.node(0));
        group.settle();

        assertThat(group.leader().replica.view().epoch()).isEqualTo(2);
        group.commit("b");
        group.assertRunningNodesHave("a", "b");
    }

    /** Tells the other running nodes that node 0 is starved, and what they know of the loads. */
    private void starveFirstNode(NodeLoad ofLastNode) {
        PeerId starved = group.node(0).id();
        NodeLoad load = new NodeLoad(0, Slowdown.MAX);
        group.node(1)
                .replica
                .setLoads(new Loads(
                        NodeLoad.NONE, Map.of(starved, load, group.node(2).id(), ofLastNode)));
        group.node(1).replica.peerChanged(group.now, starved, PeerEvent.STARVED);
        if (group.node(2).replica != null && ofLastNode.hasSpareCpu()) {
            group.node(2).replica.setLoads(new Loads(ofLastNode, Map.of(starved, load)));
            group.node(2).replica.peerChanged(group.now, starved, PeerEvent.STARVED);
        }
        group.settle();
    }

    @Test
    void followersWithSpareCpuReplaceAStarvedLeaderOnceEvenIfBothCampaign() {
        group.commit("a");
        starveFirstNode(NodeLoad.NONE);
        group.run(TIMEOUT);
        ScriptedNode successor = group.leader();
        starveFirstNode(NodeLoad.NONE);
        group.runOut();

        assertThat(group.leader()).isSameAs(successor).isNotSameAs(group.node(0));
        assertThat(successor.replica.view().epoch()).isEqualTo(2);
        group.commit("b");
        group.assertRunningNodesHave("a", "b");
    }

    @Test
    void aStarvedLeaderStaysUnlessAMajorityHasSpareCpu() {
        starveFirstNode(new NodeLoad(0, Slowdown.of(2)));
        starveFirstNode(new NodeLoad(TIMEOUT, Slowdown.NONE));
        group.crash(group.node(2));
        starveFirstNode(NodeLoad.NONE);
        group.runOut();

        assertThat(group.leader()).isSameAs(group.node(0));
        assertThat(group.leader().replica.view().epoch()).isEqualTo(1);
    }

    @Test
    void aReturningNodeDisturbsNoLeader() {
        group.cut(0, 2);
        group.cut(1, 2);
        group.runOut();
        group.mend(1, 2);
        group.mend(0, 2);
        group.runOut();

        assertThat(group.leader()).isSameAs(group.node(0));
        assertThat(group.node(2).replica.view().leader()).contains(group.node(0).id());
        assertThat(group.node(2).replica.view().epoch()).isEqualTo(1);
    }

    @Test
    void aLeaderWithoutAMajorityStepsDown() {
        group.cut(0, 1);
        group.cut(0, 2);
        long index = group.node(0).propose("lost");
        group.run(TIMEOUT);

        assertThat(group.node(0).replica.refusal()).contains(RejectReason.NOT_LEADER);
        assertThat(group.node(0).emitted(Action.Deposed.class)).containsExactly(new Action.Deposed(index - 1));
    }

    @Test
    void theHubLeadsWhenAllOthersReachOnlyIt() {
        group = ScriptedGroup.led(5);
        cutAllButHub();
        group.runOut();

        assertThat(group.leader()).isSameAs(group.node(4));
        group.commit("a");
        group.assertRunningNodesHave("a");
    }

    @Test
    void theOnlyConnectedNodeLeadsAlthoughItNeedsACheckpoint() {
        group = ScriptedGroup.led(5);
        group.crash(group.node(4));
        group.commit("a", "b");
        group.nodes.subList(0, 4).forEach(ScriptedNode::checkpointAndCompact);
        group.commit("c");
        cutAllButHub();
        group.crash(group.node(0));
        group.start(group.node(4));
        group.runOut();

        assertThat(group.leader()).isSameAs(group.node(4));
        group.commit("d");
        group.assertRunningNodesHave("a", "b", "c", "d");
    }

    private void cutAllButHub() {
        for (int one = 0; one < 4; one++) {
            for (int other = 0; other < one; other++) {
                group.cut(one, other);
            }
        }
    }

    @Test
    void theEndsOfAChainDoNotDeposeEachOther() {
        group.cut(0, 2);
        group.runOut();
        group.commit("a");
        group.runOut();

        assertThat(group.leader().replica.view().epoch()).isEqualTo(1);
        group.assertRunningNodesHave("a");
    }

    @Test
    void anIdleGroupElectsAfterTwoSuccessiveCuts() {
        group.cut(0, 1);
        group.runOut();
        group.cut(0, 2);
        group.run(3 * TIMEOUT);

        assertThat(group.leader()).isNotSameAs(group.node(0));
    }

    @Test
    void aLeaderWhoseDiskHangsWhileIdleIsReplacedAfterTheNextWrite() {
        group.node(0).diskHangs = true;
        group.runOut();
        group.node(0).propose("a");
        group.run(group.settings.stallTimeoutMillis() + TIMEOUT);

        assertThat(group.leader()).isNotSameAs(group.node(0));
        assertThat(group.leader().values).containsExactly("a");
        assertThat(group.node(0).replica.problem()).get().asString().contains("disk");
    }

    @Test
    void idleFollowersLearnThatTheLeaderSteppedDownAlthoughItsFirstMessagesAreLost() {
        group.loses = envelope -> true;
        group.node(0).replica.setElectable(group.now, false);
        group.runOut();
        group.loses = envelope -> false;
        group.runOut();

        assertThat(group.leader()).isNotSameAs(group.node(0));
    }

    @Test
    void idleFollowersReplaceALeaderWhoseGroupWasClosedOnALiveNode() {
        group.node(0).losePower();
        announceRestartOfLeader();
        group.run(4 * TIMEOUT);

        assertThat(group.leader()).isNotSameAs(group.node(0));
    }

    @Test
    void aFollowerThatMissedTheClosingChecksOnTheLeaderWhenAnotherAsks() {
        group.node(0).losePower();
        group.node(1).replica.peerChanged(group.now, group.node(0).id(), PeerEvent.RESTARTED);
        group.runOut();

        assertThat(group.leader()).isNotSameAs(group.node(0));
    }

    @Test
    void theClosingOfAnotherGroupCausesNoElection() {
        announceRestartOfLeader();
        group.runOut();

        assertThat(group.leader().replica.view().epoch()).isEqualTo(1);
        assertThat(group.nodes).allMatch(node -> node.replica.isIdle());
    }

    private void announceRestartOfLeader() {
        group.node(1).replica.peerChanged(group.now, group.node(0).id(), PeerEvent.RESTARTED);
        group.node(2).replica.peerChanged(group.now, group.node(0).id(), PeerEvent.RESTARTED);
    }

    @Test
    void aCandidateAnnouncesNoBallotThatARestartCouldReuse() {
        ScriptedNode candidate = group.node(1);
        group.node(2).replica.setElectable(group.now, false);
        candidate.diskHangs = true;
        group.crash(group.node(0));
        group.run(TIMEOUT);
        assertThat(candidate.sent(Message.Prepare.class)).isEmpty();

        candidate.diskHangs = false;
        group.loses = envelope -> envelope.message() instanceof Message.Promise;
        group.run(TIMEOUT);
        Ballot used = candidate.sent(Message.Prepare.class).get(0).ballot();
        Message.Promise old = group.node(2).sent(Message.Promise.class).stream()
                .filter(promise -> promise.ballot().equals(used))
                .findFirst()
                .orElseThrow();
        group.crash(candidate);
        group.forgetActions();
        group.start(candidate);
        group.run(TIMEOUT);
        candidate.replica.receive(group.now, group.node(2).id(), old);

        assertThat(candidate.sent(Message.Prepare.class))
                .isNotEmpty()
                .allMatch(prepare -> prepare.ballot().isAbove(used));
        assertThat(candidate.replica.view().status()).isEqualTo(View.Status.FOLLOWER);
    }

    @Test
    void anAcceptorPromisesOnlyAfterItsWriteAndThenRejectsLowerBallots() {
        ScriptedNode acceptor = group.node(2);
        Ballot high = new Ballot(1, 9, 1);
        group.forgetActions();
        acceptor.replica.receive(group.now, group.node(1).id(), new Message.Prepare(high, 0, 1));
        assertThat(acceptor.sent(Message.Promise.class)).isEmpty();
        acceptor.work();
        assertThat(acceptor.sent(Message.Promise.class))
                .containsExactly(new Message.Promise(high, 0, 1, List.of(), false));

        acceptor.losePower();
        acceptor.open();
        Ballot low = new Ballot(1, 8, 0);
        acceptor.replica.receive(group.now, group.node(0).id(), new Message.Accept(low, 1, List.of(), 0, 0));
        assertThat(acceptor.sent(Message.Rejected.class)).containsExactly(new Message.Rejected(low, high, 0));
    }

    @Test
    void aTransferMakesTheTargetLead() {
        group.commit("a");

        assertThat(group.change(group.node(0), new Change.Transfer(group.node(2).id())))
                .isEmpty();
        assertThat(group.leader()).isSameAs(group.node(2));
        assertThat(group.change(group.node(0), new Change.Transfer(group.node(2).id())))
                .isEmpty();
    }

    @Test
    void aFollowerThatTheNewLeaderCannotReachLearnsOfTheTransfer() {
        group.cut(1, 2);
        assertThat(group.change(group.node(0), new Change.Transfer(group.node(1).id())))
                .isEmpty();
        group.commit("a");
        group.runOut();

        assertThat(group.node(2).replica.view().leader()).isEmpty();
        group.assertRunningNodesHave("a");
    }

    private void beginTransferThatTheTargetIgnores() {
        group.loses = envelope -> envelope.message() instanceof Message.TakeOver;
        group.node(0)
                .replica
                .change(group.now, 1, new Change.Transfer(group.node(2).id()), 1000 * TIMEOUT);
        group.settle();
        assertThat(group.node(0).emitted(Action.Pause.class)).hasSize(1);
        assertThat(group.node(0).emitted(Action.Finished.class)).isEmpty();
    }

    @Test
    void aTransferEndsItsPauseAtOnceIfTheTargetBecomesUnreachable() {
        beginTransferThatTheTargetIgnores();
        group.crash(group.node(2));

        assertThat(group.node(0).emitted(Action.Finished.class)).hasSize(1);
        assertThat(group.leader()).isSameAs(group.node(0));
    }

    @Test
    void aTransferEndsItsPauseAtTheStallTimeoutIfTheTargetHangs() {
        beginTransferThatTheTargetIgnores();
        group.run(group.settings.stallTimeoutMillis());

        assertThat(group.node(0).emitted(Action.Finished.class)).hasSize(1);
        assertThat(group.leader()).isSameAs(group.node(0));
    }

    @Test
    void aTransferToAReplicaThatIsNotElectableIsRefused() {
        group.node(2).replica.setElectable(group.now, false);

        assertThat(group.change(group.node(0), new Change.Transfer(group.node(2).id())))
                .map(Action.Failure::fate)
                .contains(Fate.REFUSED);
        assertThat(group.leader()).isSameAs(group.node(0));
    }
}
