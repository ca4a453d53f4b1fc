package io.quorate.statemachine.raft.compat;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * One group's view of a pool that all groups share. It replaces the group's own server pool, whose threads never end. Ratis shuts it down
 * when the group closes, which waits only for that group's tasks. Thread-safe.
 */
public final class SharedServerPool extends AbstractExecutorService {
    private static final PrivateMember POOL =
            PrivateMember.field("ExecutorService", "RaftServerImpl", "serverExecutor");

    static final List<Requirement> REQUIRED = List.of(POOL);

    private final Executor shared;
    private int running;
    private boolean shutdown;

    SharedServerPool(Executor shared) {
        this.shared = shared;
    }

    /**
     * Must be called before the group starts.
     *
     * @param shared must not queue tasks, because those of one group may block
     */
    public static void install(RaftServer.Division division, Executor shared) {
        ExecutorService own = (ExecutorService) POOL.get(division);
        POOL.set(division, new SharedServerPool(task -> runOrHandOver(task, division, shared)));
        own.shutdown();
    }

    /**
     * The log's writer sends a follower's reply itself if it has nothing left to write. Otherwise the reply might wait for the log's lock,
     * whose holder waits for room in the writer's queue.
     */
    static void runOrHandOver(Runnable task, RaftServer.Division division, Executor shared) {
        if (RatisThreads.isWritingLog() && isFlushed(division.getRaftLog())) {
            task.run();
        } else {
            shared.execute(task);
        }
    }

    private static boolean isFlushed(RaftLog log) {
        return log.isOpened() && log.getFlushIndex() == log.getNextIndex() - 1;
    }

    @Override
    public void execute(Runnable task) {
        begin();
        boolean accepted = false;
        try {
            shared.execute(() -> {
                try {
                    task.run();
                } finally {
                    end();
                }
            });
            accepted = true;
        } finally {
            if (!accepted) {
                end();
            }
        }
    }

    private synchronized void begin() {
        if (shutdown) {
            throw new RejectedExecutionException("the group is closed");
        }
        running++;
    }

    private synchronized void end() {
        if (--running == 0 && shutdown) {
            notifyAll();
        }
    }

    @Override
    public synchronized void shutdown() {
        shutdown = true;
        notifyAll();
    }

    /** Does not interrupt the running tasks, because their threads are shared. */
    @Override
    public List<Runnable> shutdownNow() {
        shutdown();
        return List.of();
    }

    @Override
    public synchronized boolean isShutdown() {
        return shutdown;
    }

    @Override
    public synchronized boolean isTerminated() {
        return shutdown && running == 0;
    }

    @Override
    public synchronized boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        long deadline = System.nanoTime() + unit.toNanos(timeout);
        for (long left = unit.toNanos(timeout); !isTerminated() && left > 0; left = deadline - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return isTerminated();
    }
}
