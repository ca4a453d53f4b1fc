package io.quorate.statemachine.store.hosted;

import io.quorate.wal.log.Lsn;
import java.util.Objects;
import java.util.Optional;

/**
 * Where the log of a former primary and that of its promoted standby part. That is before the promotion if the primary was restored from
 * a backup of its disks.
 *
 * @param common the successor has the same entries up to this one
 * @param doubt why the successor may also have some of the later entries; empty if it has none of them
 * @param successorRemoved whether the successor was removed since, so that it may lack the common entries too
 */
public record LogFork(Lsn common, Optional<String> doubt, boolean successorRemoved) {
    public LogFork(Lsn common, Optional<String> doubt) {
        this(common, doubt, false);
    }

    public LogFork {
        Objects.requireNonNull(common, "common");
        Objects.requireNonNull(doubt, "doubt");
    }
}
