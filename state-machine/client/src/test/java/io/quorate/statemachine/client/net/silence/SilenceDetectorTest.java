package io.quorate.statemachine.client.net.silence;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.net.silence.SilenceDetector.Step;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SilenceDetectorTest {
    private static final int MANY_CHECKS = 10_000;

    private SilenceDetector silence;
    private long written;

    private void answered(ConnectionUse use) {
        silence = new SilenceDetector(use);
        silence.read(written);
        assertThat(silence.check(written)).isEqualTo(Step.WAIT);
    }

    private List<Step> steps(int checks) {
        return IntStream.range(0, checks)
                .mapToObj(check -> silence.check(written))
                .filter(step -> step != Step.WAIT)
                .toList();
    }

    private int checksUntil(Step wanted) {
        return IntStream.rangeClosed(1, MANY_CHECKS)
                .filter(check -> silence.check(written) == wanted)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aQuietConnectionIsProbedAndThenClosedIfANewOneIsAnswered() {
        answered(ConnectionUse.RAFT);
        assertThat(steps(4)).containsExactly(Step.PROBE, Step.START_TRIAL);
        silence.trialEnded(true);
        assertThat(checksUntil(Step.CLOSE)).isOne();
    }

    @Test
    void aPausedNodeKeepsItsConnection() {
        answered(ConnectionUse.CALLS);
        for (int trial = 0; trial < 100; trial++) {
            assertThat(steps(20)).contains(Step.START_TRIAL).doesNotContain(Step.CLOSE);
            silence.trialEnded(false);
        }
    }

    @Test
    void aNodeThatResumesGetsTimeToAnswerOnTheOldConnection() {
        answered(ConnectionUse.CALLS);
        checksUntil(Step.START_TRIAL);
        assertThat(steps(3)).isEmpty();
        silence.trialEnded(true);
        assertThat(steps(6)).isEmpty();
        silence.read(written);
        assertThat(steps(10)).containsExactly(Step.PROBE);
    }

    @Test
    void theResultOfATrialIsIgnoredOnceBytesHaveArrived() {
        answered(ConnectionUse.RAFT);
        checksUntil(Step.START_TRIAL);
        silence.read(written);
        silence.trialEnded(true);
        assertThat(steps(4)).containsExactly(Step.PROBE);
    }

    @Test
    void aRaftConnectionIsGivenUpEvenIfNoNewOneIsAnswered() {
        answered(ConnectionUse.RAFT);
        assertThat(checksUntil(Step.CLOSE)).isEqualTo(60);
    }

    @Test
    void aLargeMessageExcusesALongSilenceOnlyIfThePeerCannotReportProgress() {
        answered(ConnectionUse.RAFT);
        written += 4 << 20;
        assertThat(checksUntil(Step.START_TRIAL)).isEqualTo(8192);

        written = 0;
        answered(ConnectionUse.RAFT);
        silence.peerReportsProgress();
        written += 4 << 20;
        assertThat(checksUntil(Step.START_TRIAL)).isEqualTo(10);
    }

    @Test
    void anIdleClientIsNotProbedUntilItWrites() {
        answered(ConnectionUse.CLIENT);
        assertThat(steps(MANY_CHECKS)).isEmpty();
        written++;
        assertThat(steps(10)).containsExactly(Step.PROBE, Step.START_TRIAL);
    }

    @Test
    void anUnansweredHandshakeIsSuspectUnlessItsFailureWouldCountAsACrash() {
        silence = new SilenceDetector(ConnectionUse.CALLS);
        assertThat(steps(10)).contains(Step.START_TRIAL);
        silence = new SilenceDetector(ConnectionUse.CRASH_DETECTION);
        assertThat(steps(MANY_CHECKS)).isEmpty();
    }

    @Test
    void theAnswerToAProbeIsNoProgress() {
        answered(ConnectionUse.CALLS);
        assertThat(silence.read(written)).isTrue();
        checksUntil(Step.PROBE);
        assertThat(silence.read(written)).isFalse();
    }

    @Test
    void aConnectionThatHasJustAnsweredLateOutlastsATrialButNotForLong() {
        answered(ConnectionUse.CALLS);
        steps(20);
        silence.read(written);
        checksUntil(Step.START_TRIAL);
        silence.trialEnded(true);
        assertThat(steps(20)).isEmpty();

        for (int check = 0; check < 120; check++) {
            silence.read(written);
            silence.check(written);
        }
        checksUntil(Step.START_TRIAL);
        silence.trialEnded(true);
        assertThat(checksUntil(Step.CLOSE)).isOne();
    }

    @Test
    void aClientsHandshakeIsWatchedAndGetsTheLongestGrace() {
        silence = new SilenceDetector(ConnectionUse.CLIENT);
        checksUntil(Step.START_TRIAL);
        silence.trialEnded(true);

        assertThat(checksUntil(Step.CLOSE)).isEqualTo(9);
    }
}
