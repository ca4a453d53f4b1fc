package io.quorate.statemachine.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class FailedDialsTest {
    private static final long MILLI = 1_000_000;

    @Test
    void thePauseAfterAFailureGrowsWithTheShardsUpToTheLongestBackoff() {
        FailedDials dials = new FailedDials(250 * MILLI, new Random(1));
        dials.failed("few:1", "refused", 1, 0);
        dials.failed("many:1", "refused", 1_000, 0);

        assertThat(dials.recent("few:1", 2 * MILLI)).isEmpty();
        assertThat(dials.recent("many:1", 124 * MILLI)).contains("refused");
        assertThat(dials.recent("many:1", 250 * MILLI)).isEmpty();
    }
}
