package io.quorate.wal.ship;

import io.quorate.wal.log.Lsn;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;

/**
 * The latest time at which a primary had no more than its standby has now. Remembers where the primary was when, until the standby is there:
 * one that follows at a steady distance never has what the primary said last, and gets no older for that. Never too late; too early where the
 * standby is behind by more than {@value #MOST_MARKS} marks. Times are of one monotonic clock, in any unit. Not thread-safe.
 */
public final class Freshness {
    static final int MOST_MARKS = 1024;

    private record Mark(Lsn lsn, long time) {}

    /** Not reached yet; LSNs and times rise. */
    private final Deque<Mark> ahead = new ArrayDeque<>();

    private OptionalLong time = OptionalLong.empty();

    /** At a time, which is later than all before it, the primary had nothing behind an entry. */
    public void primaryHad(Lsn lsn, long then) {
        while (!ahead.isEmpty()
                && (ahead.size() == MOST_MARKS || ahead.peekLast().lsn().compareTo(lsn) >= 0)) {
            ahead.pollLast();
        }
        ahead.add(new Mark(lsn, then));
    }

    /** The standby has applied all up to an entry. */
    public void standbyHas(Lsn applied) {
        while (!ahead.isEmpty() && ahead.peek().lsn().compareTo(applied) <= 0) {
            time = OptionalLong.of(ahead.poll().time());
        }
    }

    /** Empty until the standby has reached any mark. */
    public OptionalLong time() {
        return time;
    }
}
