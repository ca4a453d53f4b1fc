package io.quorate.statemachine.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

class TimeoutsTest {
    private static int told(Duration left) {
        return Timeouts.remainingMillis(left.toNanos());
    }

    @Property
    void theAnswerOfANodeHasTimeForItsWay(@ForAll @LongRange(min = 1, max = Integer.MAX_VALUE) long leftMillis) {
        long told = told(Duration.ofMillis(leftMillis));
        assertThat(told).isPositive();
        long way = leftMillis - told;
        assertThat(way).isGreaterThanOrEqualTo(leftMillis == 1 ? 0 : Math.min(200, leftMillis / 8));
        assertThat(way).isLessThanOrEqualTo(200 + leftMillis / 16);
    }

    @Test
    void aDeadlineThatHasPassedOrIsFarAwayIsWithinBounds() {
        assertThat(told(Duration.ZERO)).isEqualTo(1);
        assertThat(told(Duration.ofSeconds(-3))).isEqualTo(1);
        assertThat(told(Duration.ofDays(1_000))).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void deadlinesOfAboutTheSameAgeShareAGroup() {
        assertThat(told(Duration.ofMillis(2_990))).isEqualTo(told(Duration.ofMillis(3_000)));
    }
}
