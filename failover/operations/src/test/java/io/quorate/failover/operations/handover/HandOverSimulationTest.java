package io.quorate.failover.operations.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.failover.operations.handover.HandOverSimulation.Fault;
import io.quorate.failover.operations.handover.HandOverSimulation.Runs;
import io.quorate.failover.operations.handover.HandOverSimulation.Scenario;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Stage;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A failure names its seed. {@code -Dhandover.seed=N} replays it, and {@code -Dhandover.seeds=N} sets how many run. */
class HandOverSimulationTest {
    /** Every setup with tickets, and two without. */
    private static final List<Integer> SETUPS = List.of(0, 1, 2, 3, 4, 5, 6, 7, 8, 15);

    private static final List<Scenario> PLAIN = List.of(Scenario.SPLIT, Scenario.SWITCHOVER);
    private static final List<Scenario> ABORTED = List.of(Scenario.ABORTED_SPLIT, Scenario.ABORTED_SWITCHOVER);
    private static final Set<Fault> RUNNER_FAULTS = EnumSet.complementOf(
            EnumSet.of(Fault.NONE, Fault.ABORTED, Fault.OVERTAKEN, Fault.DELAYED, Fault.METADATA_DOWN));

    @Test
    void theRulesHoldUnderRandomFaults() {
        Long replay = Long.getLong("handover.seed");
        if (replay != null) {
            simulate(replay);
            return;
        }
        Set<String> outcomes = new HashSet<>();
        for (long seed = 0; seed < Long.getLong("handover.seeds", 3000); seed++) {
            outcomes.addAll(simulate(seed));
        }
        assertThat(outcomes)
                .contains("Done", "Undone", "crashed", "CHANGED", "FAILED", "INDETERMINATE", "BEHIND", "demoted late");
    }

    private static Set<String> simulate(long seed) {
        HandOverSimulation run = new HandOverSimulation(seed, Scenario.of(seed), Runs.IN_THE_COMMAND);
        run.runWithRandomFaults();
        return run.outcomes;
    }

    @Test
    void aProcedureFinishesWithoutAnOperatorAfterAFaultAtAnyCall() {
        for (Fault fault : RUNNER_FAULTS) {
            atEveryCall(PLAIN, fault, run -> {
                assertThat(run.outcomes).as(run::toString).contains("Done");
                assertThat(run.operatorSteps).as(run::toString).isZero();
            });
        }
    }

    @Test
    void anAbortFinishesWithoutAnOperatorAfterAFaultAtAnyCall() {
        for (Fault fault : RUNNER_FAULTS) {
            atEveryCall(ABORTED, fault, run -> {
                // A late runner can win against the abort, or leave a plan or a slot that the status reports.
                if (fault != Fault.CRASH_IN_FLIGHT && fault != Fault.DEPOSED) {
                    assertThat(run.outcomes).as(run::toString).contains("Undone");
                    assertThat(run.operatorSteps).as(run::toString).isZero();
                }
            });
        }
    }

    @Test
    void anAbortAtAnyCallLeavesNothingBehindOrComesTooLate() {
        Set<Boolean> handedOver = new HashSet<>();
        atEveryCall(PLAIN, Fault.ABORTED, run -> {
            ModelShard source = run.world.home.get(HandOverSimulation.ORDERS);
            handedOver.add(!source.isWritable());
            if (source.isWritable()) {
                assertThat(run.outcomes).as(run::toString).containsExactly("Undone");
                assertThat(run.world.home.plans).as(run::toString).isEmpty();
                assertThat(run.world.shards()).as(run::toString).allMatch(shard -> shard.id.equals(source.id));
                assertThat(source.slots.keySet()).as(run::toString).isSubsetOf("archive", "reader", "standby");
            }
        });
        assertThat(handedOver).containsOnly(true, false);
    }

    @Test
    void theRulesHoldIfAnotherCommandAbortsAtAnyCall() {
        Set<String> outcomes = new HashSet<>();
        atEveryCall(PLAIN, Fault.OVERTAKEN, run -> outcomes.addAll(run.outcomes));
        atEveryCall(ABORTED, Fault.OVERTAKEN, run -> outcomes.addAll(run.outcomes));
        assertThat(outcomes).contains("Done", "Undone", "CHANGED", "FAILED", "REFUSED");
    }

    /** A split that stalls before it stores its plan can store it after a switchover. */
    @Test
    void theAbortOfASplitDoesNotPromoteAShardThatFollowsItsSuccessor() {
        HandOverSimulation split = new HandOverSimulation(0, Scenario.SPLIT, Runs.IN_THE_COMMAND);
        split.runWithFault(0, Fault.NONE);
        HandOverSimulation switchover = new HandOverSimulation(0, Scenario.SWITCHOVER, Runs.IN_THE_COMMAND);
        switchover.runWithFault(0, Fault.NONE);
        ModelCluster home = switchover.world.home;
        ShardId orders = HandOverSimulation.ORDERS;
        home.plans.put(orders, split.world.home.plans.get(orders).at(Stage.PREPARING));
        ClusterPort port = new ModelPort(switchover.world, home, new ModelPort.Network() {
            @Override
            public <R> R send(ModelPort.Call<R> call) {
                return call.effect().get();
            }
        });

        assertThat(new ShardSplit(port, orders, line -> {}).abort()).endsWith("stays a standby");
        assertThat(home.get(orders).isWritable()).isFalse();
        assertThat(home.plans).isEmpty();
    }

    @Test
    void aSplitWithoutRoomForTwiceItsHalvesIsRefusedBeforeItsFirstChange() {
        HandOverSimulation run = new HandOverSimulation(0, Scenario.SPLIT, Runs.IN_THE_COMMAND);
        run.world.home.freeBytes = () -> 4 * ModelCluster.COPY_BYTES;
        ClusterPort port = new ModelPort(run.world, run.world.home, new ModelPort.Network() {
            @Override
            public <R> R send(ModelPort.Call<R> call) {
                assertThat(call.changes()).as("%s", call).isFalse();
                return call.effect().get();
            }
        });
        ShardSplit.Request request =
                new ShardSplit.Request(List.of(), Optional.of("t"), Optional.empty(), Duration.ofSeconds(1));

        assertThatThrownBy(() -> new ShardSplit(port, HandOverSimulation.ORDERS, line -> {}).run(request))
                .hasMessageContainingAll("disk of n1", "needs 42 MiB", "40 MiB free", "free some space");
    }

    @Test
    void aSplitThatRunsOutOfRoomUndoesItself() {
        for (Runs runs : Runs.values()) {
            HandOverSimulation run = new HandOverSimulation(0, Scenario.SPLIT, runs);
            ModelCluster home = run.world.home;
            ModelShard source = home.get(HandOverSimulation.ORDERS);
            boolean[] shrunk = {false};
            home.freeBytes = () -> {
                shrunk[0] |= !source.slots.isEmpty();
                return (shrunk[0] ? 2 : 5) * ModelCluster.COPY_BYTES;
            };
            run.runWithFault(0, Fault.NONE);

            assertThat(shrunk).as(run::toString).containsOnly(true);
            assertThat(run.operatorSteps).as(run::toString).isZero();
            assertThat(source.isWritable()).as(run::toString).isTrue();
            assertThat(source.slots).isEmpty();
            assertThat(home.plans).isEmpty();
            assertThat(run.world.shards()).allMatch(shard -> shard.id.equals(source.id));
        }
    }

    @Test
    void aSeedAlwaysRunsTheSameWay() {
        for (Scenario scenario : Scenario.handOvers()) {
            HandOverSimulation first = new HandOverSimulation(7, scenario, Runs.IN_THE_COMMAND);
            HandOverSimulation second = new HandOverSimulation(7, scenario, Runs.IN_THE_COMMAND);
            first.runWithRandomFaults();
            second.runWithRandomFaults();
            assertThat(second).hasToString(first.toString());
        }
    }

    private static void atEveryCall(List<Scenario> scenarios, Fault fault, Consumer<HandOverSimulation> check) {
        HandOverSimulation.atEveryCall(Runs.IN_THE_COMMAND, scenarios, SETUPS, fault, check);
    }
}
