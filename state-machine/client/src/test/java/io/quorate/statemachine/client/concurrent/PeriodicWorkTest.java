package io.quorate.statemachine.client.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeriodicWorkTest {
    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    @Test
    void anErrorOrAnExceptionInOneRunDoesNotEndTheWork() throws Exception {
        CountDownLatch runs = new CountDownLatch(3);
        PeriodicWork.start(
                executor,
                "work",
                () -> {
                    runs.countDown();
                    if (runs.getCount() == 2) {
                        throw new OutOfMemoryError("in a test");
                    }
                    throw new IllegalStateException("in a test");
                },
                1,
                TimeUnit.MILLISECONDS);
        assertThat(runs.await(20, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void blockedWorkHoldsUpNoOtherAndRunsOnceAtATime() throws Exception {
        ExecutorService workers = Executors.newCachedThreadPool();
        Semaphore gate = new Semaphore(0);
        CountDownLatch others = new CountDownLatch(20);
        try {
            PeriodicWork.handOff(executor, workers, "blocked", gate::acquireUninterruptibly, 1);
            PeriodicWork.handOff(
                    executor,
                    workers,
                    "other",
                    () -> {
                        if (gate.hasQueuedThreads()) {
                            others.countDown();
                        }
                    },
                    1);

            assertThat(others.await(20, TimeUnit.SECONDS)).isTrue();
            assertThat(gate.getQueueLength()).isOne();
        } finally {
            executor.shutdownNow();
            gate.release(Integer.MAX_VALUE);
            workers.shutdown();
        }
    }
}
