package io.quorate.statemachine.raft.election;

import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Limits how many of a node's groups elect at once. If their leaders' node was only slow, most groups hear from it again
 * before they get a permit, and hold no election. While the node is short of CPU, it has fewer permits, which last longer. Thread-safe.
 */
public final class ElectionPermits {

    /** One group's attempt to get a leader. No method may block. */
    public interface Attempt {
        /** Returns false once the group has a leader that it hears. */
        boolean isNeeded();

        void begin();

        /** Returns true if a client waits for the group. */
        default boolean isUrgent() {
            return false;
        }

        /** Returns false if another node should make this attempt. It is then made here after all others. */
        default boolean isPreferred() {
            return true;
        }
    }

    private record Running(Attempt attempt, long sinceNanos) {}

    private final List<Running> running = new ArrayList<>();
    private final List<Attempt> preferred = new ArrayList<>();

    /** In random order, so that two nodes rarely take the same group at the same time. */
    private final List<Attempt> others = new ArrayList<>();

    private final int atOnce;
    private final long timeoutNanos;
    private final Supplier<Slowdown> slowdown;
    private final RandomGenerator random;
    private boolean urgentIsNext = true;
    private boolean yielding;

    /**
     * @param timeout after how long a group that finds no majority makes room for another
     * @param slowdown of this node
     */
    ElectionPermits(int atOnce, Duration timeout, Supplier<Slowdown> slowdown, RandomGenerator random) {
        this.atOnce = atOnce;
        this.timeoutNanos = timeout.toNanos();
        this.slowdown = slowdown;
        this.random = random;
    }

    /** Begins an attempt now if few others run and none waits, and otherwise in a later call of {@link #advance}. */
    synchronized void add(Attempt attempt, long nowNanos) {
        if (hasRoom() && !isAnyWaiting()) {
            begin(attempt, nowNanos);
        } else if (attempt.isPreferred()) {
            preferred.add(attempt);
        } else {
            others.add(random.nextInt(others.size() + 1), attempt);
        }
    }

    /** Releases the permits of attempts that have succeeded or expired, and grants the next ones. Returns true while any waits. */
    synchronized boolean advance(long nowNanos) {
        long limit = Timeout.ELECTION_PERMIT.of(timeoutNanos, slowdown.get());
        running.removeIf(permit ->
                nowNanos - permit.sinceNanos() >= limit || !permit.attempt().isNeeded());
        while (hasRoom() && isAnyWaiting()) {
            Attempt next = takeNext();
            if (next.isNeeded()) {
                begin(next, nowNanos);
            }
        }
        return isAnyWaiting();
    }

    /** Sets whether more important work waits for the processor. A slow node then has still fewer permits. */
    synchronized void setYielding(boolean now) {
        yielding = now;
    }

    /** With fewer than half of the permits, a slow node spends most of its time on periodic work. */
    private boolean hasRoom() {
        int divisor = yielding ? 4 : 2;
        return running.size() * (slowdown.get().isShort() ? divisor : 1) < atOnce;
    }

    private boolean isAnyWaiting() {
        return !preferred.isEmpty() || !others.isEmpty();
    }

    /** Urgent attempts get every other permit, so that those which cannot succeed do not starve the rest. */
    private Attempt takeNext() {
        Optional<Attempt> urgent = urgentIsNext ? takeUrgent(preferred).or(() -> takeUrgent(others)) : Optional.empty();
        urgentIsNext = urgent.isEmpty();
        return urgent.orElseGet(() -> (preferred.isEmpty() ? others : preferred).remove(0));
    }

    private static Optional<Attempt> takeUrgent(List<Attempt> waiting) {
        Optional<Attempt> urgent = waiting.stream().filter(Attempt::isUrgent).findFirst();
        urgent.ifPresent(waiting::remove);
        return urgent;
    }

    private void begin(Attempt attempt, long nowNanos) {
        running.add(new Running(attempt, nowNanos));
        attempt.begin();
    }
}
