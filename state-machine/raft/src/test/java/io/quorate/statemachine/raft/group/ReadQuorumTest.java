package io.quorate.statemachine.raft.group;

import static io.quorate.statemachine.raft.group.TestGroup.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.group.ReadQuorum.Verdict;
import io.quorate.topology.PeerId;
import io.quorate.topology.quorum.VoterSets;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ReadQuorumTest {
    private static final long TERM = 7;
    private static final long FIRST = 100;

    /** Each letter is a voter. The leader is a. */
    private static ReadQuorum quorum(String current, String previous) {
        return new ReadQuorum(id("a"), new VoterSets<>(ids(current), ids(previous)), TERM, FIRST);
    }

    private static Set<PeerId> ids(String letters) {
        return letters.chars().mapToObj(c -> id(Character.toString(c))).collect(Collectors.toSet());
    }

    @Test
    void aReplyToARequestFromBeforeTheRoundDoesNotCount() {
        ReadQuorum quorum = quorum("abc", "");
        quorum.replied(id("b"), FIRST - 1, TERM);
        assertThat(quorum.verdict()).isEqualTo(Verdict.OPEN);
        quorum.replied(id("b"), FIRST, TERM);
        assertThat(quorum.verdict()).isEqualTo(Verdict.CONFIRMED);
    }

    @Test
    void aReplyOfAnotherTermDoesNotConfirm() {
        ReadQuorum quorum = quorum("abc", "");
        quorum.replied(id("b"), FIRST, TERM - 1);
        assertThat(quorum.verdict()).isEqualTo(Verdict.OPEN);
        quorum.replied(id("c"), FIRST + 1, TERM + 1);
        assertThat(quorum.verdict()).isEqualTo(Verdict.DEPOSED);
        quorum.replied(id("b"), FIRST + 2, TERM);
        assertThat(quorum.verdict()).as("a verdict is final").isEqualTo(Verdict.DEPOSED);
    }

    @Test
    void aVoterCountsOnceAndAnObserverNotAtAll() {
        ReadQuorum quorum = quorum("abcde", "");
        quorum.replied(id("b"), FIRST, TERM);
        quorum.answered(id("b"), TERM);
        quorum.replied(id("o"), FIRST + 1, TERM);
        quorum.replied(id("o"), FIRST + 2, TERM + 1);
        assertThat(quorum.verdict()).isEqualTo(Verdict.OPEN);
        assertThat(quorum.awaited()).isEqualTo(ids("cde"));
        quorum.answered(id("e"), TERM);
        assertThat(quorum.verdict()).isEqualTo(Verdict.CONFIRMED);
        assertThat(quorum.confirmed()).isEqualTo(ids("abe"));
    }

    @Test
    void aJointConfigurationNeedsBothMajoritiesAndALeavingLeaderCountsOnlyInTheOldOne() {
        ReadQuorum quorum = quorum("bc", "abc");
        quorum.answered(id("b"), TERM);
        assertThat(quorum.verdict()).isEqualTo(Verdict.OPEN);
        quorum.answered(id("c"), TERM);
        assertThat(quorum.verdict()).isEqualTo(Verdict.CONFIRMED);

        ReadQuorum shrinking = quorum("a", "ab");
        assertThat(shrinking.verdict()).isEqualTo(Verdict.OPEN);
        assertThat(quorum("a", "").verdict()).isEqualTo(Verdict.CONFIRMED);
        assertThat(quorum("b", "").verdict()).isEqualTo(Verdict.OPEN);
    }

    @Test
    void failuresEndARoundOnlyWhenNoMajorityIsLeft() {
        ReadQuorum quorum = quorum("abcde", "");
        quorum.failed(id("b"), "down");
        quorum.replied(id("b"), FIRST, TERM);
        quorum.failed(id("b"), "down");
        quorum.failed(id("c"), "down");
        quorum.failed(id("d"), "down");
        assertThat(quorum.verdict()).isEqualTo(Verdict.OPEN);
        quorum.failed(id("e"), "timed out");
        assertThat(quorum.verdict()).isEqualTo(Verdict.NO_MAJORITY);
        assertThat(quorum.reason()).contains("timed out").doesNotContain(id("b").toString());
    }
}
