package io.quorate.wal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.resource.Slowdown;
import org.junit.jupiter.api.Test;

class CpuShortageTest {
    private final CpuShortage cpu = new CpuShortage();

    private void record(int samples, long waitMillis) {
        for (int i = 0; i < samples; i++) {
            cpu.record(waitMillis);
        }
    }

    @Test
    void shortWaitsStretchNothing() {
        record(100, 40);

        assertThat(cpu.isShort()).isFalse();
        assertThat(cpu.slowdown()).isEqualTo(Slowdown.NONE);
    }

    @Test
    void aNodeIsBusyLongBeforeItIsShortAndOnlyWhileItsThreadsWait() {
        record(2, 60_000);
        assertThat(cpu.isBusy()).isFalse();

        record(16, 1);
        assertThat(cpu.isBusy()).isTrue();
        assertThat(cpu.isShort()).isFalse();

        record(14, 0);
        assertThat(cpu.isBusy()).isFalse();
    }

    @Test
    void twoPausesAreNoShortage() {
        record(2, 60_000);

        assertThat(cpu.isShort()).isFalse();
    }

    @Test
    void repeatedWaitsStretchTimeoutsUntilTheyEnd() {
        record(3, 200);
        assertThat(cpu.isShort()).isTrue();
        assertThat(cpu.slowdown()).isEqualTo(Slowdown.of(8));

        record(16, 0);
        assertThat(cpu.slowdown()).isEqualTo(Slowdown.NONE);
    }

    @Test
    void theSlowdownHasABound() {
        record(16, 60_000);

        assertThat(cpu.slowdown()).isEqualTo(Slowdown.MAX);
    }
}
