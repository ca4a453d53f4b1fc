package io.quorate.failover.procedure;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RunnerWaitTest {
    private static final long DEADLINE = seconds(90);

    private static long seconds(int seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }

    @Test
    void aLeaderThatWasElectedLateGetsTheWholeWait() {
        RunnerWait wait = new RunnerWait(false, DEADLINE);

        assertThat(wait.continuesAfterRefusal("n1", seconds(30))).isTrue();
        assertThat(wait.continuesAfterRefusal("n1", seconds(31))).isTrue();
        assertThat(wait.continuesAfterRefusal("n1", seconds(32))).isFalse();
    }

    @Test
    void eachLeaderGetsItsOwnWaitUntilTheDeadline() {
        RunnerWait wait = new RunnerWait(false, DEADLINE);

        assertThat(wait.continuesAfterRefusal("n1", seconds(0))).isTrue();
        assertThat(wait.continuesAfterRefusal("n2", seconds(5))).isTrue();
        assertThat(wait.continuesAfterRefusal("n3", DEADLINE)).isFalse();
    }

    @Test
    void aClusterThatHasRunOperationsGetsTimeForASlowStart() {
        RunnerWait wait = new RunnerWait(true, DEADLINE);

        assertThat(wait.continuesAfterRefusal("n1", seconds(0))).isTrue();
        assertThat(wait.continuesAfterRefusal("n1", seconds(19))).isTrue();
        assertThat(wait.continuesAfterRefusal("n1", seconds(20))).isFalse();
    }
}
