package io.quorate.failover.operations.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.operations.handover.HandOverSimulation.Fault;
import io.quorate.failover.operations.handover.HandOverSimulation.Runs;
import io.quorate.failover.operations.handover.HandOverSimulation.Scenario;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Runs the decisions of a replacement and a drain with the real runner, memo and locks, alone and beside a split. */
class EvacuationSimulationTest {
    private static final List<Scenario> ALONE = List.of(Scenario.REPLACE, Scenario.DRAIN);
    private static final List<Scenario> ALL =
            List.of(Scenario.REPLACE, Scenario.DRAIN, Scenario.SPLIT_AND_REPLACE, Scenario.DRAIN_AND_SPLIT);

    private static List<Peer> members(HandOverSimulation run) {
        return run.world.home.get(HandOverSimulation.ORDERS).peers;
    }

    @Test
    void aShardGetsOneNewVoterWhateverHappensToAnyCall() {
        for (Fault fault : EnumSet.complementOf(EnumSet.of(Fault.NONE, Fault.ABORTED, Fault.OVERTAKEN))) {
            HandOverSimulation.atEveryCall(Runs.ON_THE_LEADER, ALONE, List.of(0), fault, run -> {
                assertThat(run.outcomes).as(run::toString).contains("DONE");
                assertThat(members(run))
                        .as(run::toString)
                        .singleElement()
                        .matches(peer ->
                                peer.role() == Role.VOTER && !peer.id().node().equals(ModelTask.LEAVING));
            });
        }
    }

    @Test
    void anAbortAtAnyCallWithdrawsOrFinishesTheMove() {
        Set<Boolean> withdrawn = new HashSet<>();
        HandOverSimulation.atEveryCall(Runs.ON_THE_LEADER, ALONE, List.of(0), Fault.ABORTED, run -> {
            assertThat(run.outcomes).as(run::toString).containsAnyOf("ABORTED", "DONE");
            assertOneVoter(run);
            withdrawn.add(members(run).contains(run.world.home.peer("n1", Role.VOTER)));
        });
        assertThat(withdrawn).containsOnly(true, false);
    }

    @Test
    void theRulesHoldUnderRandomFaults() {
        Set<String> outcomes = new HashSet<>();
        for (int seed = 0; seed < 600; seed++) {
            Scenario scenario = ALL.get(seed / HandOverSimulation.SETUPS % ALL.size());
            HandOverSimulation run = new HandOverSimulation(seed, scenario, Runs.ON_THE_LEADER);
            run.runWithRandomFaults();
            assertOneVoter(run);
            outcomes.addAll(run.outcomes);
        }
        assertThat(outcomes)
                .contains("DONE", "ABORTED", "crashed", "OPERATION_RUNNING")
                .doesNotContain("INTERNAL");
    }

    /** An observer whose addition arrives after an abort stays. */
    private static void assertOneVoter(HandOverSimulation run) {
        assertThat(members(run))
                .as(run::toString)
                .filteredOn(peer -> peer.role() == Role.VOTER)
                .hasSize(1);
    }
}
