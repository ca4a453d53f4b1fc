package io.quorate.statemachine.store.replica;

import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotNeed;
import java.util.List;
import java.util.Optional;

/** Keeps the entries that replication slots need. Called by the thread that applies. */
public interface EntryJournal {
    /** For replicas without one. */
    EntryJournal NONE = (entries, applied, need) -> {};

    /**
     * Takes entries that are in the store. Must not throw: what it cannot keep is its own matter.
     *
     * @param entries in order and without a hole: those that were applied since {@link SlotNeed#since} and the last call
     * @param applied the last entry that is in the store
     * @param need what slots need; empty if they need nothing, and then there are no entries
     */
    void committed(List<LogEntry> entries, Lsn applied, Optional<SlotNeed> need);
}
