package io.quorate.wal.resource;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallerSharesTest {
    private final CallerShares shares = new CallerShares(5120);

    private long takeAll(String caller) {
        return Stream.generate(() -> shares.tryTake(caller, 1))
                .takeWhile(taken -> taken)
                .count();
    }

    @Test
    void eachCallerThatTakesAllItCanLeavesAFifthToTheNext() {
        assertThat(shares.refusesLargestHolder(1)).isFalse();
        assertThat(takeAll("ann")).isEqualTo(4096);
        assertThat(shares.refusesLargestHolder(1)).isTrue();
        assertThat(takeAll("bob")).isEqualTo(819);
        assertThat(takeAll("cat")).isEqualTo(164);
    }

    @Test
    void whatIsGivenBackCanBeTakenAgain() {
        shares.take("ann", 6000);
        assertThat(shares.tryTake("bob", 1)).isFalse();

        shares.giveBack("ann", 6000);

        assertThat(takeAll("ann")).isEqualTo(4096);
    }
}
