package io.quorate.statemachine.raft.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeartbeatSpacingTest {
    private long nodeSpacing = 5_000;
    private long slowSpacing;
    private boolean gone;

    private final HeartbeatSpacing spacing = new HeartbeatSpacing(() -> nodeSpacing, () -> slowSpacing, () -> gone);

    @Test
    void aFollowerThatTakesNoSharedHeartbeatsGetsItsOwnOnTime() {
        assertThat(spacing.millis()).isZero();
        spacing.setCovered(true);
        assertThat(spacing.millis()).isEqualTo(5_000);
        assertThat(spacing.holdsRetries()).isFalse();
        spacing.setCovered(false);
        assertThat(spacing.millis()).isZero();
    }

    @Test
    void onlyABusyNodeHoldsBackItsRetriesToOneThatHasEnded() {
        gone = true;
        assertThat(spacing.millis()).isEqualTo(5_000);
        assertThat(spacing.holdsRetries()).isTrue();
        nodeSpacing = 0;
        assertThat(spacing.millis()).isZero();
        assertThat(spacing.holdsRetries()).isFalse();
    }

    @Test
    void aSlowNodeDoesNotRepeatAHeartbeatThatIsUnansweredOrCovered() {
        nodeSpacing = 0;
        assertThat(spacing.millis(() -> true)).isZero();
        slowSpacing = 2_000;
        assertThat(spacing.millis(() -> true)).isEqualTo(2_000);
        assertThat(spacing.millis(() -> false)).isZero();
        spacing.setCovered(true);
        assertThat(spacing.millis(() -> false)).isEqualTo(2_000);
    }
}
