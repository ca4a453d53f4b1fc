package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class WatchOutageTest {
    /** The clock overflows during each test, as {@code System.nanoTime} may. */
    private long now = Long.MAX_VALUE - Duration.ofSeconds(5).toNanos();

    private long answered = now;
    private final WatchOutage outage = new WatchOutage(() -> now, () -> answered);

    private void pass(int seconds) {
        now += Duration.ofSeconds(seconds).toNanos();
    }

    @Test
    void aStreamEndsWithinTenSecondsOfTheLastAnswerHoweverOftenItAsks() {
        outage.asked();
        long wakeUp = outage.nanosLeft();
        assertThat(Duration.ofNanos(wakeUp)).isLessThan(Duration.ofSeconds(10));
        for (int second = 0; second < 9; second++) {
            assertThat(outage.nanosLeft()).isEqualTo(wakeUp - (now - answered)).isPositive();
            pass(1);
            outage.asked();
        }
        assertThat(outage.nanosLeft()).isNotPositive();
    }

    @Test
    void answersToOtherWatchersKeepAStreamOpenUntilTheyStop() {
        outage.asked();
        pass(60);
        answered = now;
        pass(8);
        assertThat(outage.nanosLeft()).isPositive();
        pass(1);
        assertThat(outage.nanosLeft()).isNotPositive();
    }

    @Test
    void theTimeThatASlowReaderTakesIsNoOutage() {
        outage.asked();
        outage.received();
        pass(60);
        outage.asked();
        assertThat(outage.nanosLeft()).isEqualTo(WatchOutage.LIMIT.toNanos());
    }
}
