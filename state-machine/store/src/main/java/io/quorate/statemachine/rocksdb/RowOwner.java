package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.DeletedRanges;
import io.quorate.statemachine.store.KeyGaps;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * What the {@link RowCache} must know of one opening of a database: which of its rows were deleted in ranges, and which sequence numbers its
 * snapshots read. Thread-safe.
 */
final class RowOwner {
    /** Each read compares its key with this many ranges at most. */
    private static final int MAX_RANGES = 32;

    private record Deletion(DeletedRanges.Range range, long sequence) {}

    /**
     * @param floor no row from before this sequence number is valid
     * @param ranges those that were deleted since then, the oldest first
     */
    private record Deletions(long floor, List<Deletion> ranges) {}

    private final long id;
    private volatile Deletions deletions = new Deletions(0, List.of());

    /** Sorted, with one element for each open snapshot. It is replaced, never changed. */
    private volatile long[] views = {};

    /** @param id that no other owner of the cache has had */
    RowOwner(long id) {
        this.id = id;
    }

    long id() {
        return id;
    }

    /** Returns the sequence number below which a row of this key may have been deleted. */
    long oldestValid(Bytes key) {
        Deletions known = deletions;
        for (int i = known.ranges().size() - 1; i >= 0; i--) {
            DeletedRanges.Range range = known.ranges().get(i).range();
            if (key.compareTo(range.from()) >= 0 && KeyGaps.isBefore(key, range.end())) {
                return known.ranges().get(i).sequence();
            }
        }
        return known.floor();
    }

    /** Returns the same for every key. */
    long floor() {
        return deletions.floor();
    }

    /** Notes the ranges of a write. If there are too many to compare, all earlier rows count as deleted. */
    synchronized void hide(DeletedRanges ranges, long next) {
        long sequence =
                Math.max(next, floor()); // The rows of a failed write have the same number, and must stay hidden.
        List<Deletion> all = new ArrayList<>(deletions.ranges());
        ranges.all().forEach(range -> all.add(new Deletion(range, sequence)));
        if (all.size() > MAX_RANGES) {
            hideBefore(sequence);
        } else {
            deletions = new Deletions(deletions.floor(), List.copyOf(all));
        }
    }

    synchronized void hideBefore(long sequence) {
        deletions = new Deletions(sequence, List.of());
    }

    synchronized void addView(long sequence) {
        long[] more = Arrays.copyOf(views, views.length + 1);
        more[views.length] = sequence;
        Arrays.sort(more);
        views = more;
    }

    synchronized void removeView(long sequence) {
        int at = Arrays.binarySearch(views, sequence);
        long[] fewer = Arrays.copyOf(views, views.length - 1);
        System.arraycopy(views, at + 1, fewer, at, fewer.length - at);
        views = fewer;
    }

    /** Returns true if a snapshot reads at a sequence number from the first to before the second. */
    boolean hasViewIn(long from, long until) {
        long[] open = views;
        int found = Arrays.binarySearch(open, from);
        int first = found < 0 ? -found - 1 : found;
        return first < open.length && open[first] < until;
    }
}
