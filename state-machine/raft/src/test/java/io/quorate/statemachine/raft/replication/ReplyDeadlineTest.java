package io.quorate.statemachine.raft.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReplyDeadlineTest {
    private static final long SECOND = 1_000_000_000;

    private final ReplyDeadline deadline = new ReplyDeadline();

    @Test
    void silenceCountsFromTheFirstUnansweredRequest() {
        deadline.sent(0);
        deadline.replied(0, true);
        assertThat(deadline.isIdle(31 * SECOND, 0)).isTrue();
        assertThat(deadline.isIdle(31 * SECOND, 2 * SECOND))
                .as("reads use the call")
                .isFalse();
        deadline.sent(40 * SECOND);
        deadline.sent(69 * SECOND);
        assertThat(deadline.expire(70 * SECOND)).isFalse();
        assertThat(deadline.isIdle(71 * SECOND, 0)).isFalse();
        assertThat(deadline.expire(71 * SECOND)).isTrue();
    }

    @Test
    void aSlowLinkGetsMoreTimeUntilAReplyIsPrompt() {
        deadline.sent(0);
        assertThat(deadline.expire(31 * SECOND)).isTrue();
        deadline.opened();
        deadline.sent(100 * SECOND);
        deadline.sent(104 * SECOND);
        assertThat(deadline.expire(150 * SECOND)).isFalse();
        deadline.replied(150 * SECOND, false);
        assertThat(deadline.expire(200 * SECOND)).isFalse();
        deadline.replied(200 * SECOND, false);

        deadline.sent(200 * SECOND);
        deadline.replied(200 * SECOND, true);
        deadline.sent(200 * SECOND);
        assertThat(deadline.expire(231 * SECOND)).isTrue();
    }
}
