package io.quorate.statemachine.raft.election;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/**
 * Limits how many of a node's groups elect at once. If their leaders' node was only slow, most groups hear from it again
 * before their turn, and hold no election. Thread-safe.
 */
public final class ElectionTurns {

    /** One group's attempt to get a leader. No method may block. */
    public interface Attempt {
        /** Returns false once the group has a leader that it hears. */
        boolean isNeeded();

        void begin();

        /** Returns true if a client waits for the group. */
        default boolean isUrgent() {
            return false;
        }
    }

    private record Running(Attempt attempt, long sinceNanos) {}

    private final List<Running> running = new ArrayList<>();
    private final Queue<Attempt> waiting = new ArrayDeque<>();
    private final int atOnce;
    private final long turnNanos;
    private boolean urgentIsNext = true;

    /** @param turn after how long a group that finds no majority makes room for another */
    ElectionTurns(int atOnce, Duration turn) {
        this.atOnce = atOnce;
        this.turnNanos = turn.toNanos();
    }

    /** Begins an attempt now if few others run, and otherwise in a later call of {@link #advance}. */
    synchronized void add(Attempt attempt, long nowNanos) {
        if (running.size() < atOnce) {
            begin(attempt, nowNanos);
        } else {
            waiting.add(attempt);
        }
    }

    /** Ends the turns that have succeeded or expired, and begins the next ones. Returns true while any waits. */
    synchronized boolean advance(long nowNanos) {
        running.removeIf(turn ->
                nowNanos - turn.sinceNanos() >= turnNanos || !turn.attempt().isNeeded());
        while (running.size() < atOnce && !waiting.isEmpty()) {
            Attempt next = takeNext();
            if (next.isNeeded()) {
                begin(next, nowNanos);
            }
        }
        return !waiting.isEmpty();
    }

    /** Urgent attempts get every other turn, so that those which cannot succeed do not starve the rest. */
    private Attempt takeNext() {
        Optional<Attempt> urgent =
                urgentIsNext ? waiting.stream().filter(Attempt::isUrgent).findFirst() : Optional.empty();
        urgentIsNext = urgent.isEmpty();
        urgent.ifPresent(waiting::remove);
        return urgent.orElseGet(waiting::remove);
    }

    private void begin(Attempt attempt, long nowNanos) {
        running.add(new Running(attempt, nowNanos));
        attempt.begin();
    }
}
