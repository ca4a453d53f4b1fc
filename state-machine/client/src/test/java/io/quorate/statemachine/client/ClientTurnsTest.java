package io.quorate.statemachine.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClientTurnsTest {
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final ClientTurns turns = new ClientTurns(loop::add);
    private final List<String> ran = new ArrayList<>();

    @Test
    void aFreeTurnIsTakenWithoutTheLoop() {
        assertThat(turns.tryRun(() -> ran.add("owner " + turns.isOwner()))).isTrue();

        assertThat(ran).containsExactly("owner true");
        assertThat(turns.isOwner()).isFalse();
        assertThat(loop).isEmpty();
    }

    @Test
    void noTaskOvertakesOneThatWaitsForTheLoop() {
        turns.later(() -> ran.add("first"));
        assertThat(turns.tryRun(() -> ran.add("overtakes"))).isFalse();
        turns.later(() -> ran.add("second"));

        assertThat(loop).hasSize(1);
        loop.remove().run();
        assertThat(ran).containsExactly("first", "second");
    }

    @Test
    void aThreadLeavesWhatArrivesDuringItsTurnToTheLoop() {
        turns.tryRun(() -> {
            ran.add("nested " + turns.tryRun(() -> {}));
            turns.later(() -> ran.add("later"));
        });

        assertThat(ran).containsExactly("nested false");
        loop.remove().run();
        assertThat(ran).containsExactly("nested false", "later");
    }

    @Test
    void anErrorEndsOnlyItsOwnTask() {
        turns.later(() -> {
            throw new OutOfMemoryError("in a test");
        });
        turns.later(() -> ran.add("next"));
        loop.remove().run();

        assertThat(ran).containsExactly("next");
        assertThat(turns.tryRun(() -> {})).isTrue();
    }

    @Test
    void aTaskThatWaitedForAnotherThreadRunsEvenIfTheLoopHasStopped() {
        ClientTurns closing = new ClientTurns(task -> {
            throw new RejectedExecutionException();
        });
        closing.tryRun(() -> closing.later(() -> ran.add("ends all requests")));

        assertThat(ran).containsExactly("ends all requests");
    }

    @Test
    void theTasksOfRacingThreadsRunOneAtATimeAndInEachThreadsOrder() throws InterruptedException {
        int threads = 4;
        int each = 20_000;
        int[] next = new int[threads];
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger violations = new AtomicInteger();
        CountDownLatch left = new CountDownLatch(threads * each);
        try (ExecutorService eventLoop = Executors.newSingleThreadExecutor();
                ExecutorService callers = Executors.newFixedThreadPool(threads)) {
            ClientTurns shared = new ClientTurns(eventLoop);
            IntStream.range(0, threads)
                    .mapToObj(caller -> CompletableFuture.runAsync(
                            () -> IntStream.range(0, each).forEach(number -> {
                                Runnable task = () -> {
                                    if (inside.incrementAndGet() != 1 || next[caller]++ != number) {
                                        violations.incrementAndGet();
                                    }
                                    inside.decrementAndGet();
                                    left.countDown();
                                };
                                if (!shared.tryRun(task)) {
                                    shared.later(task);
                                }
                            }),
                            callers))
                    .toList()
                    .forEach(CompletableFuture::join);
            assertThat(left.await(1, TimeUnit.MINUTES)).isTrue();
        }
        assertThat(violations).hasValue(0);
    }
}
