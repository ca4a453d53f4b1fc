package io.quorate.statemachine.node.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.store.hosted.ShardTimes;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class TimeFindingsTest {
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;
    private static final long NOW = 1_800_000_000_000L;

    private static List<ClusterFinding> findings(ShardTimes times) {
        return TimeFindings.of(new NodeId("n1"), new ShardId("s"), times);
    }

    private static List<ClusterFinding> withOldestKey(OptionalLong millis) {
        return findings(new ShardTimes(NOW, NOW, OptionalLong.empty(), millis));
    }

    private static List<ClusterFinding> ahead(long clusterMillis, OptionalLong dateMillis) {
        return findings(new ShardTimes(NOW, clusterMillis, dateMillis, OptionalLong.empty()));
    }

    @Test
    void datesThatAreAheadOfTheLeadersClockAreAFindingUntilThatReachesThem() {
        assertThat(ahead(NOW, OptionalLong.of(NOW - HOUR))).isEmpty();
        assertThat(ahead(NOW, OptionalLong.of(NOW + MINUTE))).isEmpty();
        assertThat(ahead(NOW, OptionalLong.of(NOW + 24 * HOUR))).singleElement().satisfies(finding -> {
            assertThat(finding.code()).isEqualTo(Code.TIME_AHEAD);
            assertThat(finding.message()).contains("dates of s are 24 h 0 min ahead", "leader n1");
        });
    }

    @Test
    void clusterTimeMayDifferFromTheClock() {
        assertThat(ahead(NOW - 999 * HOUR, OptionalLong.empty())).isEmpty();
        assertThat(ahead(NOW + 999 * HOUR, OptionalLong.empty())).isEmpty();
    }

    @Test
    void keysThatFillTheirRoomAreAFindingUntilTheOldestIsADayOld() {
        assertThat(withOldestKey(OptionalLong.empty())).isEmpty();
        assertThat(withOldestKey(OptionalLong.of(NOW - 24 * HOUR))).isEmpty();
        assertThat(withOldestKey(OptionalLong.of(NOW - 90 * MINUTE)))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.code()).isEqualTo(Code.IDEMPOTENCY_KEYS_EVICTED);
                    assertThat(finding.message()).contains("keys of s", "more than 1 h 30 min");
                });
    }
}
