package io.quorate.tests.simulation.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.SeedRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SwimSimulationTest {
    private static final SeedRuns RUNS = new SeedRuns("SwimSimulationTest#randomRunsKeepAllRules", new RandomSwimRun());

    @Test
    void randomRunsKeepAllRules() {
        RUNS.run(300, RandomSwimRun.Fault.values());
    }

    @Test
    @Tag("chaos")
    void twentyThousandRandomRunsKeepAllRules() {
        RUNS.run(20_000, RandomSwimRun.Fault.values());
    }

    @Test
    void theSameSeedGivesTheSameTrace() {
        assertThat(RUNS.traceOf(1))
                .hasSizeGreaterThan(10)
                .isEqualTo(RUNS.traceOf(1))
                .isNotEqualTo(RUNS.traceOf(2));
    }
}
