package io.quorate.paxos.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.resource.Slowdown;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TickQueueTest {
    private final TickQueue ticks = new TickQueue(0, 100);

    @Test
    void aWaitOfLessThanATickIsNoDelay() {
        assertThat(ticks.offer(100, Slowdown.NONE)).isTrue();
        ticks.ran(199);

        assertThat(ticks.delayMillis(199)).isZero();
        assertThat(ticks.offer(200, Slowdown.NONE)).isTrue();
    }

    @Test
    void aWaitCountsBeforeItEndsAndIsForgottenSlowly() {
        ticks.offer(100, Slowdown.NONE);
        assertThat(ticks.offer(1_200, Slowdown.NONE)).isFalse();
        assertThat(ticks.delayMillis(1_200)).isEqualTo(1_000);

        ticks.ran(2_200);
        assertThat(ticks.delayMillis(6_200)).isEqualTo(1_000);
        assertThat(ticks.delayMillis(10_200)).isZero();
    }

    @Test
    void theNextTickIsPostponedByTheWaitOfTheLastOne() {
        ticks.offer(100, Slowdown.NONE);
        ticks.ran(1_200);

        assertThat(ticks.offer(2_100, Slowdown.NONE)).isFalse();
        assertThat(ticks.offer(2_200, Slowdown.NONE)).isTrue();
    }

    @Test
    void aShortageOfCpuLeavesTicksOut() {
        assertThat(LongStream.rangeClosed(1, 8).map(tick -> 100 * tick).filter(now -> {
                    boolean due = ticks.offer(now, Slowdown.of(4));
                    ticks.ran(now);
                    return due;
                }))
                .containsExactly(100L, 500L);
    }
}
