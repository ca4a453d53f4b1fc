package io.quorate.wal.stripe.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PaceTest {
    private static final long SECOND = 1_000_000_000;

    private long nanos = -5 * SECOND;

    /** Is woken early from every wait of more than a second. */
    private Pace pace(long bytesPerSecond, int rests) {
        return new Pace(bytesPerSecond, rests, () -> nanos, wait -> nanos += Math.min(wait, SECOND));
    }

    private double secondsWaited(Pace pace, int workSeconds, long bytes) {
        nanos += workSeconds * SECOND;
        long before = nanos;
        pace.spend(bytes);
        return (double) (nanos - before) / SECOND;
    }

    @Test
    void workAndWaitTogetherTakeAsLongAsTheRateSays() {
        Pace pace = pace(100, 0);
        assertThat(secondsWaited(pace, 0, 50)).isEqualTo(0.5);
        assertThat(secondsWaited(pace, 1, 3000)).isEqualTo(29);
    }

    @Test
    void ofALongPauseTwoSecondsAreMadeUpFor() {
        assertThat(secondsWaited(pace(100, 0), 60, 500)).isEqualTo(3);
    }

    @Test
    void withoutALimitNobodyWaits() {
        assertThat(secondsWaited(pace(0, 0), 1, 1 << 30)).isZero();
    }

    @Test
    void gentleWorkRestsInProportionButNotForMinutes() {
        Pace pace = pace(100, 3);
        assertThat(secondsWaited(pace, 2, 1)).isEqualTo(6);
        assertThat(secondsWaited(pace, 1, 1)).isEqualTo(3);
        assertThat(secondsWaited(pace, 300, 1)).isEqualTo(10);
    }
}
