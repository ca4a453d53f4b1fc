package io.quorate.statemachine.node.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.NodeId;
import io.quorate.wal.engine.ThreadOwner;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** The test's thread plays the timer and all workers. A duty blocks by ticking and running other workers before it returns. */
class DutyRunnerTest {
    private final ThreadOwner owner = new ThreadOwner();
    private final Queue<Runnable> workers = new ArrayDeque<>();
    private final List<String> runs = new ArrayList<>();
    private long nanos;
    private boolean outOfThreads;
    private final DutyRunner runner = new DutyRunner(new NodeId("n1"), owner, this::execute, () -> nanos);

    private void execute(Runnable work) {
        if (outOfThreads) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        workers.add(work);
    }

    private void record() {
        runs.add(Thread.currentThread().getName().replace("n1-duty-", ""));
    }

    /** Returns the number of workers that the tick has needed. */
    private int tick() {
        runner.tick();
        int started = workers.size();
        while (!workers.isEmpty()) {
            workers.remove().run();
        }
        return started;
    }

    @Test
    void quickDutiesShareOneWorkerThatCarriesTheirNames() {
        runner.add("a", this::record);
        runner.add("b", DutyRunner.TICK.multipliedBy(2), this::record);
        runner.add("c", Duration.ofMillis(1), this::record);
        assertThat(List.of(tick(), tick())).containsOnly(1);
        assertThat(runs).containsExactly("a", "c", "a", "b", "c");
    }

    @Test
    void theOthersContinueWhileADutyBlocksAndItDoesNotOverlapItself() {
        runner.add("before", this::record);
        runner.add("blocked", () -> {
            record();
            assertThat(tick()).isEqualTo(3);
            assertThat(tick()).isEqualTo(1);
            runs.add("unblocked");
        });
        runner.add("x", this::record);
        runner.add("y", this::record);
        tick();
        assertThat(runs).containsExactly("before", "blocked", "x", "y", "before", "before", "x", "y", "unblocked");
    }

    @Test
    void aSlowDutyHasItsOwnWorkerUntilItIsQuickAgain() {
        Queue<Integer> seconds = new ArrayDeque<>(List.of(10, 10, 0, 0));
        runner.add("slow", () -> nanos += Duration.ofSeconds(seconds.remove()).toNanos());
        runner.add("quick", this::record);
        assertThat(List.of(tick(), tick(), tick(), tick())).containsExactly(1, 2, 2, 1);
        assertThat(runs).hasSize(4);
    }

    @Test
    void neitherAnErrorNorALackOfThreadsEndsADuty() {
        runner.add("failing", () -> {
            record();
            nanos += Duration.ofSeconds(1).toNanos();
            throw new AssertionError("planted");
        });
        runner.add("sound", this::record);
        tick();
        outOfThreads = true;
        assertThatThrownBy(this::tick).isInstanceOf(OutOfMemoryError.class);
        outOfThreads = false;
        tick();
        assertThat(runs).containsExactly("failing", "sound", "failing", "sound");
    }

    @Test
    void noDutyBeginsAfterTheStop() {
        runner.add("stopping", owner::stop);
        runner.add("late", this::record);
        tick();
        assertThat(runs).isEmpty();
    }
}
