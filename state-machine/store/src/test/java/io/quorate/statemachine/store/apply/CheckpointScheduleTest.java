package io.quorate.statemachine.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckpointScheduleTest {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final long START = -5; // System.nanoTime() may be negative

    private final CheckpointSchedule schedule = new CheckpointSchedule(INTERVAL, 1000, START);

    @Test
    void amongHundredsOfShardsOnlyOneWithFewChangesWaitsLonger() {
        long interval = INTERVAL.toNanos();
        assertThat(isDue(1, interval, 199)).isTrue();
        assertThat(isDue(1, 6 * interval - 1, 1000)).isFalse();
        assertThat(isDue(1, 6 * interval, 1000)).isTrue();
        assertThat(isDue(1 << 20, interval, 1000)).isTrue();
    }

    @Test
    void onlyABusyShardWithMoreDirtyRowsThanLogWaitsLonger() {
        long seconds = Duration.ofMinutes(1).toSeconds();
        assertThat(secondsUntilDue(0, 1000, Long.MAX_VALUE)).isEqualTo(seconds);
        assertThat(secondsUntilDue(31 << 20, 1000, Long.MAX_VALUE)).isEqualTo(seconds);
        assertThat(secondsUntilDue(1L << 30, 1000, Long.MAX_VALUE)).isEqualTo(5 * seconds);
        assertThat(secondsUntilDue(1L << 30, 1000, 30)).as("writes end early").isEqualTo(seconds);
        assertThat(secondsUntilDue(1L << 30, 1000, 99)).as("writes end later").isEqualTo(102);
        assertThat(secondsUntilDue(100 << 20, 1 << 20, Long.MAX_VALUE))
                .as("the log outgrows the rows")
                .isEqualTo(101);
        assertThat(secondsUntilDue(1L << 30, 2 << 20, Long.MAX_VALUE))
                .as("the log reaches its size")
                .isEqualTo(128);
    }

    private static long secondsUntilDue(long dirtyBytes, long logBytesPerSecond, long busySeconds) {
        CheckpointSchedule ofMinute = new CheckpointSchedule(Duration.ofMinutes(1), 256 << 20, START);
        long second = 0;
        while (!ofMinute.isDue(
                logBytesPerSecond * Math.min(second, busySeconds),
                START + Duration.ofSeconds(second).toNanos(),
                1,
                dirtyBytes)) {
            second++;
        }
        return second;
    }

    private static boolean isDue(long bytes, long afterNanos, int shards) {
        return new CheckpointSchedule(INTERVAL, Long.MAX_VALUE, START).isDue(bytes, START + afterNanos, shards);
    }

    @Test
    void dueAfterSoManyBytesAtOnceAndAfterTheIntervalWithAnyChange() {
        assertThat(schedule.isDue(999, START + INTERVAL.toNanos() - 1)).isFalse();
        assertThat(schedule.isDue(0, START + INTERVAL.toNanos()))
                .as("nothing changed")
                .isFalse();
        assertThat(schedule.isDue(1, START + INTERVAL.toNanos())).isTrue();
        schedule.finished(true);
        assertThat(schedule.isDue(1, START + INTERVAL.toNanos() + 1)).isFalse();
        assertThat(schedule.isDue(1000, START + INTERVAL.toNanos() + 1)).isTrue();
    }

    @Test
    void aFailedOneIsNotTriedAgainAtOnce() {
        long now = START;
        assertThat(schedule.isDue(5000, now)).isTrue();
        schedule.finished(false);
        assertThat(schedule.isDue(5000, now + INTERVAL.toNanos() - 1)).isFalse();
        assertThat(schedule.isDue(5000, now + INTERVAL.toNanos())).isTrue();
        schedule.finished(true);
        assertThat(schedule.isDue(5000, now + INTERVAL.toNanos() + 1)).isTrue();
    }

    @Test
    void theEndOfALargeBurstIsCheckpointedButSteadyLoadIsNot() {
        assertThat(dueAt(30, 60, 90, 91, 0, 1)).containsExactly(91);
        assertThat(dueAt(30, 60, 70, 100, 130)).isEmpty();
        assertThat(dueAt(30, 31, 31)).isEmpty();
        assertThat(dueAt(130, 260, 40, 170)).containsExactly(260);
    }

    @Test
    void aFailedCheckpointOfABurstIsRetriedBeforeTheIntervalEnds() {
        CheckpointSchedule hourly = new CheckpointSchedule(Duration.ofHours(1), 256 << 20, START);
        long second = Duration.ofSeconds(1).toNanos();
        assertThat(hourly.isDue(90 << 20, START + 3 * second)).isFalse();
        assertThat(hourly.isDue(90 << 20, START + 6 * second)).isTrue();
        hourly.finished(false);
        assertThat(hourly.isDue(90 << 20, START + 15 * second)).isFalse();
        assertThat(hourly.isDue(90 << 20, START + 16 * second)).isTrue();
    }

    /** Reports the pending MiB every three seconds, and returns those at which a checkpoint was due. */
    private static List<Integer> dueAt(int... pendingMib) {
        CheckpointSchedule usual = new CheckpointSchedule(Duration.ofMinutes(1), 256 << 20, START);
        List<Integer> due = new ArrayList<>();
        long now = START;
        for (int mib : pendingMib) {
            now += Duration.ofSeconds(3).toNanos();
            if (usual.isDue((long) mib << 20, now)) {
                due.add(mib);
                usual.finished(true);
            }
        }
        return due;
    }

    @Test
    void oneAtATime() {
        assertThat(schedule.isDue(5000, START)).isTrue();
        assertThat(schedule.isDue(5000, START + 10 * INTERVAL.toNanos())).isFalse();
        schedule.finished(true);
        assertThat(schedule.isDue(5000, START + 10 * INTERVAL.toNanos())).isTrue();
    }
}
