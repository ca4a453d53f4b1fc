package io.quorate.statemachine.subscribe;

import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Lsn;
import java.util.List;

/** Receives all entries of the application with their outcomes, from {@link Subscription#withOutcomes}. One thread calls it. */
@Stable
public interface AuditSubscriber {
    /** Returns the stored position, as {@link Subscriber#position} does. */
    default Lsn position() {
        return Lsn.ZERO;
    }

    /**
     * Takes the next entries. If this throws, they are delivered again.
     *
     * @param entries in LSN order; the list may be empty
     * @param upTo the position to store together with these entries
     */
    void take(List<AuditedEntry> entries, Lsn upTo);
}
