package io.quorate.statemachine.store;

import static io.quorate.statemachine.store.KeyGaps.END;
import static io.quorate.statemachine.store.KeyGaps.isBefore;

import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.Bytes;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The disjoint ranges that a batch deletes from the store before its other changes are made. Immutable. */
public final class DeletedRanges {
    public static final DeletedRanges NONE = new DeletedRanges(new TreeMap<>());

    private final TreeMap<Bytes, Range> byStart;

    /**
     * The keys from {@code from} to before {@code end}, which may be {@link KeyGaps#END}.
     *
     * @param rowBytes the average size of its first keys with their values, from which the freed space is estimated
     */
    public record Range(Bytes from, Bytes end, long rowBytes) {
        /** Refuses an empty range. */
        public Range {
            if (!isBefore(from, end)) {
                throw new IllegalArgumentException("a range ends at " + end + ", which is not after " + from);
            }
        }
    }

    private DeletedRanges(TreeMap<Bytes, Range> byStart) {
        this.byStart = byStart;
    }

    public Collection<Range> all() {
        return Collections.unmodifiableCollection(byStart.values());
    }

    public boolean isEmpty() {
        return byStart.isEmpty();
    }

    DeletedRanges with(Range added) {
        TreeMap<Bytes, Range> ranges = new TreeMap<>();
        Range merged = added;
        for (Range old : byStart.values()) {
            if (isBefore(old.end(), added.from()) || isBefore(added.end(), old.from())) {
                ranges.put(old.from(), old);
            } else {
                merged = new Range(
                        isBefore(old.from(), merged.from()) ? old.from() : merged.from(),
                        isBefore(merged.end(), old.end()) ? old.end() : merged.end(),
                        Math.max(old.rowBytes(), merged.rowBytes()));
            }
        }
        ranges.put(merged.from(), merged);
        return new DeletedRanges(ranges);
    }

    /** Returns a view without the keys of these ranges. It never reads inside them. */
    StateView hiddenIn(StateView base) {
        return isEmpty() ? base : new Remainder(base);
    }

    private Optional<Range> covering(Bytes key) {
        return Optional.ofNullable(byStart.floorEntry(key))
                .map(Map.Entry::getValue)
                .filter(range -> isBefore(key, range.end()));
    }

    private final class Remainder implements StateView {
        private final StateView base;

        Remainder(StateView base) {
            this.base = base;
        }

        @Override
        public Optional<Bytes> get(Bytes key) {
            return covering(key).isPresent() ? Optional.empty() : base.get(key);
        }

        @Override
        public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
            Bytes end = to.orElse(END);
            Visits visits = new Visits(visitor);
            Bytes start = covering(from).map(Range::end).orElse(from);
            while (visits.wanted && isBefore(start, end)) {
                Map.Entry<Bytes, Range> next = byStart.higherEntry(start);
                boolean interrupted = next != null && isBefore(next.getKey(), end);
                base.scan(start, interrupted ? Optional.of(next.getKey()) : to, visits);
                start = interrupted ? next.getValue().end() : END;
            }
        }

        @Override
        public void scanReverse(Bytes from, Optional<Bytes> to, Visitor visitor) {
            Visits visits = new Visits(visitor);
            Bytes end = to.orElse(END);
            while (visits.wanted && isBefore(from, end)) {
                Map.Entry<Bytes, Range> previous = end == END ? byStart.lastEntry() : byStart.lowerEntry(end);
                boolean interrupted =
                        previous != null && isBefore(from, previous.getValue().end());
                Bytes start = interrupted ? previous.getValue().end() : from;
                if (isBefore(start, end)) {
                    base.scanReverse(start, KeyGaps.asLimit(end), visits);
                }
                end = interrupted ? previous.getKey() : from;
            }
        }
    }

    /** Remembers whether a visitor wants more. */
    private static final class Visits implements StateView.Visitor {
        private final StateView.Visitor visitor;
        private boolean wanted = true;

        Visits(StateView.Visitor visitor) {
            this.visitor = visitor;
        }

        @Override
        public boolean visit(Bytes key, Bytes value) {
            wanted = visitor.visit(key, value);
            return wanted;
        }
    }
}
