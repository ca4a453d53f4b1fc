package io.quorate.statemachine.shard;

import io.quorate.statemachine.concurrent.DaemonThreads;
import io.quorate.statemachine.shard.batch.SubmissionTurns;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Threads that all shards of a node share.
 *
 * @param scheduler short timed work: deadlines, asking again
 * @param heartbeats nothing else: others take this node's leaders for dead where it is late
 * @param workers what others wait for and is soon done: submission of batches under load, waiting appends, elections
 * @param submissions which shard submits its next batch
 * @param queries what applications answer: takes as long as they take, and nothing but queries waits for it
 * @param background what takes long and may wait: checkpoints, digests, opening and closing of groups
 * @param readers reads of logs by LSN, which wait for the disk; each shard bounds how many it asks for
 * @param cold reads of log that lies on other nodes, which wait for these
 * @param journals writes of committed entries for replication slots; apply and checkpoints wait for them
 */
public record NodeExecutors(
        ScheduledExecutorService scheduler,
        ScheduledExecutorService heartbeats,
        ExecutorService workers,
        SubmissionTurns submissions,
        ExecutorService queries,
        ExecutorService background,
        ExecutorService readers,
        ExecutorService cold,
        ExecutorService journals)
        implements AutoCloseable {
    /** More than processors: who submits a batch waits for the threads that this wakes. */
    private static final int WORKER_THREADS = 16;

    private static final int BACKGROUND_THREADS = 2;
    private static final int READER_THREADS = 2;
    private static final int COLD_THREADS = 4;
    private static final int JOURNAL_THREADS = 2;

    /** Threads of those that one shard may have for its queries: a slow query leaves some to its own shard, and to others. */
    public static int queriesOfAShard() {
        return size() / 2;
    }

    private static int size() {
        return Math.max(4, Runtime.getRuntime().availableProcessors());
    }

    public static NodeExecutors create(String node) {
        ExecutorService workers =
                Executors.newFixedThreadPool(Math.max(WORKER_THREADS, size()), DaemonThreads.named(node + "-worker"));
        return new NodeExecutors(
                Executors.newScheduledThreadPool(1, DaemonThreads.named(node + "-timer")),
                Executors.newScheduledThreadPool(1, DaemonThreads.named(node + "-heartbeat")),
                workers,
                new SubmissionTurns(size(), workers),
                Executors.newFixedThreadPool(size(), DaemonThreads.named(node + "-query")),
                Executors.newFixedThreadPool(BACKGROUND_THREADS, DaemonThreads.named(node + "-background")),
                Executors.newFixedThreadPool(READER_THREADS, DaemonThreads.named(node + "-log-reader")),
                Executors.newFixedThreadPool(COLD_THREADS, DaemonThreads.named(node + "-cold-reader")),
                Executors.newFixedThreadPool(JOURNAL_THREADS, DaemonThreads.named(node + "-journal")));
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
        heartbeats.shutdownNow();
        workers.shutdownNow();
        queries.shutdownNow();
        background.shutdownNow();
        readers.shutdownNow();
        cold.shutdownNow();
        journals.shutdownNow();
    }
}
