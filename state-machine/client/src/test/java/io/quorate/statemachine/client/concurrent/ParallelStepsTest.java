package io.quorate.statemachine.client.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ParallelStepsTest {
    private final AtomicInteger done = new AtomicInteger();

    @Test
    void stepsOverlapAndAllHaveEndedWhenAFailureIsThrown() {
        IOException failure = new IOException("damaged");
        CompletableFuture<Void> started = new CompletableFuture<Void>().orTimeout(1, TimeUnit.MINUTES);
        ParallelSteps.Step failing = () -> {
            started.join();
            throw failure;
        };
        ParallelSteps.Step slow = () -> {
            started.complete(null);
            done.set(new CompletableFuture<Integer>()
                    .completeOnTimeout(1, 100, TimeUnit.MILLISECONDS)
                    .join());
        };

        assertThatThrownBy(() -> ParallelSteps.run(Thread::new, 2, List.of(failing, slow)))
                .isSameAs(failure);
        assertThat(done).hasValue(1);
    }

    @Test
    void eachStepRunsOnce() throws IOException {
        ParallelSteps.run(Thread::new, 2, List.of());
        ParallelSteps.run(
                Thread::new, 2, List.of(() -> done.addAndGet(1), () -> done.addAndGet(10), () -> done.addAndGet(100)));
        assertThat(done).hasValue(111);
    }
}
