package io.quorate.statemachine.shard.read;

import io.quorate.statemachine.client.concurrent.DeferredWakeups;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.shard.NodeExecutors;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadWatch;
import io.quorate.wal.engine.Work;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.resource.TaskThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Asks the application of one shard on threads that nothing but queries waits for: how long it takes for an answer is its own
 * affair. Queries that are ready are drained by few runners, so that a thousand of them cost one hand-over: the first one goes at
 * once, another runner helps at the next tick where any still waits then, behind slow ones.
 *
 * <p>Bounded by the admission of whoever asks: a node's clients have their stream's credit and the node's bytes in work, which a
 * query holds until it is answered. It is answered by its deadline, even if the application never returns. Thread-safe.
 */
public final class QueryRunner {
    /** Queries that a runner answers before other shards have their turn on its thread. */
    private static final int TURN = 256;

    /** A runner also gives way after this time, so that slow queries hold a thread for one query at a time. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Answers that are given together: whoever writes them to a client wakes up once for many. */
    private static final int TOGETHER = 128;

    private static final String KIND = "a query";

    private record Waiting(
            Supplier<QueryResult> query, long deadlineNanos, CompletableFuture<QueryResult> answer, boolean batched) {}

    /** One of result and failure is null. */
    private record Answered(Waiting asked, QueryResult result, Throwable failure) {
        void give() {
            if (asked.batched()) {
                complete();
            } else {
                DeferredWakeups.outside(this::complete);
            }
        }

        private void complete() {
            if (failure == null) {
                asked.answer().complete(result);
            } else {
                asked.answer().completeExceptionally(failure);
            }
        }
    }

    private final ShardId shard;
    private final Function<Bytes, QueryResult> application;
    private final Executor executor;
    private final int parallelism;
    private final ThreadWatch watch;
    private final Work work;
    private final LongSupplier nanos;
    /** In order of arrival. */
    private final Queue<Waiting> queue = new ConcurrentLinkedQueue<>();
    /** Given by the runner that answered them, or at the next tick where that one is at a slow query. */
    private final Queue<Answered> answered = new ConcurrentLinkedQueue<>();
    /** Invariant: there is one while anything waits, or whoever made it wait is about to begin one. */
    private final AtomicInteger runners = new AtomicInteger();

    /** Those that answer queries now, each with its latest query or null. Guarded by itself. */
    private final Map<Thread, AtomicReference<Waiting>> threads = new HashMap<>();

    private volatile boolean closed;

    /** Creates a runner on a lane of the node's pool. */
    public QueryRunner(ShardId shard, Function<Bytes, QueryResult> application, NodeExecutors node) {
        this(
                shard,
                application,
                node.applicationLane(KIND, shard, NodeExecutors.queriesOfAShard()),
                NodeExecutors.queriesOfAShard(),
                node.threads().watch(),
                System::nanoTime);
    }

    @SuppressWarnings("checkstyle:ParameterNumber") // Tests supply the threads and the clock.
    QueryRunner(
            ShardId shard,
            Function<Bytes, QueryResult> application,
            Executor executor,
            int parallelism,
            ThreadWatch watch,
            LongSupplier nanos) {
        this.watch = watch;
        this.work = Work.of(KIND, shard, Work.Pace.PROMPT);
        this.nanos = nanos;
        this.shard = shard;
        this.application = application;
        this.executor = executor;
        this.parallelism = parallelism;
    }

    /**
     * Asks, on another thread.
     *
     * @param deadlineNanos by {@link System#nanoTime}
     * @param answer fails with what the application throws, or with {@link ReadUnavailableException}
     */
    public void ask(Bytes query, long deadlineNanos, CompletableFuture<QueryResult> answer) {
        ask(query, deadlineNanos, answer, DeferredWakeups.isDeferring());
    }

    /** @param batched true if the answer's callbacks never block, so that the wake-ups of other answers may wait for them */
    void ask(Bytes query, long deadlineNanos, CompletableFuture<QueryResult> answer, boolean batched) {
        ask(() -> application.apply(query), deadlineNanos, answer, batched);
    }

    void ask(Supplier<QueryResult> query, long deadlineNanos, CompletableFuture<QueryResult> answer, boolean batched) {
        queue.add(new Waiting(query, deadlineNanos, answer, batched));
        if (closed) {
            refuseAll();
        } else if (runners.get() == 0 && runners.compareAndSet(0, 1)) {
            DeferredWakeups.wake(this::begin);
        }
    }

    /** Counts one runner more, if there may be. */
    private boolean mayBegin() {
        return runners.getAndUpdate(now -> Math.min(parallelism, now + 1)) < parallelism;
    }

    private void begin() {
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException nodeCloses) {
            close();
        }
    }

    private void run() {
        Thread thread = Thread.currentThread();
        AtomicReference<Waiting> latest = new AtomicReference<>();
        synchronized (threads) {
            threads.put(thread, latest);
        }
        ThreadWatch.Call call = watch.begin(work);
        boolean more;
        try {
            more = answerSome(latest, call);
        } finally {
            call.end();
            synchronized (threads) {
                threads.remove(thread);
                if (closed) {
                    Thread.interrupted(); // it was meant for a query, which has ended
                }
            }
        }
        if (more) {
            begin();
        }
    }

    /** True if this runner is to go on when others have had their turn. */
    private boolean answerSome(AtomicReference<Waiting> latest, ThreadWatch.Call call) {
        long began = nanos.getAsLong();
        for (int done = 1; done <= TURN; done++) {
            long now = done == 1 ? began : nanos.getAsLong();
            if (now - began >= TURN_NANOS && !queue.isEmpty()) {
                give();
                return true;
            }
            Waiting next = queue.poll();
            if (next != null) {
                latest.lazySet(next);
                call.allowUntil(next.deadlineNanos());
                answered.add(answer(next, now));
            }
            if (next == null || done % TOGETHER == 0) {
                give();
            }
            if (next == null) {
                runners.decrementAndGet();
                if (queue.isEmpty() || !mayBegin()) { // what came in between may have relied on this runner
                    return false;
                }
            }
        }
        return true;
    }

    private Answered answer(Waiting waiting, long nowNanos) {
        if (closed) {
            return new Answered(waiting, null, closing());
        }
        if (waiting.deadlineNanos() - nowNanos <= 0) {
            return new Answered(waiting, null, late());
        }
        try {
            return new Answered(waiting, waiting.query().get(), null);
        } catch (Exception | Error failure) { // of the application: it fails that query, and no thread of ours
            return new Answered(waiting, null, closed ? interrupted(failure) : failure);
        }
    }

    private void give() {
        if (!answered.isEmpty()) {
            DeferredWakeups.during(this::giveEach);
        }
    }

    private void giveEach() {
        Answered next;
        while ((next = answered.poll()) != null) {
            next.give();
        }
    }

    /** Called every few milliseconds: answers what is past its deadline, and helps where queries are slow. */
    public void expire(long nowNanos) {
        give();
        for (Waiting slow : beingAnswered()) {
            if (slow.deadlineNanos() - nowNanos <= 0) {
                slow.answer().completeExceptionally(unanswered());
            }
        }
        if (queue.isEmpty()) {
            return;
        }
        List<Waiting> expired = new ArrayList<>(0);
        queue.removeIf(waiting -> waiting.deadlineNanos() - nowNanos <= 0 && expired.add(waiting));
        expired.forEach(waiting -> waiting.answer().completeExceptionally(late()));
        if (!queue.isEmpty() && mayBegin()) {
            begin();
        }
    }

    /** Returns the queries that the application has, and whose callers still wait. */
    private List<Waiting> beingAnswered() {
        if (runners.get() == 0) {
            return List.of();
        }
        synchronized (threads) {
            return threads.values().stream()
                    .map(AtomicReference::get)
                    .filter(waiting -> waiting != null && !waiting.answer().isDone())
                    .toList();
        }
    }

    private ReadUnavailableException unanswered() {
        return new ReadUnavailableException(
                RejectReason.DEADLINE,
                "the application of shard " + shard + " did not answer the query by its deadline");
    }

    private ReadUnavailableException late() {
        return new ReadUnavailableException(
                RejectReason.DEADLINE,
                "the deadline passed while the query waited for others of shard " + shard + ", which are slow");
    }

    private ReadUnavailableException closing() {
        return new ReadUnavailableException(
                RejectReason.UNAVAILABLE, "shard " + shard + " is closing on this node: it answers no more queries");
    }

    private ReadUnavailableException interrupted(Throwable failure) {
        ReadUnavailableException closing = closing();
        closing.addSuppressed(failure);
        return closing;
    }

    /** Refuses all that waits and all that comes, and interrupts what is being run: the replica waits for that, though not for ever. */
    public void close() {
        closed = true;
        refuseAll();
        give(); // no tick comes after this
        List<Waiting> interrupted = beingAnswered();
        synchronized (threads) {
            threads.keySet().forEach(Thread::interrupt);
        }
        for (Waiting slow : interrupted) { // It may ignore the interrupt.
            TaskThreads.after(Duration.ofNanos(slow.deadlineNanos() - nanos.getAsLong()))
                    .execute(() -> slow.answer().completeExceptionally(unanswered()));
        }
    }

    private void refuseAll() {
        Waiting refused;
        while ((refused = queue.poll()) != null) {
            refused.answer().completeExceptionally(closing());
        }
    }

    boolean hasWaiters() {
        return !queue.isEmpty() || !answered.isEmpty() || !beingAnswered().isEmpty();
    }
}
