package io.quorate.failover.operations.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.operations.handover.HandOverSimulation.Fault;
import io.quorate.failover.operations.handover.HandOverSimulation.Runs;
import io.quorate.failover.operations.handover.HandOverSimulation.Scenario;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Runs stored operations with the real runner. {@code -Doperation.seed=N} replays a seed, and {@code -Doperation.seeds=N} sets how many run. */
class OperationSimulationTest {
    /** A bare shard, and one with an archive, a reader and an arbiter. */
    private static final List<Integer> SETUPS = List.of(0, 7);

    private static final List<Scenario> PLAIN = List.of(Scenario.SPLIT, Scenario.SWITCHOVER);
    private static final List<Scenario> ABORTED = List.of(Scenario.ABORTED_SPLIT, Scenario.ABORTED_SWITCHOVER);
    private static final Set<Fault> LEADER_FAULTS =
            EnumSet.of(Fault.CRASH_BEFORE, Fault.CRASH_AFTER, Fault.CRASH_IN_FLIGHT, Fault.DEPOSED);
    private static final Set<Fault> NETWORK_FAULTS =
            EnumSet.of(Fault.REQUEST_LOST, Fault.REPLY_LOST, Fault.DELAYED, Fault.REPEATED, Fault.METADATA_DOWN);

    @Test
    void theRulesHoldUnderRandomFaults() {
        Long replay = Long.getLong("operation.seed");
        if (replay != null) {
            simulate(replay);
            return;
        }
        Set<String> outcomes = new HashSet<>();
        for (long seed = 0; seed < Long.getLong("operation.seeds", 2000); seed++) {
            outcomes.addAll(simulate(seed).outcomes);
        }
        assertThat(outcomes)
                .contains("DONE", "ABORTED", "FAILED", "crashed", "joined", "abort refused", "OPERATION_RUNNING")
                .doesNotContain("INTERNAL");
    }

    private static HandOverSimulation simulate(long seed) {
        HandOverSimulation run = new HandOverSimulation(seed, Scenario.of(seed), Runs.ON_THE_LEADER);
        run.runWithRandomFaults();
        return run;
    }

    @Test
    void anOperationFinishesWithoutAnOperatorIfItsLeaderChangesAtAnyCall() {
        for (Fault fault : LEADER_FAULTS) {
            atEveryCall(PLAIN, fault, run -> {
                assertThat(run.outcomes).as(run::toString).contains("DONE");
                assertThat(run.operatorSteps).as(run::toString).isZero();
            });
        }
    }

    /** A failure while writes are paused ends the pause, and the operation. */
    @Test
    void anOperationFinishesOrLetsWritesGoOnIfAnyCallFails() {
        for (Fault fault : NETWORK_FAULTS) {
            atEveryCall(
                    PLAIN,
                    fault,
                    run -> assertThat(run.outcomes).as(run::toString).containsAnyOf("DONE", "FAILED"));
        }
    }

    @Test
    void anAbortFinishesWithoutAnOperatorAfterAFaultAtAnyCall() {
        for (Fault fault : EnumSet.complementOf(EnumSet.of(Fault.NONE, Fault.ABORTED, Fault.OVERTAKEN))) {
            atEveryCall(
                    ABORTED,
                    fault,
                    run -> assertThat(run.tookWritesUnattended)
                            .as(run::toString)
                            .isTrue());
        }
    }

    @Test
    void anAbortAtAnyCallUndoesTheOperationOrIsRefused() {
        Set<String> outcomes = new HashSet<>();
        for (Fault fault : List.of(Fault.ABORTED, Fault.OVERTAKEN)) {
            atEveryCall(PLAIN, fault, run -> {
                assertThat(run.tookWritesUnattended).as(run::toString).isTrue();
                outcomes.addAll(run.outcomes);
            });
        }
        assertThat(outcomes).contains("DONE", "ABORTED", "abort refused");
    }

    @Test
    void aSeedAlwaysRunsTheSameWay() {
        for (long seed = 0; seed < 200; seed += HandOverSimulation.SETUPS) {
            assertThat(simulate(seed)).hasToString(simulate(seed).toString());
        }
    }

    private static void atEveryCall(List<Scenario> scenarios, Fault fault, Consumer<HandOverSimulation> check) {
        HandOverSimulation.atEveryCall(Runs.ON_THE_LEADER, scenarios, SETUPS, fault, check);
    }
}
