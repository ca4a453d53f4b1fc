package io.quorate.wal.archive;

import io.quorate.wal.archive.ArchivePiece.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The entries at which a restore can stop. Pure.
 *
 * @param ranges in order; no two overlap or touch
 */
record RestorableEntries(List<Range> ranges) {
    /** Both ends belong to it. */
    record Range(long first, long last) {
        boolean contains(long lsn) {
            return first <= lsn && lsn <= last;
        }

        @Override
        public String toString() {
            return first == last ? "entry " + first : "entries " + first + " to " + last;
        }
    }

    /** A range begins with a state or with entry 1, and continues as far as the log has no gap. */
    static RestorableEntries of(List<ArchivePiece> pieces) {
        List<Range> ranges = new ArrayList<>();
        List<ArchivePiece> logs =
                pieces.stream().filter(piece -> piece.kind() == Kind.LOG).toList();
        List<Long> bases = pieces.stream()
                .filter(piece -> piece.kind() == Kind.STATE || piece.first().value() == 1)
                .map(piece -> piece.first().value())
                .sorted(Comparator.naturalOrder())
                .toList();
        for (long base : bases) {
            Range previous = ranges.isEmpty() ? new Range(-1, -1) : ranges.get(ranges.size() - 1);
            if (base == previous.last() + 1) {
                ranges.set(ranges.size() - 1, new Range(previous.first(), reach(base, logs)));
            } else if (base > previous.last()) {
                ranges.add(new Range(base, reach(base, logs)));
            }
        }
        return new RestorableEntries(ranges);
    }

    private static long reach(long base, List<ArchivePiece> logs) {
        long last = base;
        for (ArchivePiece log : logs) {
            if (log.first().value() <= last + 1) {
                last = Math.max(last, log.last().value());
            }
        }
        return last;
    }

    boolean contains(long lsn) {
        return ranges.stream().anyMatch(range -> range.contains(lsn));
    }

    /** Returns the entries between the ranges. */
    List<Range> gaps() {
        List<Range> gaps = new ArrayList<>();
        for (int i = 1; i < ranges.size(); i++) {
            gaps.add(new Range(ranges.get(i - 1).last() + 1, ranges.get(i).first() - 1));
        }
        return gaps;
    }

    /** Returns the entries that only this has. */
    List<Range> minus(RestorableEntries other) {
        List<Range> rest = new ArrayList<>();
        for (Range range : ranges) {
            long next = range.first();
            for (Range kept : other.ranges) {
                if (kept.last() >= next && kept.first() <= range.last()) {
                    if (kept.first() > next) {
                        rest.add(new Range(next, kept.first() - 1));
                    }
                    next = kept.last() + 1;
                }
            }
            if (next <= range.last()) {
                rest.add(new Range(next, range.last()));
            }
        }
        return rest;
    }
}
