package io.quorate.gossip.conflict;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.DataType;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.Origin;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The cells of one key in {@link Cell#ORDER}. Finding, adding or removing a member does not visit the others. Used by one thread. */
final class Cells {
    /** Each insertion or removal moves the cells after it, so for more members than this, one pass over all cells is faster. */
    static final int FEW = 256;

    private final List<Cell> sorted;
    private long contentBytes;

    /** The oldest write of each origin that has a cell. Computed on demand, and empty until then. */
    private final Map<Origin, Dot> oldest = new HashMap<>();

    /** Takes over a mutable list. */
    Cells(List<Cell> sorted) {
        this.sorted = sorted;
        this.contentBytes = bytesOf(sorted);
    }

    static long bytesOf(List<Cell> cells) {
        long bytes = 0;
        for (Cell cell : cells) {
            bytes += cell.contentBytes();
        }
        return bytes;
    }

    List<Cell> all() {
        return Collections.unmodifiableList(sorted);
    }

    int size() {
        return sorted.size();
    }

    DataType typeAt(int index) {
        return sorted.get(index).type();
    }

    long contentBytes() {
        return contentBytes;
    }

    /**
     * Returns false only if a set of writes has no cell here, so that a burst of concurrent puts does not visit each other's siblings.
     *
     * @param writes with each write, it holds the earlier ones of that origin
     */
    boolean mayHoldAnyOf(Predicate<Dot> writes) {
        if (sorted.size() <= FEW) {
            return true;
        }
        if (oldest.isEmpty()) {
            sorted.forEach(this::noteAge);
        }
        return oldest.values().stream().anyMatch(writes);
    }

    private void noteAge(Cell cell) {
        oldest.merge(cell.dot().origin(), cell.dot(), (one, other) -> one.sequence() <= other.sequence() ? one : other);
    }

    Range everything() {
        return new Range(0, sorted.size());
    }

    Range of(DataType type) {
        return new Range(
                first(cell -> cell.type().compareTo(type) >= 0),
                first(cell -> cell.type().compareTo(type) > 0));
    }

    Range of(DataType type, Bytes name) {
        return new Range(first(cell -> compare(cell, type, name) >= 0), first(cell -> compare(cell, type, name) > 0));
    }

    void add(List<Cell> added) {
        contentBytes += bytesOf(added);
        if (!oldest.isEmpty()) {
            added.forEach(this::noteAge);
        }
        if (added.size() > FEW) {
            sorted.addAll(added);
            sorted.sort(Cell.ORDER);
        } else {
            added.forEach(cell -> sorted.add(first(other -> Cell.ORDER.compare(other, cell) > 0), cell));
        }
    }

    private static int compare(Cell cell, DataType type, Bytes name) {
        return cell.type() == type ? cell.name().compareTo(name) : cell.type().compareTo(type);
    }

    /** Returns the index from which on a condition holds for all cells. */
    private int first(Predicate<Cell> holds) {
        int low = 0;
        int high = sorted.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (holds.test(sorted.get(middle))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** Neighbouring cells. It is valid until the next change. */
    final class Range {
        private final List<Cell> view;

        private Range(int from, int to) {
            view = sorted.subList(from, to);
        }

        List<Cell> cells() {
            return Collections.unmodifiableList(view);
        }

        void removeIf(Predicate<Cell> unwanted) {
            view.removeIf(cell -> {
                boolean removed = unwanted.test(cell);
                if (removed) {
                    contentBytes -= cell.contentBytes();
                    oldest.clear();
                }
                return removed;
            });
        }
    }
}
