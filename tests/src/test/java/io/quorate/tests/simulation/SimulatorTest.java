package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each fault of the simulator really happens, and a failure can be replayed. */
class SimulatorTest {
    private enum Kind {
        SEEN,
        NEVER_SEEN
    }

    private static final List<Integer> HUNDRED = IntStream.range(0, 100).boxed().toList();

    private final Simulator simulator = new Simulator(1);
    private final List<Integer> seen = new ArrayList<>();

    @Test
    void eventsRunByTimeAndThenInTheOrderOfTheirScheduling() {
        simulator.after(5, () -> seen.add(2));
        simulator.after(5, () -> seen.add(3));
        simulator.after(1, () -> seen.add(1));
        simulator.after(11, () -> seen.add(4));
        simulator.runFor(10);
        assertThat(seen).containsExactly(1, 2, 3);
        assertThat(simulator.now()).isEqualTo(10);
    }

    @Test
    void aModelThatLoopsWithoutTimePassingFails() {
        simulator.after(0, new Runnable() {
            @Override
            public void run() {
                simulator.after(0, this);
            }
        });
        assertThatThrownBy(() -> simulator.runFor(1)).hasMessageContaining("time stands still");
    }

    @Test
    void aPauseHoldsTasksBackAndACrashDiscardsThem() {
        VirtualProcess process = new VirtualProcess(simulator);
        process.start();
        process.after(1, () -> seen.add(1));
        process.after(20, () -> seen.add(2));
        process.pause();
        simulator.runFor(10);
        assertThat(seen).isEmpty();
        process.resume();
        process.crash();
        process.run(() -> seen.add(3));
        process.start();
        simulator.runFor(100);
        assertThat(seen).containsExactly(1);
    }

    @Test
    void linksLoseDuplicateReorderAndDelayOnlyWhenAskedTo() {
        assertThat(arrivals(VirtualNetwork.Conditions.reliable(5), 5)).isEqualTo(HUNDRED);
        assertThat(arrivals(new VirtualNetwork.Conditions(0.5, 0, 0, 0, 5, 5), 5))
                .isSorted()
                .hasSizeBetween(20, 80);
        assertThat(arrivals(new VirtualNetwork.Conditions(0, 1, 0, 0, 5, 5), 5)).hasSize(200);
        assertThat(arrivals(new VirtualNetwork.Conditions(0, 0, 1, 0, 5, 5), 20))
                .isNotEqualTo(HUNDRED)
                .containsExactlyInAnyOrderElementsOf(HUNDRED);
        VirtualNetwork.Conditions slow = new VirtualNetwork.Conditions(0, 0, 0, 1, 5, 500);
        assertThat(arrivals(slow, 5)).hasSizeLessThan(100);
        assertThat(arrivals(slow, 500)).isEqualTo(HUNDRED);
    }

    private static List<Integer> arrivals(VirtualNetwork.Conditions conditions, int withinMillis) {
        Simulator run = new Simulator(1);
        VirtualNetwork network = new VirtualNetwork(run, 2);
        network.set(conditions);
        List<Integer> arrived = new ArrayList<>();
        HUNDRED.forEach(number -> network.send(0, 1, () -> arrived.add(number)));
        run.runFor(withinMillis);
        return arrived;
    }

    @Test
    void aOneWayCutAlsoDropsWhatIsInFlightAndSparesTheOtherDirection() {
        VirtualNetwork network = new VirtualNetwork(simulator, 2);
        network.send(0, 1, () -> seen.add(1));
        network.cutOneWay(0, 1);
        network.send(1, 0, () -> seen.add(2));
        simulator.runFor(10);
        assertThat(seen).containsExactly(2);
    }

    @Test
    void aCrashKeepsWhatWasSyncedAndSomePrefixOfTheRest() {
        Set<List<Integer>> outcomes = new HashSet<>();
        for (int attempt = 0; attempt < 50; attempt++) {
            List<Integer> medium = new ArrayList<>();
            VirtualDisk<Integer> disk = new VirtualDisk<>(simulator, 3, medium::add);
            disk.append(1, () -> {});
            simulator.runFor(3);
            disk.append(2, () -> seen.add(2));
            disk.append(3, () -> seen.add(3));
            disk.crash();
            simulator.runFor(10);
            outcomes.add(medium);
        }
        assertThat(outcomes).containsExactlyInAnyOrder(List.of(1), List.of(1, 2), List.of(1, 2, 3));
        assertThat(seen).isEmpty();
    }

    @Test
    void aHungDiskSyncsLaterAndAFullDiskRefuses() {
        VirtualDisk<Integer> disk = new VirtualDisk<>(simulator, 3, seen::add);
        disk.setHung(true);
        assertThat(disk.append(1, () -> seen.add(-1))).isTrue();
        simulator.runFor(100);
        assertThat(seen).isEmpty();
        disk.setHung(false);
        disk.setFull(true);
        assertThat(disk.append(2, () -> seen.add(-2))).isFalse();
        simulator.runFor(100);
        assertThat(seen).containsExactly(1, -1);
    }

    @Test
    void seedsEnableDifferentSubsetsAndDrawOnlyFromThem() {
        Set<List<Boolean>> subsets = new HashSet<>();
        for (int seed = 0; seed < 50; seed++) {
            Swarm<Kind> swarm = new Swarm<>(new Simulator(seed), Kind.class);
            subsets.add(List.of(swarm.has(Kind.SEEN), swarm.has(Kind.NEVER_SEEN)));
            assertThat(swarm.next().stream()).allMatch(swarm::has);
        }
        assertThat(subsets).hasSize(4);
    }

    @Test
    void aFailureNamesItsSeedAndTheCommandThatReplaysIt() {
        SeedRuns runs =
                new SeedRuns("SimulatorTest#example", run -> RuleViolation.check(false, Kind.SEEN, () -> "why"));
        assertThatThrownBy(() -> runs.run(7, 1, List.of()))
                .hasMessageContaining("seed 7 failed at 0 ms: SEEN: why")
                .hasMessageContaining("replay: mvn -B test -pl tests -am -Dtest='SimulatorTest#example'"
                        + " -Dsurefire.failIfNoSpecifiedTests=false -Dquorate.seed=7\n");
    }

    @Test
    void aKindThatNoSeedReachedFailsTheRun() {
        SeedRuns runs = new SeedRuns("SimulatorTest#example", run -> run.count(Kind.SEEN));
        assertThatThrownBy(() -> SeedRuns.requireAll(runs.run(0, 3, List.of(Kind.values()))))
                .hasMessage("no seed reached [NEVER_SEEN]; the counts are {SEEN=3, NEVER_SEEN=0}");
    }
}
