package io.quorate.statemachine.raft.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.engine.CpuShortage;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReportedSlowdownTest {
    private final ReportedSlowdown reported = new ReportedSlowdown(Duration.ofNanos(100));

    @Test
    void aReportHoldsForOneStretchedTimeout() {
        reported.set(5, 1000);

        assertThat(reported.at(1499)).isEqualTo(5);
        assertThat(reported.at(1500)).isOne();
    }

    @Test
    void aNodeThatHasRecoveredIsNoLongerExcused() {
        reported.set(5, 1000);
        reported.set(1, 1001);

        assertThat(reported.at(1002)).isOne();
    }

    @Test
    void aReportOutOfRangeIsBounded() {
        reported.set(Long.MAX_VALUE, 0);
        assertThat(reported.at(0)).isEqualTo(CpuShortage.MAX_SLOWDOWN);
        reported.set(-3, 0);
        assertThat(reported.at(0)).isOne();
    }
}
