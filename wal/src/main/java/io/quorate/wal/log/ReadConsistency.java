package io.quorate.wal.log;

import io.quorate.topology.api.Stable;
import java.time.Duration;

/** How fresh a read must be. */
@Stable
public sealed interface ReadConsistency {
    ReadConsistency LINEARIZABLE = new Linearizable();
    ReadConsistency EVENTUAL = new Eventual();

    /** Sees every write that was acknowledged before the read began, and uses no clock to know it. */
    record Linearizable() implements ReadConsistency {}

    /**
     * Sees every write that was acknowledged more than {@code bound} before the read began, by the reading replica's own
     * monotonic clock.
     */
    record BoundedStaleness(Duration bound) implements ReadConsistency {
        public BoundedStaleness {
            if (bound.isNegative()) {
                throw new IllegalArgumentException("staleness bound < 0: " + bound);
            }
        }
    }

    /** Sees at least everything up to an LSN: read your own writes by the LSN of the last one. */
    record Session(Lsn atLeast) implements ReadConsistency {}

    /**
     * Sees the write that has a {@linkplain AppendOutcome.Committed#revision revision}, and all before it. If a restore, recovery or
     * promotion has lost that write, the read fails with {@link RejectReason#OTHER_HISTORY}. {@link Session} cannot tell, because LSNs
     * are used again.
     */
    record After(long revision) implements ReadConsistency {
        public After {
            if (revision < 0) {
                throw new IllegalArgumentException("revision < 0: " + revision);
            }
        }
    }

    /** Sees some prefix of the log. */
    record Eventual() implements ReadConsistency {}
}
