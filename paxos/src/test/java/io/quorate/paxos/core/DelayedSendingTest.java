package io.quorate.paxos.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DelayedSendingTest {
    private static final PaxosSettings DELAYED = new PaxosSettings(
            ScriptedGroup.TIMEOUT, ScriptedGroup.TIMEOUT, 10 * ScriptedGroup.TIMEOUT, 8, 4096, 4096, 0, 16, 10);

    /** Proposes without letting time pass, and returns the nodes that have logged the entry. */
    private static List<ScriptedNode> holdersOf(ScriptedGroup group, String value) {
        long slot = group.leader().propose(value);
        group.settle();
        return group.nodes.stream().filter(node -> node.votes.containsKey(slot)).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void aMajorityCommitsAtOnceAndTheOthersFollowAtTheNextTick(int voters) {
        ScriptedGroup group = ScriptedGroup.led(voters, DELAYED);
        assertThat(holdersOf(group, "a")).hasSize(voters);
        assertThat(holdersOf(group, "b")).hasSize(voters / 2 + 1);
        assertThat(group.leader().values).containsExactly("a", "b");
        group.run(DELAYED.tickMillis());
        group.assertRunningNodesHave("a", "b");
    }

    @Test
    void aStalledFollowerLosesItsPlaceAfterOneTick() {
        ScriptedGroup group = ScriptedGroup.led(3, DELAYED);
        holdersOf(group, "a");
        holdersOf(group, "b").get(1).diskHangs = true;
        holdersOf(group, "c");
        assertThat(group.leader().values).containsExactly("a", "b");
        group.run(DELAYED.tickMillis());
        holdersOf(group, "d");
        assertThat(group.leader().values).containsExactly("a", "b", "c", "d");
    }

    @Test
    void nothingIsDelayedWhileACallerWaitsForFollowers() {
        ScriptedGroup group = ScriptedGroup.led(3, DELAYED);
        holdersOf(group, "a");
        holdersOf(group, "b");
        group.leader().replica.hurry(group.now);
        group.settle();
        group.assertRunningNodesHave("a", "b");
        assertThat(holdersOf(group, "c")).hasSize(3);
    }

    @Test
    void anEntryThatOnlyAMajorityHasSurvivesTheLeader() {
        ScriptedGroup group = ScriptedGroup.led(3, DELAYED);
        holdersOf(group, "a");
        assertThat(holdersOf(group, "b")).hasSize(2);
        group.crash(group.leader());
        group.runOut();
        group.assertRunningNodesHave("a", "b");
    }
}
