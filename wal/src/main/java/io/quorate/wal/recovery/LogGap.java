package io.quorate.wal.recovery;

import io.quorate.wal.log.Bytes;

/**
 * Consecutive entries that a closed log cannot deliver.
 *
 * @param last {@link #UNKNOWN} if the number of entries cannot be told
 * @param place where they were, in words for an operator
 * @param remains the unchecked bytes of the first one, if there are any
 */
public record LogGap(Kind kind, long first, long last, String place, Bytes remains) {

    /** Stands for an end that is not known. */
    public static final long UNKNOWN = Long.MAX_VALUE;

    /** Why the entries cannot be delivered. */
    public enum Kind {
        /** Their bytes are there, but fail their checks. */
        DAMAGED,
        /** Their file was deleted or cut, so that nothing of them is left to keep. */
        MISSING
    }

    /** Returns a gap that a deleted or cut file has left. */
    public static LogGap missing(long first, long last, String place) {
        return new LogGap(Kind.MISSING, first, last, place, Bytes.EMPTY);
    }

    /** Returns a clause for an operator. */
    public String describe() {
        String entries = first == last
                ? "entry " + first + " is"
                : last == UNKNOWN
                        ? "the entries from " + first + " on are"
                        : "entries " + first + " to " + last + " are";
        return entries + (kind == Kind.DAMAGED ? " damaged (" : " missing (") + place + ")";
    }
}
