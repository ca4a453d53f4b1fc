package io.quorate.wal.ship;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;

/**
 * A digest of what the entries after {@code origin} and up to {@code lsn} did. It is a sum over those entries, so two chains that began at
 * different entries keep a constant distance for as long as their outcomes are equal.
 */
public record OutcomeDigest(long origin, long lsn, long value) {
    /** Returns true if both begin at the same entry, and applying the log has given them different results. */
    public boolean contradicts(OutcomeDigest other) {
        return origin == other.origin && !equals(other);
    }

    /** Writes the two LSNs as varints, and the value in eight bytes. */
    public static Encoder write(Encoder out, OutcomeDigest digest) {
        return out.number(digest.origin).number(digest.lsn).u64(digest.value);
    }

    public static OutcomeDigest read(Decoder in) {
        return new OutcomeDigest(in.number(), in.number(), in.u64());
    }
}
