package io.quorate.statemachine.shard.log;

import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Where a replica gets committed entries that slots need and that are not here. */
public interface MissingEntries {
    /**
     * Committed entries from an LSN on, by the first member that has them; empty if none has, or answers.
     *
     * @param wholeSegment from the beginning of the segment on that has the LSN, which is the same everywhere
     */
    CompletableFuture<List<LogEntry>> read(Lsn from, boolean wholeSegment);
}
