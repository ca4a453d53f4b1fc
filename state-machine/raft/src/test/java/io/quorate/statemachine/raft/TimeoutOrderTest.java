package io.quorate.statemachine.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.group.ElectionTimes;
import io.quorate.statemachine.raft.heartbeat.SharedHeartbeats;
import io.quorate.topology.ClusterId;
import io.quorate.wal.engine.CpuShortage;
import io.quorate.wal.engine.RunningClock;
import io.quorate.wal.resource.Slowdown;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks the order of Raft's timeouts with the lengths of the presets. */
class TimeoutOrderTest {
    private static final List<RatisSettings> PRESETS = List.of(RatisSettings.lan(), RatisSettings.manyShards());

    private static ElectionTimes timesOf(RatisSettings settings, Slowdown slowdown) {
        return new ElectionTimes(
                settings.late(),
                settings.overdue(),
                settings.trust(),
                settings.electionTimeoutMax(),
                new RunningClock(() -> 0, 10, 0),
                () -> slowdown);
    }

    @Test
    void atEverySlowdownAHeartbeatIsDueBeforeItsLeaderIsDistrustedAndThatBeforeItIsReplaced() {
        for (RatisSettings settings : PRESETS) {
            for (int factor = 1; factor <= Slowdown.MAX.factor(); factor++) {
                CpuShortage cpu = new CpuShortage();
                long waitMillis = 25L * factor;
                IntStream.range(0, 3).forEach(sample -> cpu.record(waitMillis));
                SharedHeartbeats heartbeats = new SharedHeartbeats(
                        new ClusterId(UUID.randomUUID()),
                        settings.pace(),
                        settings.hasDefaultTimeouts(),
                        (address, message) -> new CompletableFuture<>(),
                        cpu);
                ElectionTimes times = timesOf(settings, cpu.slowdown());

                assertThat(cpu.slowdown()).isEqualTo(new Slowdown(factor));
                assertThat(List.of(
                                heartbeats.periodMillis(),
                                Math.max(heartbeats.dueMillis(), heartbeats.slowSpacingMillis()),
                                times.trustMillis(),
                                times.longestMillis()))
                        .as("at %d", factor)
                        .isSorted();
                assertThat(times.overdueMillis()).isLessThanOrEqualTo(times.longestMillis());
            }
        }
    }

    @Test
    void aFollowerWithSpareCpuWaitsFourSecondsForTheSlowestLeader() {
        for (RatisSettings settings : PRESETS) {
            assertThat(timesOf(settings, Slowdown.NONE.allowingFor(Slowdown.MAX))
                            .longestMillis())
                    .isEqualTo(4_000);
        }
    }
}
