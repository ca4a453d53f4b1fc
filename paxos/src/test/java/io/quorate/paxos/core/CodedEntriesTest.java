package io.quorate.paxos.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.MembershipException.Fate;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CodedEntriesTest {
    private static final String LARGE = "0123456789".repeat(10);
    private static final Ballot FIRST = new Ballot(1, 1, 0);

    private final ScriptedGroup group = ScriptedGroup.led(5, ScriptedGroup.PLAIN.withCoding(3, 16));
    private final ScriptedNode leader = group.node(0);
    private final Coding coding = new Coding();

    private List<Entry> entriesSent() {
        return leader.sent(Message.Accept.class).stream()
                .flatMap(accept -> accept.entries().stream())
                .toList();
    }

    @Test
    void aLargePayloadCommitsAsOneShareEachAndFollowersRestoreItFromEachOther() {
        group.forgetActions();
        group.commit(LARGE);

        assertThat(entriesSent())
                .hasSize(4)
                .allMatch(entry ->
                        entry instanceof Entry.Share share && share.bytes().length() == 34);
        assertThat(leader.sent(Message.Gathered.class)).isEmpty();
        group.assertRunningNodesHave(LARGE);
        assertThat(group.nodes).allMatch(node -> node.votes.get(1L).entry().isWhole());
    }

    @Test
    void aSmallPayloadIsNotCoded() {
        group.commit("small");

        assertThat(entriesSent()).allMatch(Entry::isWhole);
    }

    @Test
    void fourOfFiveSharesDoNotCommitButFullCopiesThenDo() {
        group.node(4).diskHangs = true;
        leader.propose(LARGE);
        group.settle();
        assertThat(leader.values).isEmpty();

        group.run(ScriptedGroup.TIMEOUT);
        assertThat(leader.values).containsExactly(LARGE);

        group.forgetActions();
        leader.propose(LARGE);
        group.settle();
        assertThat(leader.values).hasSize(2);
    }

    @Test
    void codingStopsWhileAVoterIsDownAndResumesWhenItIsBack() {
        group.crash(group.node(4));
        group.commit(LARGE);
        assertThat(entriesSent()).allMatch(Entry::isWhole);

        group.start(group.node(4));
        group.run(ScriptedGroup.TIMEOUT);
        group.commit(LARGE);
        assertThat(entriesSent()).anyMatch(Entry.Share.class::isInstance);
        group.assertRunningNodesHave(LARGE, LARGE);
    }

    @Test
    void aCodedCommitSurvivesTheLossOfTheLeaderAndOneMore() {
        leader.propose(LARGE);
        group.settle();
        assertThat(leader.values).containsExactly(LARGE);
        group.crash(leader);
        group.crash(group.node(1));
        group.runOut();

        group.assertRunningNodesHave(LARGE);
    }

    @Test
    void aValueWithTooFewSharesBecomesANoOpAndVoidsItsSuccessor() {
        group.loses = envelope -> !envelope.to().equals(group.node(1).id());
        leader.propose(LARGE);
        leader.propose("next");
        group.settle();
        group.crash(leader);
        group.crash(group.node(4));
        group.loses = envelope -> false;
        group.runOut();
        group.commit("later");

        assertThat(group.leader().votes.get(1L).entry()).isInstanceOf(Entry.NoOp.class);
        assertThat(group.leader().votes.get(2L).entry()).isEqualTo(new Entry.Payload(FIRST, Bytes.utf8("next")));
        group.assertRunningNodesHave("later");
    }

    @Test
    void recoveryGroupsSharesByValueAndNotByBallot() {
        Entry.Payload value = new Entry.Payload(FIRST, Bytes.utf8(LARGE));
        List<Entry.Share> shares = coding.split(value, 3, 5);
        Vote newer = new Vote(1, new Ballot(1, 2, 1), shares.get(4));
        Vote foreign = new Vote(
                1,
                new Ballot(1, 2, 1),
                coding.share(
                        new Entry.Payload(newer.ballot(), value.bytes()),
                        shares.get(4).cut()));
        Vote one = new Vote(1, FIRST, shares.get(0));
        Vote other = new Vote(1, FIRST, shares.get(3));

        assertThat(PhaseOne.possiblyChosen(List.of(newer, one, other), coding)).contains(value);
        assertThat(PhaseOne.possiblyChosen(List.of(foreign, one, other), coding))
                .isEmpty();
    }

    @Test
    void anyThreeOfFiveSharesRestoreAPayloadOfAnyLength() {
        for (int length = 1; length < 30; length++) {
            Entry.Payload value = new Entry.Payload(FIRST, Bytes.utf8(LARGE.substring(0, length)));
            List<Entry.Share> shares = coding.split(value, 3, 5);
            assertThat(shares).allMatch(share -> share.equals(coding.share(value, share.cut())));
            for (int subset = 0; subset < 32; subset++) {
                int held = subset;
                List<Entry> parts = shares.stream()
                        .filter(share -> (held >> share.cut().index() & 1) == 1)
                        .map(Entry.class::cast)
                        .toList();
                assertThat(coding.restore(parts)).isEqualTo(Optional.of(value).filter(whole -> parts.size() >= 3));
            }
        }
    }

    @Test
    void membersChangeOnlyAfterTheNewMajorityHasFullCopies() {
        group.loses = envelope -> envelope.message() instanceof Message.Gather;
        group.commit(LARGE);
        assertThat(group.remove(group.node(4))).map(Action.Failure::fate).contains(Fate.PASSING);

        group.loses = envelope -> false;
        assertThat(group.remove(group.node(4))).isEmpty();
    }

    @Test
    void aShareWhoseSiblingsAreCompactedIsReplacedByACheckpoint() {
        ScriptedNode late = group.node(4);
        group.loses = envelope -> envelope.from().equals(late.id()) && envelope.message() instanceof Message.Gather;
        group.commit(LARGE);
        group.nodes.subList(0, 4).forEach(ScriptedNode::checkpointAndCompact);
        group.loses = envelope -> false;
        group.runOut();

        assertThat(late.emitted(Action.InstallCheckpoint.class)).hasSize(1);
        group.assertRunningNodesHave(LARGE);
    }

    @Test
    void codingThatAMajorityCouldNotRestoreIsRefused() {
        group.settings.checkCoding(5);

        assertThatThrownBy(() -> group.settings.checkCoding(3)).hasMessageContaining("needs 4 to 64 voters");
        assertThatThrownBy(() -> ScriptedGroup.PLAIN.withCoding(1, 16)).hasMessageContaining("dataShares is 1");
    }
}
