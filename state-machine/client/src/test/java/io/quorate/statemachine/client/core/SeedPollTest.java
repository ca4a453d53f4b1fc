package io.quorate.statemachine.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ClusterId;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SeedPollTest {
    private static final ClusterId A = new ClusterId(new UUID(0, 10));
    private static final ClusterId B = new ClusterId(new UUID(0, 11));

    private final SeedPoll poll = new SeedPoll(List.of("x:1", "y:1"));

    @Test
    void aSilentSeedThatIsAKnownMemberIsNotWaitedFor() {
        poll.answered("y:1", A, List.of("x:1", "y:1"), 0);

        assertThat(poll.isOver(0)).isTrue();
        assertThat(poll.cluster()).contains(A);
    }

    @Test
    void aSeedThatRefusesTheConnectionIsNotWaitedFor() {
        poll.abstained("x:1");
        assertThat(poll.isOver(0)).as("before any answer").isFalse();

        poll.answered("y:1", A, List.of(), 0);
        assertThat(poll.isOver(0)).isTrue();
    }

    @Test
    void anUnknownSilentSeedIsWaitedForUntilTheGracePeriodEnds() {
        poll.answered("y:1", A, List.of("y:1"), 7);

        assertThat(poll.isOver(6 + SeedPoll.GRACE_NANOS)).isFalse();
        assertThat(poll.isOver(7 + SeedPoll.GRACE_NANOS)).isTrue();
        assertThat(poll.cluster()).contains(A);
    }

    @Test
    void seedsOfTwoClustersAreAMixThatNamesBoth() {
        poll.answered("y:1", B, List.of("y:1"), 0);
        poll.answered("x:1", A, List.of("x:1"), 0);

        assertThat(poll.isOver(0)).isTrue();
        assertThat(poll.cluster()).isEmpty();
        assertThat(poll.describeMix()).contains("cluster " + A + " at x:1; cluster " + B + " at y:1");
    }

    @Test
    void aForeignNodeAtAMembersAddressLosesEvenIfItAnswersFirst() {
        poll.answered("x:1", B, List.of("x:1"), 0);
        assertThat(poll.isOver(0)).isFalse();

        poll.answered("y:1", A, List.of("x:1", "y:1"), 0);
        assertThat(poll.cluster()).contains(A);
    }

    @Test
    void clustersThatClaimEachOthersAddressesAreAMix() {
        poll.answered("x:1", B, List.of("x:1", "y:1"), 0);
        poll.answered("y:1", A, List.of("x:1", "y:1"), 0);

        assertThat(poll.cluster()).isEmpty();
    }
}
