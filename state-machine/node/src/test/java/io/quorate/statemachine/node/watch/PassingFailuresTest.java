package io.quorate.statemachine.node.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PassingFailuresTest {
    @Test
    void onlyFailuresInARowAreWarnedOfAndRarely() {
        PassingFailures failures = new PassingFailures();
        assertThat(failures.failed(0)).isFalse();
        failures.succeeded();

        assertThat(LongStream.range(100, 170).filter(second -> failures.failed(second * 1_000_000_000)))
                .containsExactly(130L, 160L);
    }
}
