package io.quorate.failover.operations.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.node.lineage.core.SideState;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the real lineage, findings, gate for deletion, split and switchover of three sites over model shards. */
class SiteSimulationTest {
    @Test
    void theRulesHoldInAShortRun() {
        run(30);
    }

    @Test
    @Tag("integration")
    void theRulesHoldForAnOperatorWhoFollowsTheStatus() {
        run(300);
    }

    private static void run(long defaultSeeds) {
        long first = Long.getLong("quorate.seed", 1);
        long seeds = Long.getLong("quorate.seeds", defaultSeeds);
        Set<String> outcomes = new TreeSet<>();
        for (long seed = first; seed < first + seeds; seed++) {
            SiteSimulation simulation = new SiteSimulation(seed);
            simulation.run();
            outcomes.addAll(simulation.outcomes);
        }
        if (seeds >= 300) {
            assertThat(outcomes)
                    .contains("drill", "split", "switch over", "restore", "recover", "lose", "promote itself")
                    .contains("rejoin beside a promotion", "advised standby rejoin", "advised standby promote")
                    .contains("advised standby attach", "advised standby detach", "advised losses acknowledge")
                    .contains(
                            "set an arbiter",
                            "attach a second standby",
                            "attach a standby beside",
                            "come back empty",
                            "rejoin after a demotion",
                            "advised standby arbiter")
                    .containsAll(Stream.of(SideState.values()).map(Enum::name).toList());
        }
    }

    /** In these seeds, a demoted side's rival is known only by its answers, and a half rejoins after its recovery. */
    @Test
    void rareRivalsAndHalvesKeepTheRules() {
        new SiteSimulation(1373).run();
        new SiteSimulation(1381).run();
    }

    /** In this seed, a half's standby lies beside that of the promoted shard which has fenced the halves. */
    @Test
    void theStandbyOfAWholeSuccessorIsNotTakenForAHalf() {
        new SiteSimulation(593).run();
    }
}
