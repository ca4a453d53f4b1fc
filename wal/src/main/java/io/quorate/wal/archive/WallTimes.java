package io.quorate.wal.archive;

import io.quorate.wal.log.Lsn;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What wall clocks showed when entries were logged. Entries carry cluster time, which stands still from the last entry of one leader to the
 * first of the next, and so falls behind. Where it is not known by how much, entries are dated too late: who restores up to a moment may
 * miss some from before it, and gets none from behind it.
 *
 * @param spans in the order of the log
 */
public record WallTimes(List<Span> spans) {
    /** Of an empty archive. */
    public static final WallTimes NONE = new WallTimes(List.of());

    /** Readings that differ by less are taken for the same. */
    private static final long TOLERANCE_MILLIS = 50;

    /**
     * Entries from one on, up to the next span.
     *
     * @param millis cluster time of the first
     * @param behindMillis wall time less cluster time
     * @param estimated whether that was not seen by the leader of this epoch
     */
    public record Span(Lsn first, long epoch, long millis, long behindMillis, boolean estimated) {
        long wallMillis() {
            return millis + behindMillis;
        }
    }

    /**
     * Where the log reaches a moment.
     *
     * @param lsn no entry behind it is from before the moment
     * @param millis nor one of a later cluster time
     * @param estimated whether it rests on a span that is
     */
    public record Bound(Lsn lsn, long millis, boolean estimated) {}

    public WallTimes {
        spans = spans.stream().sorted(Comparator.comparing(Span::first)).toList();
    }

    private Optional<Span> spanOf(Lsn lsn) {
        return spans.stream()
                .takeWhile(span -> span.first().compareTo(lsn) <= 0)
                .reduce((earlier, later) -> later);
    }

    /** With what a leader sees now. Of an earlier epoch, what its own leader saw stands; within one a clock is followed forward only. */
    WallTimes with(Span seen) {
        boolean known = spanOf(seen.first())
                .filter(span -> span.epoch() == seen.epoch())
                .filter(span -> seen.estimated() || seen.behindMillis() < span.behindMillis() + TOLERANCE_MILLIS)
                .isPresent();
        Stream<Span> others = spans.stream().filter(span -> !span.first().equals(seen.first()));
        return known
                ? this
                : new WallTimes(Stream.concat(others, Stream.of(seen)).toList());
    }

    /** Without what concerns only entries before one. */
    WallTimes from(Lsn lsn) {
        return new WallTimes(spans.subList(spanOf(lsn).map(spans::indexOf).orElse(0), spans.size()));
    }

    /** When an entry with a cluster time was logged. */
    public Instant of(Lsn lsn, long millis) {
        return Instant.ofEpochMilli(millis + spanOf(lsn).map(Span::behindMillis).orElse(0L));
    }

    /**
     * What was logged up to a moment.
     *
     * @throws IllegalArgumentException if clocks showed it twice
     */
    public Bound upTo(Instant moment) {
        long wall = moment.toEpochMilli();
        long millis = wall;
        boolean estimated = false;
        for (int i = 0; i < spans.size(); i++) {
            Span span = spans.get(i);
            if (span.wallMillis() > wall || i > 0 && span.millis() > millis) {
                requireLater(spans.subList(i, spans.size()), moment);
                return new Bound(
                        new Lsn(span.first().value() - 1),
                        i > 0 ? millis : wall - span.behindMillis(),
                        estimated || span.estimated() && span.millis() <= millis);
            }
            millis = wall - span.behindMillis();
            estimated = span.estimated();
        }
        return new Bound(new Lsn(Long.MAX_VALUE), millis, estimated);
    }

    private static void requireLater(List<Span> rest, Instant moment) {
        for (Span span : rest) {
            if (span.wallMillis() + TOLERANCE_MILLIS < moment.toEpochMilli()) {
                throw new IllegalArgumentException("it was " + moment + " twice: at entry " + span.first()
                        + " the leaders' clocks went back to " + Instant.ofEpochMilli(span.wallMillis())
                        + "; name an entry instead, see 'quorate archive list --json'");
            }
        }
    }
}
