package io.quorate.wal.resource;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test runs at a negative time, and across the overflow of the monotonic clock. */
class RateLimiterTest {
    private static final long SECOND = 1_000_000_000;
    private static final long EARLY = -5 * SECOND;
    private static final long LATE = Long.MAX_VALUE - SECOND;

    @ParameterizedTest
    @ValueSource(longs = {EARLY, LATE})
    void withoutCreditEachStepHasItsFullPauseAtTheRateOfThatStep(long start) {
        RateLimiter limiter = new RateLimiter(Duration.ZERO, start);

        assertThat(limiter.spend(200, 100, start + SECOND)).isEqualTo(2 * SECOND);
        assertThat(limiter.spend(200, 25, start + 60 * SECOND)).isEqualTo(8 * SECOND);
        assertThat(limiter.spend(200, 0, start + 68 * SECOND)).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {EARLY, LATE})
    void aPauseThatWasCutShortIsStillOwed(long start) {
        RateLimiter limiter = new RateLimiter(Duration.ZERO, start);
        limiter.spend(300, 100, start);

        assertThat(limiter.waitNanos(start + SECOND)).isEqualTo(2 * SECOND);
        assertThat(limiter.takeBytes(100, start + SECOND)).isZero();
        assertThat(limiter.spend(100, 100, start + SECOND)).isEqualTo(3 * SECOND);
    }

    @ParameterizedTest
    @ValueSource(longs = {EARLY, LATE})
    void unusedTimeCountsOnceAndUpToTheCredit(long start) {
        RateLimiter limiter = new RateLimiter(Duration.ofSeconds(4), start);

        assertThat(limiter.takeBytes(100, start + SECOND)).isEqualTo(100);
        assertThat(limiter.takeBytes(100, start + 60 * SECOND)).isEqualTo(400);
        assertThat(limiter.takeBytes(100, start + 60 * SECOND)).isZero();
        assertThat(limiter.spend(500, 100, start + 120 * SECOND)).isEqualTo(SECOND);
    }
}
