package io.quorate.statemachine.store.batch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SubmissionTurnsTest {
    private final List<Runnable> workers = new ArrayList<>();
    private final SubmissionTurns turns = new SubmissionTurns(2, workers::add);
    private final List<String> called = new ArrayList<>();
    private final Runnable a = () -> called.add("a");
    private final Runnable b = () -> called.add("b");

    private void submit(int entries, int records) {
        IntStream.range(0, entries).forEach(i -> turns.submitted(records));
    }

    private void runWorkers() {
        List<Runnable> now = List.copyOf(workers);
        workers.clear();
        now.forEach(Runnable::run);
    }

    @Test
    void whoComesWhenAllTurnsAreTakenIsCalledInItsOrderAndHasTheTurnThen() {
        submit(1, 1000);
        assertThat(turns.take(a)).isTrue();
        assertThat(turns.take(a)).isTrue();
        assertThat(turns.take(b)).isFalse();
        assertThat(turns.take(a)).isFalse();
        assertThat(turns.take(b)).isFalse();
        turns.end();
        runWorkers();
        assertThat(called).containsExactly("b");
        assertThat(turns.take(b)).as("nobody overtakes who was called").isFalse();
        turns.end();
        turns.end();
        runWorkers();
        assertThat(called).containsExactly("b", "a", "b");
        turns.end();
        turns.end();
        runWorkers();
        assertThat(called).hasSize(3);
        assertThat(turns.take(a)).isTrue();
        assertThat(turns.take(a)).isTrue();
        assertThat(turns.take(a)).isFalse();
    }

    @Test
    void nobodyWaitsWhereThereIsNothingToGather() {
        submit(100, 10);
        turns.take(a);
        turns.take(a);
        assertThat(turns.take(b)).isFalse();
        submit(100, 1);
        assertThat(turns.take(a)).isTrue();
        assertThat(turns.take(a)).isTrue();
        turns.end();
        runWorkers();
        assertThat(called)
                .as("not forgotten, though more turns are taken than there are")
                .containsExactly("b");
    }

    @Test
    void whatWasTakenBeyondTheTurnsIsNotPassedOnOnceThereIsSomethingToGather() {
        IntStream.range(0, 4).forEach(i -> assertThat(turns.take(a)).isTrue());
        submit(100, 10);
        assertThat(turns.take(b)).isFalse();
        turns.end();
        turns.end();
        assertThat(workers).isEmpty();
        turns.end();
        runWorkers();
        assertThat(called).containsExactly("b");
    }

    @Test
    void aloneIsWhoHasAllTurnsThatAreTaken() {
        assertThat(turns.isAlone(0)).isTrue();
        turns.take(a);
        assertThat(turns.isAlone(0)).isFalse();
        assertThat(turns.isAlone(1)).isTrue();
        turns.take(b);
        assertThat(turns.isAlone(1)).isFalse();
        turns.end();
        turns.end();
        assertThat(turns.isAlone(0)).isTrue();
    }
}
