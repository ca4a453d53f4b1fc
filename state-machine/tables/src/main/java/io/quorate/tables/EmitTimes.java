package io.quorate.tables;

import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Remembers about when a replica's commands emitted events, which stored events do not say. It is in memory only, and no result of a command
 * depends on it. An answer is never over a second too early, so an age that follows from it is a lower bound. Thread-safe.
 */
final class EmitTimes {
    private static final int MAX_MARKS = 1024;
    private static final long RESOLUTION_MILLIS = 1000;

    /** Up to each revision, all events were emitted by about that time. */
    private final TreeMap<Long, Long> marks = new TreeMap<>();

    synchronized void note(long revision, long millis) {
        Map.Entry<Long, Long> last = marks.lastEntry();
        if (last != null && revision <= last.getKey()) {
            return;
        } else if (last != null && millis - last.getValue() < RESOLUTION_MILLIS) {
            marks.put(revision, marks.remove(last.getKey()));
            return;
        }
        if (marks.size() == MAX_MARKS) {
            // Every other mark goes, so that the older ones lie ever further apart. The first stays for the oldest
            // backlog.
            Iterator<Long> older =
                    marks.tailMap(marks.firstKey(), false).keySet().iterator();
            for (boolean drops = true; older.hasNext(); drops = !drops) {
                older.next();
                if (drops) {
                    older.remove();
                }
            }
        }
        marks.put(revision, millis);
    }

    /** Returns a time by which the events of a revision were emitted; empty if this replica has seen no event since. */
    synchronized Optional<Long> millisOf(long revision) {
        return Optional.ofNullable(marks.ceilingEntry(revision)).map(Map.Entry::getValue);
    }
}
