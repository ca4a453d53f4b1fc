package io.quorate.wal.ship;

import io.quorate.wal.log.Lsn;
import java.util.function.Function;

/**
 * Finds the last entry that two logs have in common, by bisection. An entry's checksum covers its epoch and timestamp, so two logs that
 * have the same entry also have the same entries before it. Either log may have lost its beginning. Pure.
 */
public final class ForkSearch {
    private ForkSearch() {}

    /** How the two logs compare at one LSN. */
    public enum Match {
        SAME,
        DIFFERENT,
        /** At least one of the logs does not have the entry any more. */
        UNKNOWN;

        /** Compares two checksums, of which 0 stands for one that is not known. */
        public static Match of(int ours, int theirs) {
            if (ours == 0 || theirs == 0) {
                return UNKNOWN;
            }
            return ours == theirs ? SAME : DIFFERENT;
        }
    }

    /**
     * Where the fork is.
     *
     * @param common both logs have the same entries up to this one
     * @param atMost they have none in common after this one; equal to {@code common} if the fork was found exactly
     */
    public record Bounds(Lsn common, Lsn atMost) {}

    /**
     * Searches with a logarithmic number of comparisons, and with one if the logs are the same up to {@code end}.
     *
     * @param end the last entry that the logs may have in common
     */
    public static Bounds search(Lsn end, Function<Lsn, Match> compare) {
        long common = 0;
        long low = 0;
        long high = end.value();
        long next = high;
        while (low < high) {
            Match match = compare.apply(new Lsn(next));
            if (match == Match.DIFFERENT) {
                high = next - 1;
            } else {
                low = next;
                common = match == Match.SAME ? next : common;
            }
            next = high - (high - low) / 2;
        }
        return new Bounds(new Lsn(common), new Lsn(high));
    }
}
