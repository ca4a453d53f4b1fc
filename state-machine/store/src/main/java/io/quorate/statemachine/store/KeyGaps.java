package io.quorate.statemachine.store;

import io.quorate.wal.log.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A bounded cache of disjoint key ranges in which a scan has nothing to find, so that it can jump over runs of deleted keys. Forgetting a
 * gap costs time and never changes a result. Not thread-safe.
 */
public final class KeyGaps {
    /** The bound after every key. It is recognized by its identity, so compare bounds only with {@link #isBefore}. */
    public static final Bytes END = Bytes.utf8("END");

    private static final long MAX_BYTES = 2 << 20;
    private static final int OVERHEAD_BYTES = 192;

    private final TreeMap<Bytes, Gap> byStart = new TreeMap<>();
    private long bytes;
    private long uses;

    /** The range from {@code start} to before {@code end} has been empty in every version of the data from {@code since} on. */
    private static final class Gap {
        final Bytes start;
        final Bytes end;
        final long since;
        long lastUse;

        Gap(Bytes start, Bytes end, long since, long lastUse) {
            this.start = start;
            this.end = end;
            this.since = since;
            this.lastUse = lastUse;
        }

        long bytes() {
            return (long) OVERHEAD_BYTES + start.length() + end.length();
        }
    }

    /** Compares two keys, either of which may be {@link #END}. */
    public static boolean isBefore(Bytes key, Bytes other) {
        return key != END && (other == END || key.compareTo(other) < 0);
    }

    /** Returns the least key after this one. */
    public static Bytes successor(Bytes key) {
        byte[] next = new byte[key.length() + 1];
        key.copyTo(next, 0);
        return Bytes.wrap(next);
    }

    /** Returns a bound as a scan takes its end. */
    public static Optional<Bytes> asLimit(Bytes bound) {
        return bound == END ? Optional.empty() : Optional.of(bound);
    }

    public boolean isEmpty() {
        return byStart.isEmpty();
    }

    /** Returns the end of the gap that covers a key in this version of the data, or else the key itself. */
    public Bytes skip(Bytes key, long version) {
        Optional<Gap> gap = covering(key);
        if (gap.isEmpty() || gap.get().since > version) {
            return key;
        }
        gap.get().lastUse = ++uses;
        return gap.get().end;
    }

    /** Returns the start of the gap that covers the keys just before a bound in this version of the data, or else the bound itself. */
    public Bytes skipBack(Bytes bound, long version) {
        Map.Entry<Bytes, Gap> last = lastBefore(bound);
        if (last == null || isBefore(last.getValue().end, bound) || last.getValue().since > version) {
            return bound;
        }
        last.getValue().lastUse = ++uses;
        return last.getKey();
    }

    /** Returns the end of the last gap that ends before a bound, or else the least key. */
    public Bytes previousEnd(Bytes bound) {
        Map.Entry<Bytes, Gap> last = lastBefore(bound);
        if (last != null && !isBefore(last.getValue().end, bound)) {
            last = byStart.lowerEntry(last.getKey());
        }
        return last == null ? Bytes.EMPTY : last.getValue().end;
    }

    private Map.Entry<Bytes, Gap> lastBefore(Bytes bound) {
        return bound == END ? byStart.lastEntry() : byStart.lowerEntry(bound);
    }

    /** Returns the start of the first gap that starts after a key, or {@link #END}. */
    public Bytes nextStart(Bytes key) {
        Bytes start = key == END ? null : byStart.higherKey(key);
        return start == null ? END : start;
    }

    /** Records that a range has been empty from a version until now, and merges it with the gaps that it touches. */
    public void add(Bytes from, Bytes to, long version) {
        if (!isBefore(from, to)) {
            return;
        }
        Bytes start = copy(from);
        Bytes end = copy(to);
        long since = version;
        while (true) {
            Map.Entry<Bytes, Gap> last = end == END ? byStart.lastEntry() : byStart.floorEntry(end);
            if (last == null || isBefore(last.getValue().end, start)) {
                break;
            }
            Gap touched = last.getValue();
            remove(touched);
            start = isBefore(touched.start, start) ? touched.start : start;
            end = isBefore(end, touched.end) ? touched.end : end;
            since = Math.max(since, touched.since);
        }
        insert(new Gap(start, end, since, ++uses));
    }

    /** Splits the gap that covers a key. The owner must call this before a scan can find the key. */
    public void exclude(Bytes key) {
        covering(key).ifPresent(gap -> {
            remove(gap);
            insert(new Gap(gap.start, copy(key), gap.since, gap.lastUse));
            // Appending to a queue makes such a piece for each key. They are evicted first, unless a scan uses them.
            insert(new Gap(successor(key), gap.end, gap.since, 0));
        });
    }

    private Optional<Gap> covering(Bytes key) {
        Map.Entry<Bytes, Gap> floor = key == END ? null : byStart.floorEntry(key);
        return floor != null && isBefore(key, floor.getValue().end) ? Optional.of(floor.getValue()) : Optional.empty();
    }

    /** A key may be a slice of a large buffer, or an array that the caller of a scan uses again. */
    static Bytes copy(Bytes key) {
        if (key == END) {
            return END;
        }
        byte[] copy = new byte[key.length()];
        key.copyTo(copy, 0);
        return Bytes.wrap(copy);
    }

    private void insert(Gap gap) {
        if (isBefore(gap.start, gap.end)) {
            byStart.put(gap.start, gap);
            bytes += gap.bytes();
        }
        if (bytes > MAX_BYTES) {
            List<Gap> oldestFirst = byStart.values().stream()
                    .sorted(Comparator.comparingLong(each -> each.lastUse))
                    .toList();
            for (int i = 0; bytes > MAX_BYTES / 2; i++) {
                remove(oldestFirst.get(i));
            }
        }
    }

    private void remove(Gap gap) {
        byStart.remove(gap.start);
        bytes -= gap.bytes();
    }
}
