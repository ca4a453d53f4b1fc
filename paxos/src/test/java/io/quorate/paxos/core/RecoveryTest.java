package io.quorate.paxos.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.Incarnation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a new leader makes of the votes that it finds. */
class RecoveryTest {
    private static final Ballot FIRST = new Ballot(1, 1, 0);
    private static final Ballot SECOND = new Ballot(1, 2, 1);

    private final ScriptedGroup group = ScriptedGroup.led(3);
    private final ScriptedNode first = group.node(0);
    private final ScriptedNode second = group.node(1);
    private final ScriptedNode third = group.node(2);

    /** Gets the values chosen by the first two nodes, of which only the first knows it. */
    private void chooseUnannounced(String... values) {
        group.crash(third);
        for (String value : values) {
            first.propose(value);
        }
        group.settle();
        assertThat(first.values).containsExactly(values);
        group.crash(first);
    }

    @Test
    void valuesThatMayBeChosenAreRecoveredFromPromisesInPages() {
        String[] values =
                Stream.of("a", "b", "c", "d").map(letter -> letter.repeat(100)).toArray(String[]::new);
        chooseUnannounced(values);
        second.replica.setElectable(group.now, false);
        group.start(third);
        group.runOut();

        group.assertRunningNodesHave(values);
        assertThat(second.sent(Message.Promise.class))
                .allMatch(promise -> promise.votes().size() <= 1);
    }

    @Test
    void aStaleSuffixThatOutrunsTheNewLogIsNeverDelivered() {
        group.cut(0, 1);
        group.cut(0, 2);
        Stream.of("w", "x", "y", "z").forEach(first::propose);
        group.runOut();
        group.commit("a");
        group.mend(0, 1);
        group.mend(0, 2);
        group.runOut();
        assertThat(first.replica.progress().logged()).isEqualTo(2);

        assertThat(group.change(group.leader(), new Change.Transfer(first.id())))
                .isEmpty();
        group.commit("b");
        group.assertRunningNodesHave("a", "b");
        assertThat(first.votes.get(4L).entry()).isEqualTo(new Entry.Payload(FIRST, Bytes.utf8("z")));
    }

    @Test
    void aProposalIsVoidAfterAnOlderLeadersValueTookThePlaceOfItsPredecessor() {
        Prefix prefix = first.replica.prefixAt(0).orElseThrow();
        Entry older = new Entry.Payload(FIRST, Bytes.utf8("older"));
        Entry own = new Entry.Payload(SECOND, Bytes.utf8("own"));
        Prefix opened = prefix.then(1, new Entry.NoOp(SECOND, prefix.configuration()));
        assertThat(opened.then(2, own).payloadOf(own)).isEqualTo(Bytes.utf8("own"));

        Prefix interrupted = opened.then(2, older);
        assertThat(interrupted.payloadOf(older)).isEqualTo(Bytes.EMPTY);
        assertThat(interrupted.then(3, own).payloadOf(own)).isEqualTo(Bytes.EMPTY);
        assertThat(interrupted.then(3, own).epoch()).isEqualTo(2);
    }

    @Test
    void aDamagedVoteIsNeverTakenForNoVote() {
        chooseUnannounced("a");
        group.crash(second);
        second.votes.put(1L, Vote.damaged(1));
        group.start(second);
        group.start(third);
        group.runOut();
        assertThat(group.nodes).noneMatch(ScriptedNode::leads);
        assertThat(second.replica.problem()).get().asString().contains("index 1 is damaged");

        group.start(first);
        group.runOut();
        group.assertRunningNodesHave("a");
        assertThat(second.replica.problem()).isEmpty();
    }

    @Test
    void aDamagedChosenSlotIsRepairedFromAPeer() {
        group.commit("a", "b");
        group.runOut();
        group.crash(second);
        second.votes.put(1L, Vote.damaged(1));
        group.start(second);
        group.run(ScriptedGroup.TIMEOUT);

        group.assertRunningNodesHave("a", "b");
        assertThat(second.votes.get(1L)).isEqualTo(first.votes.get(1L));
    }

    @Test
    void aFollowerFetchesFromAnotherMemberWhatIsDamagedOnTheLeader() {
        group.crash(third);
        group.commit("a", "b");
        first.votes.put(1L, Vote.damaged(1));
        group.start(third);
        group.runOut();

        group.assertRunningNodesHave("a", "b");
    }

    @Test
    void damageBelowTheCheckpointDoesNotLowerWhatIsReportedAsDurable() {
        group.commit("a", "b");
        group.crash(second);
        second.checkpoint = new ScriptedNode.Checkpoint(2, List.of("a", "b"));
        second.votes.put(1L, Vote.damaged(1));
        second.votes.put(2L, Vote.damaged(2));
        group.loses = envelope -> envelope.message() instanceof Message.Fetched;
        group.start(second);
        group.run(ScriptedGroup.TIMEOUT);
        assertThat(second.replica.progress().durable()).isEqualTo(2);

        group.loses = envelope -> false;
        group.runOut();
        group.commit("c");
        group.assertRunningNodesHave("a", "b", "c");
    }

    @Test
    void theOthersChooseAStopSignAgainIfTheOnlyReplicaThatKnowsItCannotSupplyIt() {
        ScriptedNode newcomer = group.join(ScriptedGroup.peer(3, Role.VOTER));
        group.loses = envelope -> first.replica.view().configuration().number() == 2;
        first.replica.change(group.now, 100, new Change.Put(newcomer.peer, Optional.empty()), 10_000);
        group.run(ScriptedGroup.TIMEOUT);
        group.crash(first);
        first.votes.put(1L, Vote.damaged(1));
        group.start(first);
        group.loses = envelope -> false;
        group.runOut();
        group.commit("a");

        group.assertRunningNodesHave("a");
        assertThat(second.replica.view().configuration().number()).isEqualTo(2);
    }

    private void deleteAndJoin(ScriptedNode node) {
        group.crash(node);
        node.state = node.state.tombstone();
        node.votes.clear();
        group.start(node);
    }

    @Test
    void aVoterThatDeletedItsLogVotesAgainAfterTheOthersHaveElectedWithoutIt() {
        group.commit("a");
        deleteAndJoin(third);
        group.runOut();
        assertThat(third.replica.problem()).isEmpty();

        group.crash(first);
        group.runOut();
        group.commit("b");
        group.assertRunningNodesHave("a", "b");
    }

    @Test
    void aVoterRegainsItsVoteAlthoughTheLeaderMissedThatAnotherIsElectableAgain() {
        second.replica.setElectable(group.now, false);
        deleteAndJoin(third);
        group.runOut();
        group.loses = envelope -> true;
        second.replica.setElectable(group.now, true);
        group.settle();
        group.loses = envelope -> false;
        group.runOut();

        assertThat(third.replica.problem()).isEmpty();
    }

    @Test
    void aLeaderKeepsItsBallotIfItNeedsTheVoterThatDeletedItsLog() {
        deleteAndJoin(third);
        group.crash(second);
        group.runOut();
        group.commit("a");

        group.assertRunningNodesHave("a");
        assertThat(third.replica.problem()).get().asString().contains("log was deleted");
    }

    @Test
    void aVoterThatKeepsOnlyAPromiseOfTheNextConfigurationDoesNotBlockTheOthers() {
        group.commit("a");
        Peer observer = group.join(ScriptedGroup.peer(3, Role.OBSERVER)).peer;
        group.loses = envelope -> first.replica.view().configuration().number() == 2;
        first.replica.change(group.now, 1, new Change.Put(observer, Optional.empty()), 20 * ScriptedGroup.TIMEOUT);
        group.run(ScriptedGroup.TIMEOUT);
        assertThat(first.state.promised().configuration()).isEqualTo(2);
        assertThat(second.replica.view().configuration().number()).isEqualTo(1);

        deleteAndJoin(first);
        group.loses = envelope -> false;
        group.runOut();
        group.commit("b");

        group.assertRunningNodesHave("a", "b");
    }

    @Test
    void aWipedDiskIsAnotherPeerAndCompletesNoQuorum() {
        chooseUnannounced("a");
        group.crash(second);
        group.join(new Peer(new PeerId(second.id().node(), new Incarnation(2)), second.peer.address(), Role.VOTER));
        group.start(third);
        group.runOut();

        assertThat(group.nodes).noneMatch(ScriptedNode::leads);
    }

    @Test
    void aVoterThatDeletedItsLogTakesNoPartInPhaseOne() {
        chooseUnannounced("a");
        deleteAndJoin(second);
        group.start(third);
        group.runOut();
        assertThat(group.nodes).noneMatch(ScriptedNode::leads);

        group.start(first);
        group.runOut();
        group.assertRunningNodesHave("a");
    }
}
