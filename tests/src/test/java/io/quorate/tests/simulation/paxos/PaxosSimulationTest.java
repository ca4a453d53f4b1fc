package io.quorate.tests.simulation.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.SeedRuns;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PaxosSimulationTest {
    private static final SeedRuns RUNS =
            new SeedRuns("PaxosSimulationTest#randomRunsKeepAllRules", new RandomPaxosRun());

    @Test
    void randomRunsKeepAllRules() {
        RUNS.run(200);
    }

    @Test
    @Tag("integration")
    void moreRandomRunsKeepAllRulesAndReachEveryMilestone() {
        System.out.println("Paxos simulation reached " + RUNS.run(1_500, Milestone.values()));
    }

    @Test
    @Tag("chaos")
    void aHundredThousandRandomRunsKeepAllRules() {
        System.out.println("Paxos simulation reached " + RUNS.run(100_000, Milestone.values()));
    }

    @Test
    void theSameSeedGivesTheSameTrace() {
        for (long seed = 0; seed < 10; seed++) {
            List<String> trace = RUNS.traceOf(seed);
            assertThat(trace).hasSizeGreaterThan(100).isEqualTo(RUNS.traceOf(seed));
            assertThat(trace.equals(RUNS.traceOf(seed + 1))).isFalse();
        }
    }
}
