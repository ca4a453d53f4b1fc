package io.quorate.statemachine.shard.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.shard.period.Periods;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ComparisonScheduleTest {
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();

    private final ComparisonSchedule schedule = new ComparisonSchedule(Periods.REAL, 0);

    private void assertDueAfter(long minutes, long appliedIndex, boolean disputed) {
        assertThat(schedule.isDue(minutes * MINUTE - 1, appliedIndex, disputed)).isFalse();
        assertThat(schedule.isDue(minutes * MINUTE, appliedIndex, disputed)).isTrue();
    }

    @Test
    void aReplicaIsComparedAMinuteAfterItOpens() {
        assertDueAfter(1, 7, false);
    }

    @Test
    void anEqualShardWaitsADayUnlessItChangesOrIsDisputed() {
        schedule.finished(0, 7, true, true, false);

        assertDueAfter(24 * 60, 7, false);
        assertDueAfter(10, 8, false);
        assertDueAfter(1, 7, true);
    }

    @Test
    void theRangesOfAPassFollowEachOtherAtOnce() {
        schedule.finished(0, 7, true, true, true);
        assertThat(schedule.isDue(0, 7, false)).isTrue();

        schedule.finished(0, 7, true, false, false);
        assertDueAfter(24 * 60, 7, false);
    }

    @Test
    void aShardWithFurtherRangesComesAfterThoseThatHaveWaitedLonger() {
        ComparisonSchedule other = new ComparisonSchedule(Periods.REAL, 1);
        schedule.finished(MINUTE, 7, true, true, true);

        assertThat(ComparisonSchedule.inTurn(List.of(schedule, other), each -> each))
                .containsExactly(other, schedule);
    }

    @Test
    void aShardWaitsADayOnlyIfAllRangesWereEqualAtOneIndex() {
        schedule.finished(0, 7, true, false, false);
        assertDueAfter(10, 7, false);

        schedule.finished(0, 6, true, true, true);
        schedule.finished(0, 7, true, false, false);
        assertDueAfter(10, 7, false);

        schedule.finished(0, 7, false, true, true);
        schedule.finished(0, 7, true, false, false);
        assertDueAfter(10, 7, false);
    }
}
