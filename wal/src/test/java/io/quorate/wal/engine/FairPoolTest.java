package io.quorate.wal.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FairPoolTest {
    private static final Duration SLOW = Duration.ofMillis(50);

    private final ThreadOwner owner = new ThreadOwner();
    private final AtomicLong nanos = new AtomicLong();
    private final CompletableFuture<Void> testEnded = new CompletableFuture<>();

    private final ThreadPoolExecutor carriers = owner.cachedPool("pool", Stop.FINISH);
    private final FairPool pool = pool(Stop.INTERRUPT);

    /** Returns a pool of two threads without a timer, so that only the test lets time pass. */
    private FairPool pool(Stop stop) {
        ScheduledExecutorService timer = owner.timer("timer", Stop.INTERRUPT);
        timer.shutdown();
        return new FairPool(owner, carriers, new FairPool.Size(2, SLOW), stop, timer, nanos::get);
    }

    /** Runs until it is released. */
    private final class Job implements Runnable {
        private final CompletableFuture<Void> began = new CompletableFuture<>();
        private final CompletableFuture<Void> released = new CompletableFuture<>();

        @Override
        public void run() {
            began.complete(null);
            CompletableFuture.anyOf(released, testEnded).join();
        }
    }

    @AfterEach
    void stop() {
        testEnded.complete(null);
        assertThat(owner.stopAndAwait()).isEmpty();
    }

    private Executor lane(String shard) {
        return FairPool.lane(pool, Work.of("a query", new ShardId(shard), Work.Pace.PROMPT), 2);
    }

    private Job submit(Executor lane) {
        Job job = new Job();
        lane.execute(job);
        return job;
    }

    private Job running(Executor lane) {
        Job job = submit(lane);
        job.began.join();
        return job;
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
        pool.check();
    }

    @Test
    void aShardWithoutAThreadGetsOneOnceTheRunningTasksAreSlow() {
        Executor stuck = lane("stuck");
        running(stuck);
        running(stuck);
        submit(stuck);
        Executor quiet = lane("quiet");
        Job first = submit(quiet);
        submit(quiet);

        pass(SLOW.minusNanos(1));
        assertThat(pool.runningTasks()).isEqualTo(2);
        pass(Duration.ofNanos(1));
        first.began.join();
        pass(Duration.ofHours(1));
        assertThat(pool.runningTasks()).as("one more for each lane").isEqualTo(3);
    }

    @Test
    void moreStuckShardsThanThreadsLeaveOneToTheNext() {
        for (int shard = 0; shard < 7; shard++) {
            Job job = submit(lane("stuck" + shard));
            pass(SLOW);
            job.began.join();
        }
        running(lane("quiet"));
    }

    @Test
    void theMetadataWaitsForNoOtherShard() {
        running(lane("a"));
        running(lane("b"));
        submit(lane("c"));

        running(lane("meta"));
        assertThat(pool.runningTasks()).isEqualTo(3);
    }

    @Test
    void aShardHoldsNoMoreThanItsBoundOfAnIdlePool() {
        Executor serial = FairPool.lane(pool, Work.of("a checkpoint", Work.Pace.STEADY), 1);
        Job first = running(serial);
        Job second = submit(serial);
        assertThat(pool.runningTasks()).isEqualTo(1);

        first.released.complete(null);
        second.began.join();
    }

    @Test
    void slowShardsTakeTurnsOnTheOrdinaryThreadsButWaitOnlyForASecond() {
        Executor slow = lane("slow");
        Job earlier = running(slow);
        running(lane("a"));
        Job next = submit(lane("b"));
        nanos.addAndGet(SLOW.toNanos());
        earlier.released.complete(null);
        next.began.join();

        Job later = submit(slow);
        pass(SLOW);
        assertThat(pool.runningTasks()).isEqualTo(2);
        pass(Duration.ofSeconds(1));
        later.began.join();
    }

    @Test
    void aTaskThatThrowsGivesItsPlaceToTheNext() {
        carriers.setThreadFactory(work -> {
            Thread thread = owner.task("quiet", Stop.FINISH, work);
            thread.setUncaughtExceptionHandler((ended, planted) -> {});
            return thread;
        });
        Executor serial = FairPool.lane(pool, Work.of("a checkpoint", Work.Pace.STEADY), 1);
        Job failing = new Job();
        serial.execute(() -> {
            failing.run();
            throw new IllegalStateException("planted");
        });
        Job next = submit(serial);

        failing.released.complete(null);
        next.began.join();
    }

    @Test
    void afterAStopThatLetsWorkFinishWhatWaitsStillRuns() throws InterruptedException {
        FairPool finishing = pool(Stop.FINISH);
        CountDownLatch waited = new CountDownLatch(1);
        running(finishing);
        running(finishing);
        finishing.execute(waited::countDown);

        owner.stop();
        assertThatThrownBy(() -> finishing.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        testEnded.complete(null);
        waited.await();
    }
}
