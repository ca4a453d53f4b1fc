package io.quorate.statemachine.store.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.quorate.statemachine.app.RequestObserver.Source;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FailureStreakTest {
    private final FailureStreak streak = new FailureStreak("the command Pay", FailureStreak.OF_CALLS);

    private static long seconds(long count) {
        return Duration.ofSeconds(count).toNanos();
    }

    private void failAt(int... times) {
        IntStream.of(times).forEach(time -> streak.failed(seconds(time)));
    }

    @Test
    void threeFailuresInARowAreReportedUntilACallSucceeds() {
        failAt(1, 2);
        assertThat(streak.problem(seconds(2))).isEmpty();
        failAt(3);
        assertThat(streak.problem(seconds(3)))
                .contains("the command Pay has thrown an exception in each of its last 3 calls");
        streak.succeeded();
        assertThat(streak.problem(seconds(3))).isEmpty();
    }

    @Test
    void oneCallersBadInputAmongGoodCallsIsNotReported() {
        for (int time = 0; time < 100; time++) {
            failAt(time, time);
            assertThat(streak.problem(seconds(time))).isEmpty();
            streak.succeeded();
        }
    }

    @Test
    void oldFailuresAreNotReportedAndDoNotAddUp() {
        failAt(1, 2, 3);
        assertThat(streak.problem(seconds(63))).isEmpty();
        failAt(1000);
        assertThat(streak.problem(seconds(1000))).isEmpty();
    }

    @Test
    void aTimerStaysReportedBetweenItsAttempts() {
        FailureStreak timer = new FailureStreak("the timer Expire", FailureStreak.OF_TIMERS);
        IntStream.of(0, 300, 600).forEach(time -> timer.failed(seconds(time)));

        assertThat(timer.problem(seconds(899))).isPresent();
    }

    @Test
    void neitherARefusalNorAnotherRequestsSuccessEndsAStreakOrBeginsOne() {
        RequestMetrics metrics =
                RequestMetrics.of(new KvApplication(), new ShardId("s"), new MetricRegistry(), () -> true);
        for (int i = 0; i < 3; i++) {
            metrics.handled("Pay", Source.COMMAND, 1, Optional.of("handler-failed"));
            metrics.handled("Pay", Source.COMMAND, 1, Optional.of("no-funds"));
            metrics.handled("Open", Source.COMMAND, 1, Optional.of("duplicate-key"));
            metrics.handled("Balance", Source.QUERY, 1, Optional.empty());
        }

        assertThat(metrics.failing(System.nanoTime()))
                .singleElement()
                .asString()
                .startsWith("the command Pay has");
    }
}
