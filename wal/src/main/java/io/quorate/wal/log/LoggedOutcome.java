package io.quorate.wal.log;

/**
 * What a leader had computed when it logged a batch: the digest of all outcomes up to an earlier batch. It fills the twelve free bytes of the
 * batch's header, so it names that batch and the start of the chain by their low bits only.
 *
 * @param index the low 32 bits of the earlier batch's consensus index
 * @param origin the low 16 bits of the LSN after which the chain of digests begins
 * @param digest 48 bits
 * @param inherited true if an earlier leader may have acknowledged some of those entries, and has not logged their outcomes
 */
public record LoggedOutcome(int index, short origin, long digest, boolean inherited) {
    /** The bits that a digest has. */
    public static final long DIGEST_MASK = (1L << 48) - 1;

    public LoggedOutcome {
        if ((digest & ~DIGEST_MASK) != 0) {
            throw new IllegalArgumentException("a digest has 48 bits: " + Long.toHexString(digest));
        }
    }
}
