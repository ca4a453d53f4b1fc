package io.quorate.failover.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.detector.Health;
import io.quorate.failover.detector.HealthCause;
import io.quorate.failover.monitor.OutageLines.Line;
import io.quorate.topology.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutageLinesTest {
    private static final NodeId NODE = new NodeId("n3");
    private final OutageLines lines = new OutageLines();

    private List<Line> outage(boolean pinged) {
        return List.of(
                lines.of(NODE, Health.DEGRADED, HealthCause.SILENT, pinged),
                lines.of(NODE, Health.FAILED, HealthCause.REFUSED, pinged),
                lines.of(NODE, Health.DEGRADED, HealthCause.RECOVERING, pinged),
                lines.of(NODE, Health.HEALTHY, HealthCause.NONE, pinged));
    }

    @Test
    void anOutageHasTwoLinesUnlessThePingsReportIt() {
        assertThat(outage(false)).containsExactly(Line.DETAIL, Line.DOWN, Line.DETAIL, Line.UP);
        assertThat(outage(true)).containsOnly(Line.DETAIL);
    }

    @Test
    void otherProblemsAreLoggedEvenDuringAnOutage() {
        assertThat(lines.of(NODE, Health.DEGRADED, HealthCause.DISK_SLOW, true)).isEqualTo(Line.ORDINARY);
        assertThat(lines.of(NODE, Health.HEALTHY, HealthCause.NONE, true)).isEqualTo(Line.ORDINARY);
        lines.of(NODE, Health.FAILED, HealthCause.REFUSED, true);
        assertThat(lines.of(NODE, Health.DEGRADED, HealthCause.DISK_FULL, true)).isEqualTo(Line.ORDINARY);
    }
}
