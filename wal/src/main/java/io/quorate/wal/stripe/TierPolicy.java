package io.quorate.wal.stripe;

import io.quorate.topology.layout.Redundancy;
import java.util.Objects;

/**
 * When segments of a shard's committed log move from copies on all members to stripes.
 *
 * @param form of the stripes
 * @param keepBytes newest log that stays as copies, 0 or more
 */
public record TierPolicy(StripeForm form, long keepBytes) {
    public TierPolicy {
        Objects.requireNonNull(form, "form");
        if (keepBytes < 0) {
            throw new IllegalArgumentException("keeping " + keepBytes + " bytes of log as copies");
        }
    }

    /** Chunks of 1 MiB, and 256 MiB of log as copies. */
    public static TierPolicy of(Redundancy redundancy) {
        return new TierPolicy(new StripeForm(redundancy, 1 << 20), 256L << 20);
    }

    /** The same size of chunks, and as much log as copies. */
    public TierPolicy with(Redundancy redundancy) {
        return new TierPolicy(new StripeForm(redundancy, form.chunkBytes()), keepBytes);
    }
}
