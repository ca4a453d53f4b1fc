package io.quorate.statemachine.store.watch;

import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.Bytes;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The keys and ranges that one query has read, including those that held nothing. The query's thread owns it until the query has ended. */
public final class ReadSet {
    /** More spans are replaced by one that covers them all. */
    private static final int MAX_SPANS = 512;

    private static final int SPAN_BYTES = 256;

    /** The keys from one up to before another, or to the end. */
    record Span(Bytes from, Optional<Bytes> to) {
        boolean contains(Bytes key) {
            return from.compareTo(key) <= 0 && (to.isEmpty() || key.compareTo(to.get()) < 0);
        }

        /** Returns a prefix that all its keys have. */
        Bytes prefix() {
            return StateView.endOfPrefix(from).equals(to) ? from : commonPrefix(from, to.orElse(Bytes.EMPTY));
        }

        private Span cover(Span other) {
            return new Span(
                    from.compareTo(other.from) <= 0 ? from : other.from,
                    to.flatMap(end -> other.to.map(otherEnd -> end.compareTo(otherEnd) >= 0 ? end : otherEnd)));
        }
    }

    private final Set<Span> spans = new HashSet<>();
    private boolean known;

    private static Bytes commonPrefix(Bytes one, Bytes other) {
        int length = 0;
        while (length < one.length() && length < other.length() && one.at(length) == other.at(length)) {
            length++;
        }
        return one.slice(0, length);
    }

    /** Returns a view that adds what is read through it to this set. */
    public StateView recording(StateView state) {
        known = true;
        return new Recording(state);
    }

    /** Returns false if the query had no view, because its application keeps its own state. Any batch may then change its result. */
    boolean isKnown() {
        return known;
    }

    Collection<Span> spans() {
        return spans;
    }

    boolean containsAny(List<Bytes> keys) {
        return spans.stream().anyMatch(span -> keys.stream().anyMatch(span::contains));
    }

    /** Estimates its memory while it waits. */
    public long heapBytes() {
        return spans.stream()
                .mapToLong(span -> SPAN_BYTES
                        + span.from.length()
                        + span.to.map(Bytes::length).orElse(0))
                .sum();
    }

    private void add(Bytes from, Optional<Bytes> to) {
        spans.add(new Span(from.compact(), to.map(Bytes::compact)));
        if (spans.size() > MAX_SPANS) {
            Span all = spans.stream().reduce(Span::cover).orElseThrow();
            spans.clear();
            spans.add(all);
        }
    }

    private static Optional<Bytes> successor(Bytes key) {
        byte[] next = new byte[key.length() + 1];
        key.copyTo(next, 0);
        return Optional.of(Bytes.wrap(next));
    }

    /** A scan depends only on the keys up to the one at which its visitor stopped it. */
    private static final class Stop implements StateView.Visitor {
        private final StateView.Visitor visitor;
        private Optional<Bytes> at = Optional.empty();

        Stop(StateView.Visitor visitor) {
            this.visitor = visitor;
        }

        @Override
        public boolean visit(Bytes key, Bytes value) {
            boolean more = visitor.visit(key, value);
            if (!more) {
                at = Optional.of(Bytes.wrap(key.toArray()));
            }
            return more;
        }
    }

    private final class Recording implements StateView {
        private final StateView state;

        Recording(StateView state) {
            this.state = state;
        }

        @Override
        public boolean owns(Bytes routingKey) {
            return state.owns(routingKey);
        }

        @Override
        public boolean ownsAll(Bytes from, Optional<Bytes> to) {
            return state.ownsAll(from, to);
        }

        @Override
        public Optional<Bytes> get(Bytes key) {
            add(key, successor(key));
            return state.get(key);
        }

        @Override
        public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
            Stop stop = new Stop(visitor);
            try {
                state.scan(from, to, stop);
            } finally { // A visitor may throw a refusal, which is a result too.
                add(from, stop.at.flatMap(ReadSet::successor).or(() -> to));
            }
        }

        @Override
        public void scanReverse(Bytes from, Optional<Bytes> to, Visitor visitor) {
            Stop stop = new Stop(visitor);
            try {
                state.scanReverse(from, to, stop);
            } finally {
                add(stop.at.orElse(from), to);
            }
        }
    }
}
