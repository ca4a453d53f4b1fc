package io.quorate.wal.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.engine.ThreadOwner.Stop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ThreadOwnerTest {
    private final ThreadOwner owner = new ThreadOwner();
    private final CountDownLatch release = new CountDownLatch(1);

    /** Waits for the release, and tells whether it was interrupted. */
    private final class Work implements Runnable {
        private final CompletableFuture<Thread> began = new CompletableFuture<>();
        private final CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

        @Override
        public void run() {
            began.complete(Thread.currentThread());
            try {
                release.await();
                interrupted.complete(Thread.interrupted());
            } catch (InterruptedException e) {
                interrupted.complete(true);
            }
        }
    }

    @AfterEach
    void stop() {
        release.countDown();
        assertThat(owner.stopAndAwait()).isEmpty();
    }

    private Work runningOn(Executor pool) {
        Work work = new Work();
        pool.execute(work);
        work.began.join();
        return work;
    }

    private Work task(ThreadOwner of, String name, Stop stop) {
        Work work = new Work();
        of.task(name, stop, work).start();
        work.began.join();
        return work;
    }

    @Test
    void threadsAreNamedDaemons() {
        assertThat(runningOn(owner.cachedPool("pool", Stop.INTERRUPT)).began.join())
                .returns("pool-1", Thread::getName)
                .returns(true, Thread::isDaemon);
        assertThat(task(owner, "task", Stop.INTERRUPT).began.join())
                .returns("task", Thread::getName)
                .returns(true, Thread::isDaemon);
    }

    @Test
    void aStopInterruptsOnlyTheWorkThatAllowsIt() {
        ThreadOwner child = owner.child();
        ExecutorService interrupting = child.fixedPool("a", 1, Stop.INTERRUPT);
        ExecutorService finishing = child.pool("b", 1, Stop.FINISH);
        Work interruptedInPool = runningOn(interrupting);
        Work interruptedTask = task(child, "c", Stop.INTERRUPT);
        Work finishedInPool = runningOn(finishing);
        Work finishedOnTimer = runningOn(child.timer("d", Stop.FINISH));
        Work finishedTask = task(child, "e", Stop.FINISH);
        Future<?> dropped = interrupting.submit(() -> {});
        Future<?> queued = finishing.submit(() -> {});

        owner.stop();

        assertThat(interruptedInPool.interrupted.join()).isTrue();
        assertThat(interruptedTask.interrupted.join()).isTrue();
        release.countDown();
        assertThat(owner.stopAndAwait()).isEmpty();
        assertThat(finishedInPool.interrupted).isCompletedWithValue(false);
        assertThat(finishedOnTimer.interrupted).isCompletedWithValue(false);
        assertThat(finishedTask.interrupted).isCompletedWithValue(false);
        assertThat(queued).isDone();
        assertThat(dropped).isNotDone();
    }

    @Test
    void aPoolThatItsUserHasShutDownIsNotInterruptedLater() {
        ExecutorService pool = owner.pool("pool", 1, Stop.INTERRUPT);
        Work work = runningOn(pool);
        pool.shutdown();

        owner.stop();
        release.countDown();

        assertThat(work.interrupted.join()).isFalse();
    }

    @Test
    void aChildStopsAloneAndItsParentStillKnowsItsThreads() {
        ThreadOwner child = owner.child();
        ExecutorService parents = owner.pool("parent", 1, Stop.INTERRUPT);
        task(child, "slow", Stop.FINISH);

        child.stop();

        assertThat(parents.isShutdown()).isFalse();
        Thread.currentThread().interrupt(); // This ends the wait at once.
        assertThat(owner.stopAndAwait()).containsExactly("slow");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void aStopWaitsForTheThreadsOfEveryKindOfPool() {
        runningOn(owner.pool("pool", 1, Stop.FINISH));
        runningOn(owner.timer("timer", Stop.FINISH));
        runningOn(owner.adopt(Executors.newCachedThreadPool(owner.tasks("adopted", Stop.FINISH)), Stop.FINISH));

        Thread.currentThread().interrupt(); // This ends the wait at once.
        assertThat(owner.stopAndAwait()).containsExactly("adopted-1", "pool-1", "timer-1");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void aThreadThatItsPoolNeverStartsIsNotAwaited() {
        owner.pool("pool", 1, Stop.FINISH).getThreadFactory().newThread(() -> {});

        assertThat(owner.stopAndAwait()).isEmpty();
    }

    @Test
    void aTimerDoesNotWaitForTasksThatAreNotDue() {
        Future<?> later = owner.timer("timer", Stop.FINISH).schedule(() -> {}, 1, TimeUnit.DAYS);

        assertThat(owner.stopAndAwait()).isEmpty();
        assertThat(later).isCancelled();
    }

    @Test
    void anOwnedThreadMayStopItsOwner() throws Exception {
        assertThat(owner.pool("pool", 1, Stop.FINISH)
                        .submit(owner::stopAndAwait)
                        .get())
                .isEmpty();
    }

    @Test
    void afterTheStopPoolsRejectAndTasksStillRun() {
        owner.stop();
        ThreadOwner late = owner.child();

        assertThatThrownBy(() -> late.cachedPool("pool", Stop.FINISH).execute(() -> {}))
                .isInstanceOf(RejectedExecutionException.class);
        assertThat(task(late, "interrupted", Stop.INTERRUPT).interrupted.join()).isTrue();
        Work finishing = task(late, "finishing", Stop.FINISH);
        release.countDown();
        assertThat(finishing.interrupted.join()).isFalse();
    }

    @Test
    void aStopInterruptsVirtualThreadsAndRejectsFurtherOnes() {
        Executor threads = owner.child().virtualThreads("virtual");
        Work work = runningOn(threads);
        assertThat(work.began.join()).returns("virtual", Thread::getName).returns(true, Thread::isVirtual);

        owner.stop();

        assertThat(work.interrupted.join()).isTrue();
        assertThatThrownBy(() -> threads.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        Work late = new Work();
        owner.startVirtual("late", late);
        assertThat(late.interrupted.join()).isTrue();
    }

    @Test
    void aStopWaitsForAVirtualThreadThatIgnoresTheInterrupt() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        owner.child().startVirtual("deaf", end::join);

        Thread.currentThread().interrupt(); // This ends the wait at once.
        assertThat(owner.stopAndAwait()).containsExactly("deaf");
        assertThat(Thread.interrupted()).isTrue();
        end.complete(null);
    }

    @Test
    void virtualThreadsAtTheirLimitRejectATaskUntilOneHasEnded() throws InterruptedException {
        Executor threads = owner.virtualThreads("virtual", 2);
        Thread first = runningOn(threads).began.join();
        runningOn(threads);
        assertThatThrownBy(() -> threads.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);

        first.interrupt();
        first.join();

        assertThat(runningOn(threads).interrupted).isNotDone();
    }

    @Test
    void aVirtualThreadHasItsOwnersClassLoader() {
        ClassLoader own = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(new ClassLoader(own) {});
        try {
            assertThat(runningOn(owner.virtualThreads("virtual")).began.join().getContextClassLoader())
                    .isSameAs(own);
        } finally {
            Thread.currentThread().setContextClassLoader(own);
        }
    }

    @Test
    void aFullPoolRejects() {
        for (int maxWaiting : new int[] {0, 1}) {
            ExecutorService pool = owner.pool("pool", 2, maxWaiting, Stop.INTERRUPT);
            runningOn(pool);
            runningOn(pool);
            for (int i = 0; i < maxWaiting; i++) {
                pool.execute(() -> {});
            }
            assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        }
    }
}
