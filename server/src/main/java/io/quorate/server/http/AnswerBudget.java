package io.quorate.server.http;

import io.quorate.wal.resource.CallerShares;
import io.quorate.wal.resource.HeapShares;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;

/**
 * The memory of the results that a port is reading for watches, or that its clients have yet to fetch. Callers share it by the rule of
 * {@link CallerShares}. An ordinary answer is counted when it is complete. A watch reserves memory before it reads, because one write can
 * wake thousands of watches at once. Thread-safe.
 */
public final class AnswerBudget {
    private static final long MAX_BYTES = 128 << 20;

    /** A reservation is at most this part of the budget, so that it is granted even if the heap is small. */
    private static final int LARGEST_RESERVATION_DIVISOR = 8;

    /** Results that are kept only as the base of a patch get this part of the budget, so they never stop a read. */
    private static final int KEPT_DIVISOR = 4;

    private record Queue(String caller, String shard) {}

    /** Some bytes of the budget. */
    public final class Hold {
        private final CompletableFuture<Void> granted = new CompletableFuture<>();

        // Guarded by the budget.
        private Queue queue;
        private long bytes;
        private State state;

        private Hold(Queue queue, long bytes, State state) {
            this.queue = queue;
            this.bytes = bytes;
            this.state = state;
        }

        public AnswerBudget budget() {
            return AnswerBudget.this;
        }

        /** Completes when the read may begin, on the thread that has freed the memory. It is cancelled by an earlier {@link #release}. */
        public CompletableFuture<Void> granted() {
            return granted.copy();
        }

        /** Replaces the estimate by the size of the finished result. It does nothing after {@link #release}. */
        public void settle(long resultBytes) {
            change(this, State.SENDING, resultBytes);
        }

        /** Returns whether a settled result may stay in memory after it was sent. */
        public boolean tryKeep() {
            synchronized (AnswerBudget.this) {
                if (state == State.SENDING && kept.tryTake(queue.caller(), bytes)) {
                    state = State.KEPT;
                }
                return state == State.KEPT;
            }
        }

        /** Undoes {@link #tryKeep}. */
        public void stopKeeping() {
            synchronized (AnswerBudget.this) {
                if (state == State.KEPT) {
                    kept.giveBack(queue.caller(), bytes);
                    state = State.SENDING;
                }
            }
        }

        /** Counts a settled result against a caller whose client has not taken it, although there is a newer one. */
        public void outdate(String caller) {
            List<Hold> started;
            synchronized (AnswerBudget.this) {
                if (state == State.RELEASED || state == State.OUTDATED && caller.equals(queue.caller())) {
                    return;
                }
                uncount(this);
                queue = new Queue(caller, queue.shard());
                state = State.OUTDATED;
                shares.take(caller, bytes);
                outdated.take(caller, bytes);
                started = startWaiting();
            }
            started.forEach(each -> each.granted.complete(null));
        }

        /** Gives the bytes back, or stops waiting for them. Idempotent. */
        public void release() {
            change(this, State.RELEASED, 0);
            granted.cancel(false);
        }
    }

    private enum State {
        WAITING,
        READING,
        SENDING,
        KEPT,
        OUTDATED,
        RELEASED
    }

    private final CallerShares shares;

    // These count a part of the same bytes.
    private final CallerShares kept;
    private final CallerShares outdated;

    // Guarded by this. The queues take turns, and each stream has at most one place in them.
    private final Map<Queue, SequencedSet<Hold>> waiting = new LinkedHashMap<>();
    private final Map<Queue, Long> readingBytes = new HashMap<>();

    public AnswerBudget(HeapShares heap) {
        this.shares = new CallerShares(Math.min(MAX_BYTES, heap.bytesOf(HeapShares.Share.HTTP_ANSWERS)));
        this.kept = new CallerShares(shares.capacity() / KEPT_DIVISOR);
        this.outdated = new CallerShares(shares.capacity());
    }

    public long heldBy(String caller) {
        return shares.heldBy(caller);
    }

    /** Returns whether a caller's {@linkplain Hold#outdate outdated} results take more than is free. */
    public boolean isBehind(String caller) {
        return outdated.heldBy(caller) > Math.max(0, shares.free());
    }

    long capacity() {
        return shares.capacity();
    }

    /** Counts a finished answer, unless it exceeds the caller's share. */
    synchronized Optional<Hold> tryHold(String caller, long bytes) {
        return shares.tryTake(caller, bytes) ? Optional.of(sending(caller, bytes)) : Optional.empty();
    }

    /** Counts an answer that can no longer be refused. */
    synchronized Hold hold(String caller, long bytes) {
        shares.take(caller, bytes);
        return sending(caller, bytes);
    }

    private Hold sending(String caller, long bytes) {
        return new Hold(new Queue(caller, ""), bytes, State.SENDING);
    }

    /** Asks for the memory of one read of a shard or a route. */
    public Hold reserve(String caller, String shard, long estimatedBytes) {
        Hold hold = new Hold(
                new Queue(caller, shard),
                Math.min(estimatedBytes, capacity() / LARGEST_RESERVATION_DIVISOR),
                State.WAITING);
        List<Hold> started;
        synchronized (this) {
            waiting.computeIfAbsent(hold.queue, _ -> new LinkedHashSet<>()).add(hold);
            started = startWaiting();
        }
        started.forEach(each -> each.granted.complete(null));
        return hold;
    }

    private void change(Hold hold, State state, long bytes) {
        List<Hold> started;
        synchronized (this) {
            if (hold.state == State.RELEASED) {
                return;
            }
            uncount(hold);
            hold.state = state;
            hold.bytes = bytes;
            shares.take(hold.queue.caller(), bytes);
            started = startWaiting();
        }
        started.forEach(each -> each.granted.complete(null));
    }

    private void uncount(Hold hold) {
        if (hold.state == State.WAITING) {
            stopWaiting(hold);
            return;
        }
        shares.giveBack(hold.queue.caller(), hold.bytes);
        if (hold.state == State.READING) {
            readingBytes.compute(hold.queue, (_, sum) -> sum == hold.bytes ? null : sum - hold.bytes);
        } else if (hold.state == State.KEPT) {
            kept.giveBack(hold.queue.caller(), hold.bytes);
        } else if (hold.state == State.OUTDATED) {
            outdated.giveBack(hold.queue.caller(), hold.bytes);
        }
    }

    private void stopWaiting(Hold hold) {
        SequencedSet<Hold> queue = waiting.remove(hold.queue);
        queue.remove(hold);
        if (!queue.isEmpty()) {
            waiting.put(hold.queue, queue);
        }
    }

    private List<Hold> startWaiting() {
        List<Hold> started = new ArrayList<>(0);
        for (Optional<Hold> next = nextThatFits(); next.isPresent(); next = nextThatFits()) {
            Hold hold = next.get();
            stopWaiting(hold);
            hold.state = State.READING;
            shares.take(hold.queue.caller(), hold.bytes);
            readingBytes.merge(hold.queue, hold.bytes, Long::sum);
            started.add(hold);
        }
        return started;
    }

    private Optional<Hold> nextThatFits() {
        return waiting.values().stream()
                .map(SequencedSet::getFirst)
                .filter(this::fits)
                .findFirst();
    }

    /**
     * Watches can wait, so they stop short of their caller's share, and leave the rest to its ordinary answers. The reads of one shard get
     * less still, so that a shard which does not answer holds up no other.
     */
    private boolean fits(Hold hold) {
        long left = shares.free() - hold.bytes;
        return shares.heldBy(hold.queue.caller()) + hold.bytes <= 2 * left
                && readingBytes.getOrDefault(hold.queue, 0L) <= left / 2;
    }
}
