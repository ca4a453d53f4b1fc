package io.quorate.gossip.engine;

import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * What the replicas of a node share. The queues are bounded by their users, which have a few tasks per replica and peer.
 *
 * @param loops runs the event loops, which also write to the stores
 * @param disk appends to the logs
 * @param readers reads ranges for other replicas
 * @param uploads writes and reads checkpoints for other replicas; it has its own bound, because they repeat requests that time out
 * @param downloads fetches checkpoints, at most one per replica
 */
record GossipThreads(
        ScheduledExecutorService timer,
        ExecutorService loops,
        ExecutorService disk,
        ExecutorService readers,
        ExecutorService uploads,
        ExecutorService downloads) {
    private static final int DISK_THREADS = 8;
    private static final int READER_THREADS = 4;
    private static final int MAX_WAITING_UPLOADS = 64;

    static GossipThreads create(String node) {
        int loops = Math.max(4, Runtime.getRuntime().availableProcessors());
        return new GossipThreads(
                Executors.newSingleThreadScheduledExecutor(daemons(node + "-gossip-timer")),
                Executors.newFixedThreadPool(loops, daemons(node + "-gossip-loop")),
                Executors.newFixedThreadPool(DISK_THREADS, daemons(node + "-gossip-disk")),
                Executors.newFixedThreadPool(READER_THREADS, daemons(node + "-gossip-reader")),
                uploads(node),
                Executors.newCachedThreadPool(daemons(node + "-gossip-download")));
    }

    private static ExecutorService uploads(String node) {
        return new ThreadPoolExecutor(
                READER_THREADS,
                READER_THREADS,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING_UPLOADS),
                daemons(node + "-gossip-upload"),
                (task, pool) -> {
                    throw new RejectedExecutionException(
                            pool.isShutdown()
                                    ? node + " is stopping"
                                    : MAX_WAITING_UPLOADS + " checkpoint requests already wait on " + node);
                });
    }

    private static ThreadFactory daemons(String name) {
        AtomicInteger number = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(task, name + "-" + number.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }

    void shutdown() {
        List.of(timer, loops, disk, readers, uploads, downloads).forEach(ExecutorService::shutdown);
    }
}
