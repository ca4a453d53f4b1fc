package io.quorate.paxos.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TickQueueTest {
    private final TickQueue ticks = new TickQueue(0, 100);

    @Test
    void aWaitOfLessThanATickIsNoDelay() {
        assertThat(ticks.offer(100, 1)).isTrue();
        ticks.ran(199);

        assertThat(ticks.delayMillis(199)).isZero();
        assertThat(ticks.offer(200, 1)).isTrue();
    }

    @Test
    void aWaitCountsBeforeItEndsAndIsForgottenSlowly() {
        ticks.offer(100, 1);
        assertThat(ticks.offer(1_200, 1)).isFalse();
        assertThat(ticks.delayMillis(1_200)).isEqualTo(1_000);

        ticks.ran(2_200);
        assertThat(ticks.delayMillis(6_200)).isEqualTo(1_000);
        assertThat(ticks.delayMillis(10_200)).isZero();
    }

    @Test
    void theNextTickIsPostponedByTheWaitOfTheLastOne() {
        ticks.offer(100, 1);
        ticks.ran(1_200);

        assertThat(ticks.offer(2_100, 1)).isFalse();
        assertThat(ticks.offer(2_200, 1)).isTrue();
    }

    @Test
    void aShortageOfCpuLeavesTicksOut() {
        assertThat(LongStream.rangeClosed(1, 8).map(tick -> 100 * tick).filter(now -> {
                    boolean due = ticks.offer(now, 4);
                    ticks.ran(now);
                    return due;
                }))
                .containsExactly(100L, 500L);
    }
}
