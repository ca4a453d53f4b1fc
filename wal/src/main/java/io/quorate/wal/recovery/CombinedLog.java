package io.quorate.wal.recovery;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * One log, put together from the intact parts of several replicas' logs.
 *
 * <p>It ends as the most up-to-date log does (Raft, 5.4.1), and is chosen from there backwards. A log that has a chosen entry agrees with
 * the result on all earlier ones (log matching, 5.3), so it may fill their gaps. An entry that no such log has stays a gap, unless another
 * log has it from the leader of the next entry.
 *
 * @param pieces in ascending order
 */
public record CombinedLog(List<Piece> pieces) {

    /** Consecutive intact entries of one epoch. */
    public record Span(long epoch, long first, long last) {}

    /** A span, and the name of a log that has it. */
    public record Piece(String log, Span span) {}

    private static final Comparator<Piece> BY_RECENCY = Comparator.<Piece>comparingLong(piece -> piece.span.epoch)
            .thenComparingLong(piece -> piece.span.last)
            .thenComparing(Piece::log);

    public CombinedLog {
        pieces = List.copyOf(pieces);
    }

    /** Combines logs, which are given by their names. */
    public static CombinedLog of(Map<String, List<Span>> logs) {
        List<Piece> all = new ArrayList<>();
        TreeSet<Long> starts = new TreeSet<>();
        logs.forEach((log, spans) -> spans.forEach(span -> {
            all.add(new Piece(log, span));
            starts.addAll(List.of(span.first, span.last + 1));
        }));
        Deque<Piece> chosen = new ArrayDeque<>();
        Set<String> matching = new HashSet<>();
        Optional<Piece> top = all.stream().max(BY_RECENCY);
        top.ifPresent(piece -> matching.add(piece.log));
        long last = top.map(piece -> piece.span.last).orElse(-1L);
        for (long first : starts.headSet(last, true).descendingSet()) {
            List<Piece> here = all.stream()
                    .filter(piece -> piece.span.first <= first && first <= piece.span.last)
                    .toList();
            long nextEpoch = chosen.isEmpty() ? top.orElseThrow().span.epoch : chosen.peekFirst().span.epoch;
            Optional<Piece> best = here.stream()
                    .filter(piece -> piece.span.epoch == nextEpoch
                            || piece.span.epoch < nextEpoch && matching.contains(piece.log))
                    .max(BY_RECENCY);
            if (best.isPresent()) {
                long epoch = best.get().span.epoch;
                here.stream().filter(piece -> piece.span.epoch == epoch).forEach(piece -> matching.add(piece.log));
                chosen.addFirst(new Piece(best.get().log, new Span(epoch, first, last)));
            }
            last = first - 1;
        }
        return new CombinedLog(List.copyOf(chosen));
    }

    /** Returns the last index; -1 if it has no entry. */
    public long last() {
        return pieces.isEmpty() ? -1 : pieces.get(pieces.size() - 1).span.last;
    }

    /** Returns the part that continues a checkpoint, up to the first gap. It is empty if the checkpoint is of another log. */
    public CombinedLog after(long epoch, long index) {
        List<Piece> following = new ArrayList<>();
        long next = index + 1;
        for (Piece piece : pieces) {
            Span span = piece.span;
            if (span.first <= index && index <= span.last && span.epoch != epoch) {
                break;
            }
            if (span.first <= next && next <= span.last && span.epoch >= epoch) {
                following.add(new Piece(piece.log, new Span(span.epoch, next, span.last)));
                next = span.last + 1;
            }
        }
        return new CombinedLog(following);
    }
}
