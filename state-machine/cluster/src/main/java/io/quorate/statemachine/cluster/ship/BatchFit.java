package io.quorate.statemachine.cluster.ship;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** Fits batches to what a standby, and the way to it, takes. Pure; owned by one thread. */
final class BatchFit {
    /** Between attempts with larger batches, each of which may cost a connection. */
    static final Duration GROW_EACH = Duration.ofMinutes(1);

    /** What the target says, and above it each half of the one before. Never empty. */
    private final Deque<Batching> sizes = new ArrayDeque<>();

    /** How many entries each request has that is not answered, oldest first. */
    private final Deque<Integer> unanswered = new ArrayDeque<>();

    private long changedNanos;

    BatchFit(Batching most) {
        sizes.push(most);
    }

    Batching batching() {
        return sizes.element();
    }

    /** What was sent before is never answered. */
    void connected() {
        unanswered.clear();
    }

    void sent(int entries) {
        unanswered.add(entries);
    }

    /** The oldest request was taken. */
    void taken(long nowNanos) {
        unanswered.poll();
        if (sizes.size() > 1 && nowNanos - changedNanos >= GROW_EACH.toNanos()) {
            sizes.pop();
            changedNanos = nowNanos;
        }
    }

    /** The oldest request was too large; smaller batches help only if it had several entries. */
    void tooLarge(long nowNanos) {
        if (!unanswered.isEmpty() && unanswered.remove() > 1) {
            sizes.push(batching().halved());
            changedNanos = nowNanos;
        }
    }
}
