package io.quorate.wal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EventLoopTest {
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final EventLoop loop = new EventLoop(pool::add);
    private final List<Integer> ran = new ArrayList<>();
    private int counter;

    @Test
    void aTaskThatAnotherTaskAddsRunsAfterItOnTheSameThread() {
        loop.run(() -> {
            loop.run(() -> ran.add(2));
            ran.add(1);
        });
        assertThat(ran).containsExactly(1, 2);
        assertThat(pool).isEmpty();
    }

    @Test
    void aCallerDoesNotOvertakeAPostedTask() {
        loop.post(() -> ran.add(1));
        loop.run(() -> ran.add(2));
        assertThat(ran).isEmpty();
        pool.remove().run();
        assertThat(ran).containsExactly(1, 2);
    }

    @Test
    void aCallerLeavesALongQueueToThePool() {
        loop.run(() -> IntStream.range(0, 20).forEach(i -> loop.run(() -> ran.add(i))));
        assertThat(ran).hasSizeLessThan(20);
        pool.remove().run();
        assertThat(ran).hasSize(20).isSorted();
    }

    @Test
    void tasksFromManyThreadsRunOneAtATimeAndNoneIsLost() {
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            EventLoop shared = new EventLoop(threads);
            IntStream.range(0, 3)
                    .mapToObj(caller -> CompletableFuture.runAsync(
                            () -> IntStream.range(0, 20_000).forEach(i -> shared.run(() -> counter++)), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
            assertThat(CompletableFuture.supplyAsync(() -> counter, shared::post)
                            .join())
                    .isEqualTo(60_000);
        } finally {
            threads.shutdown();
        }
    }
}
