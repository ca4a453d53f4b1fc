package io.quorate.tests.simulation.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.plan.FailoverAction.Kind;
import io.quorate.tests.simulation.SeedRuns;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PlannerSimulationTest {
    private static final SeedRuns RUNS =
            new SeedRuns("PlannerSimulationTest#aFewRandomRunsKeepAllRules", new RandomPlannerRun());

    private static final Enum<?>[] EVERYTHING = Stream.<Enum<?>>concat(
                    Stream.of(RandomPlannerRun.Fault.values()), Stream.of(Kind.values()))
            .toArray(Enum<?>[]::new);

    @Test
    void aFewRandomRunsKeepAllRules() {
        RUNS.run(3);
    }

    @Test
    @Tag("chaos")
    void aThousandRandomRunsKeepAllRulesAndReachEveryFaultAndAction() {
        RUNS.run(1_000, EVERYTHING);
    }

    @Test
    @Tag("integration")
    void theSameSeedGivesTheSameTrace() {
        assertThat(RUNS.traceOf(1))
                .hasSizeGreaterThan(5)
                .isEqualTo(RUNS.traceOf(1))
                .isNotEqualTo(RUNS.traceOf(2));
    }
}
