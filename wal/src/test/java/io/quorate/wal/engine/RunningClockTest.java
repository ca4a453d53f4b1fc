package io.quorate.wal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RunningClockTest {
    private long real = 5_000;
    private final RunningClock clock = new RunningClock(() -> real, 10, 2_000);

    private void run(long millis) {
        for (long passed = 0; passed < millis; passed += 10) {
            real += 10;
            clock.tick();
        }
    }

    @Test
    void timePassesWhileTicksAreOnTimeOrSlightlyLate() {
        run(1_000);
        real += 110;
        clock.tick();
        assertThat(clock.millis()).isEqualTo(1_110);
        assertThat(clock.recentPauseMillis()).isZero();
    }

    @Test
    void aPauseShowsBeforeTheNextTickAndIsCountedOnce() {
        real += 60_110;
        assertThat(clock.millis()).isEqualTo(110);
        assertThat(clock.recentPauseMillis()).isEqualTo(60_000);
        clock.tick();
        assertThat(clock.millis()).isEqualTo(110);
        assertThat(clock.recentPauseMillis()).isEqualTo(60_000);
    }

    @Test
    void pausesAddUpAndAreForgottenByRunningTime() {
        real += 510;
        clock.tick();
        run(1_000);
        real += 10_110;
        clock.tick();
        assertThat(clock.recentPauseMillis()).isEqualTo(10_400);
        run(1_000);
        assertThat(clock.recentPauseMillis()).isEqualTo(10_000);
        run(1_010);
        assertThat(clock.recentPauseMillis()).isZero();
    }

    @Test
    void aLongerPeriodIsNoPauseAndTimeDoesNotFallWhenItEnds() {
        clock.expectTickIn(150);
        real += 240;
        assertThat(clock.millis()).isEqualTo(240);
        clock.expectTickIn(10);
        assertThat(clock.millis()).isEqualTo(240);
        clock.tick();
        clock.expectTickIn(10);
        assertThat(clock.recentPauseMillis()).isZero();
        real += 240;
        assertThat(clock.millis()).isEqualTo(350);
    }

    @Test
    void timeStillPassesForAProcessThatIsAlwaysLate() {
        for (int tick = 0; tick < 10; tick++) {
            real += 500;
            clock.tick();
        }
        assertThat(clock.millis()).isEqualTo(1_100);
    }
}
