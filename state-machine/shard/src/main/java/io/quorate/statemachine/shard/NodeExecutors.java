package io.quorate.statemachine.shard;

import io.quorate.statemachine.client.concurrent.DeferredWakeups;
import io.quorate.statemachine.rocksdb.ParallelReads;
import io.quorate.statemachine.store.batch.SubmissionTurns;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.FairPool;
import io.quorate.wal.engine.FairPool.Size;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.engine.Work;
import io.quorate.wal.engine.Work.Pace;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Threads that all shards of a node share. Outside code and reads of the disk run on {@link FairPool}s, so that one shard cannot take them.
 *
 * @param scheduler short timed work: deadlines, asking again
 * @param heartbeats nothing else: others take this node's leaders for dead where it is late
 * @param workers what others wait for and is soon done: submission of batches under load, waiting appends, elections
 * @param submissions which shard submits its next batch
 * @param queries calls of applications outside apply, which take as long as they take: queries, and the checks of commands and timers
 * @param background what takes long and may wait: checkpoints, digests, opening and closing of groups
 * @param readers reads of logs by LSN, which wait for the disk; each shard bounds how many it asks for
 * @param cold reads of log that lies on other nodes, which wait for these
 * @param journals writes of committed entries for replication slots; apply and checkpoints wait for them
 * @param callbacks runs the callbacks of read barriers, which may block; each round of reads gives it one task
 * @param prefetch reads the keys of a batch ahead of apply, which never waits for a free thread
 * @param compactions compacts one store at a time after deletions, and loads the row cache of one at a time after a start
 * @param threads owns these pools, and hands out all further threads of the host and its engines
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
        ExecutorService journals,
        ExecutorService callbacks,
        ExecutorService prefetch,
        ExecutorService compactions,
        ThreadOwner threads)
        implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeExecutors.class);

    /** More than processors: who submits a batch waits for the threads that this wakes. */
    private static final int WORKER_THREADS = 16;

    private static final int BACKGROUND_THREADS = 2;
    private static final int READER_THREADS = 2;
    private static final int COLD_THREADS = 4;
    private static final int JOURNAL_THREADS = 2;

    private static final Work CALLBACK = Work.of("a callback", Pace.PROMPT);

    private static final Duration SLOW_CALL = Duration.ofMillis(50);
    private static final Duration SLOW_IO = Duration.ofSeconds(1);
    /** Checkpoints that run side by side compete for the disk and its space, so only long ones are passed. */
    private static final Duration SLOW_BACKGROUND = Duration.ofSeconds(5);

    /** Threads of those that one shard may have for its queries: a slow query leaves some to its own shard, and to others. */
    public static int queriesOfAShard() {
        return size() / 2;
    }

    /** Returns a new lane for calls of a shard's application. */
    public Executor applicationLane(String kind, ShardId shard, int maxRunning) {
        return FairPool.lane(queries, Work.of(kind, shard, Pace.PROMPT), maxRunning);
    }

    /** Returns a new lane that runs long work of a shard, one task at a time. */
    public Executor backgroundLane(String kind, ShardId shard) {
        return FairPool.lane(background, Work.of(kind, shard, Pace.STEADY), 1);
    }

    /**
     * Returns a future for a caller whose callbacks may block. It ends as the given one does, but never on a timer's thread, which keeps
     * the deadlines of all shards.
     */
    public <T> CompletableFuture<T> forCaller(CompletableFuture<T> result) {
        if (result.isDone() || DeferredWakeups.isDeferring()) {
            return result;
        }
        CompletableFuture<T> relayed = new CompletableFuture<>();
        result.whenComplete((value, failure) -> leaveTimer(() -> {
            if (failure == null) {
                relayed.complete(value);
            } else {
                relayed.completeExceptionally(failure);
            }
        }));
        return relayed;
    }

    private void leaveTimer(Runnable completion) {
        if (!ThreadOwner.isOnTimer()) {
            completion.run();
            return;
        }
        try {
            queries.execute(() -> threads.watch().run(CALLBACK, completion));
        } catch (RejectedExecutionException nodeIsClosing) {
            completion.run();
        }
    }

    private static ExecutorService prefetchPool(String name, ThreadOwner threads) {
        ThreadPoolExecutor pool = threads.pool(name, Math.max(ParallelReads.MAX_READERS, size()), 0, Stop.INTERRUPT);
        pool.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        return pool;
    }

    private static int size() {
        return Math.max(4, Runtime.getRuntime().availableProcessors());
    }

    public static NodeExecutors create(String node) {
        ThreadOwner threads = new ThreadOwner();
        ExecutorService workers = threads.fixedPool(
                node + "-worker", Math.max(WORKER_THREADS, size()), Stop.INTERRUPT, Work.of("a task", Pace.STEADY));
        ScheduledExecutorService timer =
                threads.timer(node + "-timer", 1, Stop.INTERRUPT, Work.of("periodic work", Pace.PROMPT));
        BiFunction<String, Size, ExecutorService> fair =
                (name, size) -> new FairPool(threads, node + "-" + name, size, Stop.INTERRUPT, timer);
        return new NodeExecutors(
                timer,
                threads.timer(node + "-heartbeat", 1, Stop.INTERRUPT, Work.of("a heartbeat", Pace.PROMPT)),
                workers,
                new SubmissionTurns(size(), workers),
                // Callers wait for what is queued here. A replica that closes interrupts its own queries.
                new FairPool(threads, node + "-query", new Size(size(), SLOW_CALL), Stop.FINISH, timer),
                fair.apply("background", new Size(BACKGROUND_THREADS, SLOW_BACKGROUND)),
                fair.apply("log-reader", new Size(READER_THREADS, SLOW_IO)),
                fair.apply("cold-reader", new Size(COLD_THREADS, SLOW_BACKGROUND)),
                fair.apply("journal", new Size(JOURNAL_THREADS, SLOW_IO)),
                threads.cachedPool(node + "-read-callback", Stop.INTERRUPT),
                prefetchPool(node + "-prefetch", threads),
                threads.pool(node + "-compaction", 1, Stop.INTERRUPT),
                threads);
    }

    /** Stops all threads of the host, and waits for them for a bounded time. */
    @Override
    public void close() {
        threads.stopAndAwait().forEach(name -> log.warn("thread {} is still running after its host was closed", name));
    }
}
