package io.quorate.statemachine.shard.write;

import io.quorate.statemachine.store.batch.PendingAppend;
import io.quorate.statemachine.store.batch.WriteLimits;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.RejectReason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs the application's checks of one shard's appends, in order, and not on the network thread that brought them, which other shards
 * need. A group that is not checked by its deadline is rejected, and the next one no longer waits for it. Thread-safe.
 */
final class CheckQueue {
    /** After this time, the thread goes on to other shards. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final Rejected LATE = new Rejected(
            RejectReason.DEADLINE, "its deadline passed before the application had checked it; not applied");
    private static final Rejected FULL =
            new Rejected(RejectReason.QUEUE_FULL, "too many commands wait for the application's check; slow down");
    private static final Rejected CLOSING = new Rejected(RejectReason.UNAVAILABLE, "the shard is closing on this node");

    private record Group(List<PendingAppend> appends, long bytes, Supplier<Runnable> check) {
        boolean isExpired(long nowNanos) {
            return appends.get(0).isExpired(nowNanos);
        }

        void answer(Rejected rejected) {
            appends.forEach(append -> append.answer(rejected));
        }
    }

    private final Executor lane;
    private final WriteLimits limits;

    // Guarded by this.
    private final Queue<Group> waiting = new ArrayDeque<>();
    private long waitingRecords;
    private long waitingBytes;
    /** The group that is being checked, until its check returns or is given up. */
    private Optional<Group> checking = Optional.empty();
    /** Invariant: while groups wait, one runner that has not been given up is running or scheduled. */
    private boolean hasRunner;

    private boolean closed;

    /** @param lane runs at least two tasks at once, so that a check that never returns does not stop the shard */
    CheckQueue(Executor lane, WriteLimits limits) {
        this.lane = lane;
        this.limits = limits;
    }

    /**
     * Queues a group of appends that share their deadline.
     *
     * @param check calls the application and has no effect. It returns what passes the group on, which runs unless the group has been
     *     rejected meanwhile
     */
    void add(List<PendingAppend> appends, Supplier<Runnable> check) {
        if (appends.isEmpty()) {
            return;
        }
        long bytes =
                appends.stream().mapToLong(append -> append.record().length()).sum();
        Group group = new Group(appends, bytes, check);
        Optional<Rejected> refusal = admit(group);
        refusal.ifPresentOrElse(group::answer, this::startRunner);
    }

    private synchronized Optional<Rejected> admit(Group group) {
        if (closed || waitingRecords >= limits.maxQueuedRecords() || waitingBytes >= limits.maxQueuedBytes()) {
            return Optional.of(closed ? CLOSING : FULL);
        }
        waiting.add(group);
        count(group, 1);
        return Optional.empty();
    }

    private void count(Group group, int sign) {
        waitingRecords += (long) sign * group.appends().size();
        waitingBytes += sign * group.bytes();
    }

    private void startRunner() {
        synchronized (this) {
            if (hasRunner || waiting.isEmpty()) {
                return;
            }
            hasRunner = true;
        }
        try {
            lane.execute(this::takeTurn);
        } catch (RejectedExecutionException nodeIsClosing) {
            close();
        }
    }

    private void takeTurn() {
        long began = System.nanoTime();
        boolean givenUp = false;
        try {
            for (Optional<Group> next = next(); next.isPresent(); next = next()) {
                givenUp = !check(next.get());
                if (givenUp || System.nanoTime() - began >= TURN_NANOS) {
                    break;
                }
            }
        } finally {
            if (!givenUp) {
                synchronized (this) {
                    hasRunner = false;
                }
                startRunner();
            }
        }
    }

    private synchronized Optional<Group> next() {
        checking = Optional.ofNullable(waiting.poll());
        checking.ifPresent(group -> count(group, -1));
        return checking;
    }

    /** Returns false if this runner was given up during the check, and another has taken its place. */
    private boolean check(Group group) {
        Runnable passOn;
        try {
            passOn = group.isExpired(System.nanoTime())
                    ? () -> group.answer(LATE)
                    : group.check().get();
        } catch (RuntimeException | Error e) {
            passOn = () -> group.answer(new Rejected(RejectReason.UNAVAILABLE, "its check failed: " + e));
        }
        synchronized (this) {
            if (checking.filter(current -> current == group).isEmpty()) {
                return false;
            }
            checking = Optional.empty();
        }
        passOn.run();
        return true;
    }

    /** Rejects what is past its deadline. It is called every few milliseconds while the queue is not {@linkplain #isIdle idle}. */
    void expire(long nowNanos) {
        reject(group -> group.isExpired(nowNanos), LATE);
        startRunner();
    }

    /** Rejects what waits, what is being checked, and what comes later. */
    void close() {
        synchronized (this) {
            closed = true;
        }
        reject(group -> true, CLOSING);
    }

    private void reject(Predicate<Group> chosen, Rejected why) {
        List<Group> rejected = new ArrayList<>(0);
        synchronized (this) {
            waiting.removeIf(group -> chosen.test(group) && rejected.add(group));
            rejected.forEach(group -> count(group, -1));
            if (checking.filter(chosen).isPresent()) {
                rejected.add(0, checking.get());
                checking = Optional.empty();
                hasRunner = false;
            }
        }
        rejected.forEach(group -> group.answer(why));
    }

    synchronized boolean isIdle() {
        return !hasRunner && waiting.isEmpty();
    }
}
