package io.quorate.tables.messages;

import java.util.UUID;

/**
 * The ids of origins. From feature level 14, a sender takes a new origin in each leader's epoch. One leader's entries never fork, so an
 * origin and a position name one message in every history, even if a recovery keeps uncommitted entries.
 *
 * <p>The origins of one timeline form a <em>series</em>, within which positions rise. The id tells the series and the order, so a sender and
 * a receiver can each fold old origins into one without agreeing on when:
 *
 * <pre>
 * bits  24 tag | 40 series | 24 number, from 1 | 40 hash of the entry that sent the first message
 * </pre>
 *
 * <p>The id with the number 0 and the hash 0 stands for the series, and is the key of what has been folded. An origin from below level 14
 * is a plain hash, and is a series of its own.
 */
public final class Origins {
    /** How many origins of a series a receiver keeps apart. A recovery is exact if its survivors have missed fewer. */
    public static final int KEPT_BY_RECEIVER = 16;

    /** A sender keeps more, because a receiver of release 0.9 takes an origin that its sender has folded for an undone one. */
    static final int KEPT_BY_SENDER = 64;

    private static final long TAG = 0x51_0e_14L;
    private static final int HASH_BITS = 40;
    private static final long HASH_MASK = (1L << HASH_BITS) - 1;
    private static final long LAST_NUMBER = (1L << 24) - 1;

    private Origins() {}

    /** Returns true for an origin of one epoch, and for the id of a series of such origins. */
    public static boolean isByEpoch(UUID origin) {
        return origin.getMostSignificantBits() >>> HASH_BITS == TAG;
    }

    public static UUID seriesOf(UUID origin) {
        return isByEpoch(origin) ? new UUID(origin.getMostSignificantBits(), 0) : origin;
    }

    public static boolean inOneSeries(UUID one, UUID other) {
        return seriesOf(one).equals(seriesOf(other));
    }

    /** Returns true for the id under which the old origins of a series are folded. */
    public static boolean isFolded(UUID origin) {
        return isByEpoch(origin) && numberOf(origin) == 0;
    }

    /** Returns true if the first id names the second origin, or the series into which that is folded at some time. */
    public static boolean includes(UUID id, UUID origin) {
        return id.equals(origin) || id.equals(seriesOf(origin));
    }

    static long numberOf(UUID origin) {
        return isByEpoch(origin) ? origin.getLeastSignificantBits() >>> HASH_BITS : 0;
    }

    /** Returns true if a shard that keeps some origins up to the newest one has folded another origin of that series. */
    static boolean isOlder(UUID origin, UUID newest, int kept) {
        return numberOf(origin) <= numberOf(newest) - kept;
    }

    /** Begins a series. */
    static UUID first(UUID hash) {
        return numbered(TAG << HASH_BITS | hash.getMostSignificantBits() & HASH_MASK, 1, hash);
    }

    static UUID next(UUID previous, UUID hash) {
        return numberOf(previous) == LAST_NUMBER
                ? first(hash)
                : numbered(previous.getMostSignificantBits(), numberOf(previous) + 1, hash);
    }

    private static UUID numbered(long series, long number, UUID hash) {
        return new UUID(series, number << HASH_BITS | hash.getLeastSignificantBits() & HASH_MASK);
    }
}
