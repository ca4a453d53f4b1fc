package io.quorate.statemachine.raft.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.resource.Slowdown;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReportedSlowdownTest {
    private final ReportedSlowdown reported = new ReportedSlowdown(Duration.ofNanos(100));

    @Test
    void aReportHoldsForOneStretchedTimeout() {
        reported.set(Slowdown.of(5), 1000);

        assertThat(reported.at(1499)).isEqualTo(Slowdown.of(5));
        assertThat(reported.at(1500)).isEqualTo(Slowdown.NONE);
    }

    @Test
    void aNodeThatHasRecoveredIsNoLongerExcused() {
        reported.set(Slowdown.of(5), 1000);
        reported.set(Slowdown.of(1), 1001);

        assertThat(reported.at(1002)).isEqualTo(Slowdown.NONE);
    }
}
