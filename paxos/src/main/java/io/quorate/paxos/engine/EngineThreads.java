package io.quorate.paxos.engine;

import io.quorate.paxos.core.NodeLoad;
import io.quorate.paxos.core.TickQueue;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.RunningClock;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.engine.Ticker;
import io.quorate.wal.resource.Slowdown;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The threads and the clock of one node's engine. Apart from the timer, a thread exists only while there is work for it. */
final class EngineThreads {
    private static final Logger log = LoggerFactory.getLogger(EngineThreads.class);
    private static final int MAX_LOOPS = 8;

    private final ThreadOwner owner;
    private final RunningClock clock;
    private final Ticker ticker;
    private final long tickMillis;
    private final ScheduledThreadPoolExecutor timer;
    private final ExecutorService loops;
    private final ExecutorService downloads;
    private final TickQueue ticks;
    private final WorkerPool apply;
    private final WorkerPool workers;

    EngineThreads(PeerId self, long tickMillis, long timeoutMillis, ThreadOwner parent) {
        this.tickMillis = tickMillis;
        clock = RunningClock.system(tickMillis, 0);
        String name = "paxos-" + self.node();
        int cores = Math.max(2, Runtime.getRuntime().availableProcessors());
        owner = parent.child();
        timer = owner.timer(name + "-timer", Stop.INTERRUPT);
        timer.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        ticker = new Ticker(timer, tickMillis, timeoutMillis);
        loops = owner.pool(name + "-loop", Math.min(cores, MAX_LOOPS), Stop.FINISH);
        ticks = new TickQueue(now(), tickMillis);
        downloads = owner.cachedPool(name + "-download", Stop.FINISH);
        apply = new WorkerPool(owner, name + "-apply", cores);
        workers = new WorkerPool(owner, name + "-worker", Math.min(cores, MAX_LOOPS));
    }

    /** Returns the milliseconds since the engine started, without those in which the process was paused. */
    long now() {
        return clock.millis();
    }

    /**
     * Begins the ticks, which let {@link #now} advance.
     *
     * @param work returns true while a group needs frequent ticks
     */
    void startTicks(BooleanSupplier work) {
        ticker.start(
                () -> {
                    clock.tick();
                    boolean busy = work.getAsBoolean();
                    busy |= resizePools();
                    clock.expectTickIn(busy ? tickMillis : ticker.longestMillis());
                    return busy;
                },
                failure -> log.error("a tick of the Paxos engine failed", failure));
    }

    /** Says that a group needs frequent ticks. */
    void wakeTicks() {
        ticker.wake();
    }

    /**
     * Has the loops run a tick of the replicas, unless they are behind.
     *
     * @param many true if the tick is costly enough to be left out at times while CPU is short
     */
    void tickReplicas(Runnable replicas, boolean many) {
        if (!ticks.offer(now(), many ? owner.cpu().slowdown() : Slowdown.NONE)) {
            return;
        }
        try {
            loops.execute(() -> {
                ticks.ran(now());
                replicas.run();
            });
        } catch (RuntimeException | Error e) {
            ticks.ran(now());
            throw e;
        }
    }

    /** Returns how far this node is behind. */
    NodeLoad load() {
        return new NodeLoad(ticks.delayMillis(now()), owner.cpu().slowdown());
    }

    /** Returns the pool of the {@linkplain io.quorate.wal.engine.EventLoop event loops}, on which nothing may block. */
    Executor loops() {
        return loops;
    }

    /** Returns the pool that runs the applications. */
    Executor apply() {
        return apply;
    }

    /** Returns the pool for reads of the disk, and for completing the futures of callers. */
    Executor workers() {
        return workers;
    }

    /** Returns the pool that fetches checkpoints. The node's budget bounds its threads. */
    Executor downloads() {
        return downloads;
    }

    void onTimer(Runnable task) {
        timer.execute(guarded(task));
    }

    void every(long millis, Runnable task) {
        timer.scheduleWithFixedDelay(guarded(task), millis, millis, TimeUnit.MILLISECONDS);
    }

    /** An executor would hide the failure, and never run a periodic task again. */
    private static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                log.error("a timer task of the Paxos engine failed", e);
            }
        };
    }

    /** Returns true while a pool has work. */
    private boolean resizePools() {
        long now = System.nanoTime();
        apply.resize(now);
        workers.resize(now);
        return apply.isBusy() || workers.isBusy();
    }

    void shutdown() {
        owner.stop();
    }
}
