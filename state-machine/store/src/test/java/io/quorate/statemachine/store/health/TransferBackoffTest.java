package io.quorate.statemachine.store.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TransferBackoffTest {
    private final TransferBackoff backoff = new TransferBackoff("n2");

    private void assertPause(long millis) {
        long end = TimeUnit.MILLISECONDS.toNanos(millis);
        assertThat(backoff.isDue(end - 1)).isFalse();
        assertThat(backoff.isDue(end)).isTrue();
    }

    private void fail(int times, boolean answers) {
        for (int i = 0; i < times; i++) {
            backoff.failed(0, answers, "no room");
        }
    }

    @Test
    void thePauseDoublesUpToThirtySeconds() {
        assertThat(backoff.isDue(-1)).isTrue();
        for (long millis : new long[] {500, 1000, 2000, 4000, 8000, 16_000, 30_000}) {
            fail(1, true);
            assertPause(millis);
        }
        fail(100, true);
        assertPause(30_000);
    }

    @Test
    void theThirdFailureIsReportedUntilATransferSucceeds() {
        fail(2, true);
        assertThat(backoff.problem()).isEmpty();
        fail(1, true);
        assertThat(backoff.problem().orElseThrow()).contains("n2", "3 times", "no room");
        backoff.reset();
        assertThat(backoff.problem()).isEmpty();
        assertThat(backoff.isDue(0)).isTrue();
    }

    @Test
    void aFollowerThatIsDownIsNotReportedAndDoesNotWaitLong() {
        fail(5, true);
        fail(20, false);
        assertThat(backoff.problem()).isEmpty();
        assertPause(500);
    }
}
