package io.quorate.paxos.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DelayedApplyTest {
    private int batches;
    private final DelayedApply delayed = new DelayedApply(10, 4000, () -> batches++);

    private void deliver(long now, int bytes) {
        delayed.delivered(bytes);
        delayed.advance(now, true);
    }

    @Test
    void theFirstEntryIsAppliedAtOnceAndTheNextOnesTogether() {
        deliver(0, 1);
        assertThat(batches).isEqualTo(1);
        deliver(1, 1);
        deliver(9, 0);
        assertThat(batches).isEqualTo(1);
        assertThat(delayed.isHolding()).isTrue();
        delayed.advance(10, true);
        assertThat(batches).isEqualTo(2);
        assertThat(delayed.isHolding()).isFalse();
    }

    @Test
    void aReadEndsTheDelayForAMoment() {
        deliver(0, 1);
        deliver(1, 1);
        delayed.suspend(2);
        delayed.advance(2, true);
        deliver(100, 1);
        deliver(101, 1);
        assertThat(batches).isEqualTo(4);
        deliver(102, 1);
        assertThat(batches).isEqualTo(4);
    }

    @Test
    void neitherAQuarterOfTheWindowNorALeaderWaits() {
        deliver(0, 1);
        deliver(1, 999);
        deliver(1, 1);
        assertThat(batches).isEqualTo(2);
        delayed.delivered(1);
        delayed.advance(1, false);
        assertThat(batches).isEqualTo(3);
    }
}
