package io.quorate.wal.recovery;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Finds the intact records of a log file, before and after any damage. The records have consecutive numbers and checksums.
 *
 * <p>A client's value may look like a record. The scan therefore steps over a damaged record by its length where that is still known, and
 * never looks inside. Otherwise it searches every offset, and keeps the runs of records whose numbers fit together. A forged record then
 * collides with the real one that follows it. It goes unnoticed only if no real record with a conflicting number is intact.
 */
public final class RecordScan {

    private static final int MAX_RUNS = 4096;

    /** A record may end with this many zeros, which look like the padding of the file. */
    private static final int TRAILING_ZEROS = 4;

    private static final long CHECKSUM_BUDGET_FACTOR = 16;
    private static final long LEAST_CHECKSUM_BUDGET = 1L << 28;

    /** The records of one file. Each stores its length twice. */
    public interface Format {
        /** Returns the length of the smallest record, in bytes. */
        int leastBytes();

        /** Returns the length of the record at an offset if both of its lengths agree, and otherwise 0. Computes no checksum. */
        long lengthAt(long offset) throws IOException;

        /** Returns what the length of a record may be whose lengths disagree. */
        List<Long> possibleLengthsAt(long offset) throws IOException;

        /** Returns the number of the record at an offset if it is intact. */
        OptionalLong numberAt(long offset) throws IOException;
    }

    /**
     * Consecutive records that are all intact, or all damaged.
     *
     * @param end the offset after the last one, which lies beyond the file if that was cut
     * @param last the number of the last one, or {@link LogGap#UNKNOWN}
     */
    public record Stretch(boolean intact, long offset, long end, long first, long last) {}

    private final Format format;
    private final long end;

    private RecordScan(Format format, long end) {
        this.format = format;
        this.end = end;
    }

    /**
     * Divides a file into stretches, in their order.
     *
     * @param start the offset of the first record
     * @param end the offset after which there is only padding
     * @param first the number of the first record
     */
    public static List<Stretch> of(Format format, long start, long end, long first) throws IOException {
        return new RecordScan(format, end).from(start, first);
    }

    private List<Stretch> from(long start, long first) throws IOException {
        List<Stretch> found = new ArrayList<>();
        Optional<List<Stretch>> searched = Optional.empty();
        long at = start;
        long next = first;
        while (at < end) {
            Optional<Stretch> known = known(at, next);
            if (known.isEmpty() && searched.isEmpty()) {
                searched = Optional.of(consistent(search(at, next)));
            }
            Stretch stretch = known.isPresent() ? known.get() : upToNextRun(at, next, searched.get());
            found.add(stretch);
            at = stretch.end();
            next = stretch.last() + 1;
        }
        return found;
    }

    /** Returns what begins at the boundary of a record, unless its length is lost. */
    private Optional<Stretch> known(long at, long number) throws IOException {
        if (isRecord(at, number)) {
            return Optional.of(run(at, number));
        }
        long length = format.lengthAt(at);
        if (length == 0) {
            length = confirmedLength(at, number);
        }
        return length == 0 ? Optional.empty() : Optional.of(new Stretch(false, at, at + length, number, number));
    }

    private long confirmedLength(long at, long number) throws IOException {
        List<Long> lengths = format.possibleLengthsAt(at).stream()
                .filter(length -> length >= format.leastBytes())
                .toList();
        for (long length : lengths) {
            if (isRecord(at + length, number + 1)) {
                return length;
            }
        }
        // A wrong length can reach the end by chance, but then the other one leads to a record, if only a damaged one.
        for (long length : lengths) {
            if (at + length < end && format.lengthAt(at + length) > 0) {
                return 0;
            }
        }
        return lengths.stream()
                .filter(length -> at + length >= end && at + length <= end + TRAILING_ZEROS)
                .findFirst()
                .orElse(0L);
    }

    private boolean isRecord(long at, long number) throws IOException {
        return at < end && format.numberAt(at).equals(OptionalLong.of(number));
    }

    private Stretch run(long offset, long first) throws IOException {
        long at = offset;
        long last = first - 1;
        do {
            at += format.lengthAt(at);
            last++;
        } while (isRecord(at, last + 1));
        return new Stretch(true, offset, at, first, last);
    }

    private Stretch upToNextRun(long at, long number, List<Stretch> runs) {
        return runs.stream()
                .filter(run -> fits(at, number, run))
                .findFirst()
                .map(run -> new Stretch(false, at, run.offset(), number, run.first() - 1))
                .orElse(new Stretch(false, at, end, number, LogGap.UNKNOWN));
    }

    /** Returns true if a run can follow the damaged records that begin at an offset with a number. */
    private boolean fits(long at, long number, Stretch run) {
        return run.first() > number && run.first() - number <= (run.offset() - at) / format.leastBytes();
    }

    /** The budget ends a search through values that were made to look like very many long records. */
    private List<Stretch> search(long lostAt, long lostNumber) throws IOException {
        List<Stretch> runs = new ArrayList<>();
        long budget = Math.max(LEAST_CHECKSUM_BUDGET, CHECKSUM_BUDGET_FACTOR * (end - lostAt));
        long at = lostAt + 1;
        while (at < end && budget > 0 && runs.size() < MAX_RUNS) {
            long length = format.lengthAt(at);
            long number = length == 0 ? -1 : format.numberAt(at).orElse(-1);
            if (fits(lostAt, lostNumber, new Stretch(true, at, at + length, number, number))) {
                runs.add(run(at, number));
                at = runs.get(runs.size() - 1).end();
            } else {
                budget -= Math.min(length, end - at);
                at++;
            }
        }
        return runs;
    }

    /** Chooses the runs that fit together and have the most bytes. A run that reaches the end of the file outweighs all others. */
    private List<Stretch> consistent(List<Stretch> runs) {
        long[] weight = new long[runs.size()];
        int[] before = new int[runs.size()];
        int best = -1;
        for (int i = 0; i < runs.size(); i++) {
            Stretch run = runs.get(i);
            before[i] = -1;
            for (int j = 0; j < i; j++) {
                if (fits(runs.get(j).end(), runs.get(j).last() + 1, run) && weight[j] > weight[i]) {
                    weight[i] = weight[j];
                    before[i] = j;
                }
            }
            weight[i] += run.end() - run.offset();
            if (best < 0 || weight[i] >= weight[best] || run.end() >= end) {
                best = i;
            }
        }
        Deque<Stretch> chosen = new ArrayDeque<>();
        for (int i = best; i >= 0; i = before[i]) {
            chosen.addFirst(runs.get(i));
        }
        return List.copyOf(chosen);
    }
}
