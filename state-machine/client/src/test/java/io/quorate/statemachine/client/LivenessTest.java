package io.quorate.statemachine.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.Liveness.Verdict;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LivenessTest {
    private static final long MILLI = 1_000_000;

    private long now;
    private Liveness liveness = new Liveness(3_000 * MILLI, 24_000 * MILLI, 0);

    private List<Verdict> silence(long millis) {
        List<Verdict> verdicts = new ArrayList<>();
        for (long end = now + millis * MILLI; now < end; ) {
            now += 200 * MILLI;
            verdicts.add(liveness.check(now));
        }
        verdicts.removeIf(Verdict.WAIT::equals);
        return verdicts;
    }

    private void connect() {
        liveness.hostAccepts(true);
        liveness.up(now);
    }

    private List<Verdict> pingAnsweredAfter(long millis) {
        silence(1_000);
        assertThat(liveness.mustPing(now, true)).isTrue();
        List<Verdict> verdicts = silence(millis);
        liveness.heard(now);
        liveness.pong(now);
        return verdicts;
    }

    @Test
    void aHostThatAcceptsNoConnectionIsGivenUpAtTheTimeout() {
        assertThat(silence(3_000)).isEmpty();
        assertThat(silence(200)).containsExactly(Verdict.DEAD);
    }

    @Test
    void aSlowHandshakeIsReportedButKeptForTheLongestSilence() {
        liveness.hostAccepts(true);

        assertThat(silence(3_200)).containsExactly(Verdict.OVERDUE);
        assertThat(silence(20_800)).containsOnly(Verdict.OVERDUE).hasSize(6);
        assertThat(silence(200)).containsExactly(Verdict.DEAD);
    }

    @Test
    void aNodeThatIsAlwaysLateIsSoonNoLongerOverdue() {
        connect();

        assertThat(pingAnsweredAfter(10_000)).containsOnly(Verdict.OVERDUE);
        assertThat(pingAnsweredAfter(10_000)).containsOnly(Verdict.OVERDUE);
        assertThat(pingAnsweredAfter(10_000)).isEmpty();
    }

    @Test
    void aNodeThatAnswersPromptlyAgainIsHeldToTheShortTimeout() {
        connect();
        pingAnsweredAfter(20_000);
        for (int ping = 0; ping < 3; ping++) {
            pingAnsweredAfter(0);
        }

        assertThat(pingAnsweredAfter(3_200)).containsExactly(Verdict.OVERDUE);
    }

    @Test
    void aSlowNodeThatIsCutOffIsGivenUpAtTheShortTimeout() {
        connect();
        pingAnsweredAfter(10_000);
        liveness.hostAccepts(false);

        assertThat(pingAnsweredAfter(3_200)).containsExactly(Verdict.DEAD);
    }

    @Test
    void aTimeoutThatWasSetDoesNotGrow() {
        liveness = new Liveness(1_000 * MILLI, 1_000 * MILLI, 0);
        connect();
        pingAnsweredAfter(10_000);

        assertThat(pingAnsweredAfter(1_200)).containsExactly(Verdict.OVERDUE);
    }

    @Test
    void aPauseOfTheClientIsNotTheSilenceOfTheNode() {
        now += 100_000 * MILLI;

        assertThat(silence(2_000)).isEmpty();
    }
}
