package io.quorate.statemachine.raft.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.resource.Slowdown;
import org.junit.jupiter.api.Test;

class TimeoutRangeTest {
    private static final TimeoutRange CONFIGURED = new TimeoutRange(1500, 2000);

    @Test
    void aNodeWithSpareCpuAndFewGroupsHasTheConfiguredTimeouts() {
        assertThat(CONFIGURED.following(Slowdown.of(1), 0)).isEqualTo(CONFIGURED);
        assertThat(CONFIGURED.leaderless(Slowdown.of(1), false)).isEqualTo(CONFIGURED);
        assertThat(CONFIGURED.voting(Slowdown.of(1), 0)).isEqualTo(CONFIGURED);
    }

    @Test
    void aSlowNodeWaitsLongerForItsLeaderAndForVotes() {
        assertThat(CONFIGURED.following(Slowdown.of(10), 100)).isEqualTo(new TimeoutRange(15_100, 20_200));
        assertThat(CONFIGURED.voting(Slowdown.of(10), 100)).isEqualTo(new TimeoutRange(20_000, 20_100));
    }

    @Test
    void onASlowNodeTheFirstCandidateCampaignsBeforeAllOthers() {
        assertThat(CONFIGURED.leaderless(Slowdown.of(30), true)).isEqualTo(CONFIGURED);
        assertThat(CONFIGURED.leaderless(Slowdown.of(2), false).minMillis()).isGreaterThan(CONFIGURED.maxMillis());
        assertThat(CONFIGURED.leaderless(Slowdown.of(30), false)).isEqualTo(new TimeoutRange(6000, 8000));
    }

    @Test
    void hugeTimeoutsDoNotOverflow() {
        TimeoutRange days = new TimeoutRange(1 << 29, 1 << 30);

        assertThat(days.following(Slowdown.of(30), 10_000).minMillis()).isEqualTo(Integer.MAX_VALUE - 1);
    }
}
