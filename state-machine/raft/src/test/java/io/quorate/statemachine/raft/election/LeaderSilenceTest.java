package io.quorate.statemachine.raft.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.group.ElectionTimes;
import io.quorate.wal.engine.RunningClock;
import io.quorate.wal.resource.Slowdown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeaderSilenceTest {
    private long now;
    private long heardAt;
    private int slowdown = 1;
    private final List<Long> late = new ArrayList<>();
    private final RunningClock clock = new RunningClock(() -> now, 10, 2_000);
    private final LeaderSilence silence = new LeaderSilence(
            new ElectionTimes(
                    Duration.ofMillis(200),
                    Duration.ofMillis(300),
                    Duration.ofMillis(1_350),
                    Duration.ofSeconds(2),
                    clock,
                    () -> Slowdown.of(slowdown)),
            () -> now - heardAt,
            0);

    /** Returns the times at which the leader timed out. */
    private List<Long> run(long millis) {
        List<Long> timeouts = new ArrayList<>();
        for (long end = now + millis; now < end; ) {
            now += 10;
            clock.tick();
            LeaderSilence.Verdict verdict = silence.check(TimeUnit.MILLISECONDS.toNanos(now));
            if (verdict == LeaderSilence.Verdict.LATE) {
                late.add(now);
            } else if (verdict == LeaderSilence.Verdict.TIMED_OUT) {
                timeouts.add(now);
            }
        }
        return timeouts;
    }

    @Test
    void aSilentLeaderTimesOutOnceAtTheLongestTimeout() {
        assertThat(run(700)).isEmpty();
        heardAt = now;
        assertThat(run(10_000)).containsExactly(2_700L);
        heardAt = now;
        assertThat(run(10_000)).containsExactly(12_700L);
    }

    @Test
    void aVoterTrustsItsLeaderThroughAPauseOfASecond() {
        run(1_100);
        assertThat(late).containsExactly(300L, 600L, 900L);
        assertThat(silence.isDistrusted()).isFalse();
        run(250);
        assertThat(silence.isDistrusted()).isTrue();
    }

    @Test
    void aFollowerDoesNotBlameItsLeaderForItsOwnPause() {
        now += 60_000;
        assertThat(silence.isDistrusted()).isFalse();
        assertThat(run(1_800)).isEmpty();
        assertThat(run(300)).hasSize(1);
    }

    @Test
    void aShortageOfCpuStretchesTheTimeoutOnlyWhileItLasts() {
        slowdown = 10;
        assertThat(run(12_000)).isEmpty();
        assertThat(silence.isDistrusted()).isFalse();
        assertThat(late).allMatch(at -> at >= 3_000);

        slowdown = 1;
        assertThat(run(300)).hasSize(1);
    }

    @Test
    void aSilentLeaderTimesOutDuringAShortageOfCpuToo() {
        slowdown = 10;
        assertThat(run(30_000)).containsExactly(20_000L);
    }
}
