package io.quorate.wal.archive;

import java.util.Optional;

/** A store whose place is not enough to reach it, so that an advised command must name its server too. */
public interface RemoteStore extends ArchiveStore {
    /** Returns whether it uses another server than its provider's default. */
    boolean hasEndpoint();

    /** Returns its region, unless that comes from the environment. */
    Optional<String> region();
}
