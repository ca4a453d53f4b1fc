package io.quorate.paxos.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ReplicaClockTest {
    private final Queue<Runnable> loops = new ArrayDeque<>();
    private final List<Long> ticks = new ArrayList<>();
    private long real;
    private final ReplicaClock clock = new ReplicaClock(() -> real, loops::add);

    private void tickAt(long millis) {
        real = millis;
        clock.tick(() -> ticks.add(clock.now()));
    }

    @Test
    void followsRealTimeWhileTheLoopsKeepUp() {
        tickAt(100);
        real = 199;
        loops.remove().run();
        tickAt(200);
        loops.remove().run();
        assertThat(ticks).containsExactly(199L, 200L);
    }

    @Test
    void aBacklogCountsAsAQuarterOfItsLength() {
        for (long millis = 100; millis <= 5000; millis += 100) {
            tickAt(millis);
        }
        assertThat(clock.now()).isEqualTo(200 + 4800 / 4);
        assertThat(loops).hasSize(1);
        loops.remove().run();
        tickAt(5100);
        loops.remove().run();
        assertThat(ticks).containsExactly(1400L, 1500L);
    }

    @Test
    void aTickThatCannotBeQueuedDoesNotPreventTheNext() {
        ReplicaClock refusing = new ReplicaClock(() -> real, task -> {
            if (real == 0) {
                throw new OutOfMemoryError("no thread");
            }
            task.run();
        });
        assertThatThrownBy(() -> refusing.tick(() -> {})).hasMessage("no thread");
        real = 100;
        refusing.tick(() -> ticks.add(refusing.now()));
        assertThat(ticks).containsExactly(100L);
    }
}
