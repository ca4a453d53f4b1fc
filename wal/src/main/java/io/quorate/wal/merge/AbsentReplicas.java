package io.quorate.wal.merge;

import java.time.Duration;

/** What happens to a gossip replica that is removed while it is away. */
public final class AbsentReplicas {
    /** How long the members take the writes of a replica that was removed while it was away. */
    public static final Duration GRACE = Duration.ofDays(7);

    /** What an operator must know about a replica that is removed while it is away. */
    public static final String OUTSTANDING_WRITES =
            "writes that no other replica has are lost unless it returns with its disk: within " + GRACE.toDays()
                    + " days they are merged, and later they are set aside for 'quorate salvage'";

    private AbsentReplicas() {}
}
