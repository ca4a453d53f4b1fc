package io.quorate.statemachine.app;

import io.quorate.wal.log.LogEntry;

/** What Quorate offers to an apply function besides the entry. It is valid only during the call. */
public interface ApplyContext {
    /** Returns the version of the apply function that the log agreed on for this entry, as {@link StateTransaction#applyVersion} does. */
    int applyVersion();

    /**
     * Returns the revision of the entry that is being applied. Give clients this number as a version, and not the LSN: the two are equal
     * until the shard is restored, recovered or promoted, but only LSNs are used again after that. Revisions rise, and stay below 2^53.
     */
    default long revisionOf(LogEntry entry) {
        return entry.lsn().value();
    }

    /** Returns the shard's timers. */
    default Timers timers() {
        return UnavailableTimers.INSTANCE;
    }
}
