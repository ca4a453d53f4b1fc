package io.quorate.statemachine.raft.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.group.TestGroup;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FirstCandidateTest {
    /** This replica is "a", so it is the first voter of one group, the second of the next, and the third of the last. */
    private final TestGroup[] places = {
        new TestGroup("a", "b", "c"), new TestGroup("0", "a", "c"), new TestGroup("0", "1", "a")
    };

    private final FirstCandidate chosen = new FirstCandidate(places[0], new UUID(0, 0));

    @Test
    void eachGroupHasOneFirstCandidateAndEachVoterItsShare() {
        int[] shares = new int[places.length];
        for (int number = 0; number < 300; number++) {
            UUID group = UUID.nameUUIDFromBytes(new byte[] {(byte) number, (byte) (number >> 8)});
            int[] claims = IntStream.range(0, places.length)
                    .filter(place -> new FirstCandidate(places[place], group).claim())
                    .toArray();
            assertThat(claims).hasSize(1);
            shares[claims[0]]++;
        }
        assertThat(IntStream.of(shares)).allMatch(share -> share > 70);
    }

    @Test
    void aVoterThatKeepsLosingMakesWay() {
        assertThat(IntStream.range(0, 5).mapToObj(attempt -> chosen.claim()))
                .containsExactly(true, true, true, false, false);
    }

    @Test
    void itDoesNotInterruptTheElectionOfAnotherVoter() {
        assertThat(chosen.claim()).isTrue();
        places[0].leadAnew(2);
        assertThat(chosen.claim()).isFalse();
    }
}
