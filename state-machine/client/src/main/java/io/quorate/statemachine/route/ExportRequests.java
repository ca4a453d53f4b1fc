package io.quorate.statemachine.route;

import io.quorate.wal.log.Bytes;
import java.util.UUID;

/** The requests that a node may make of an application on behalf of a reader who exports it. Pure. */
public interface ExportRequests {
    /** Returns true if the query reads one bounded page, and runs no handler. */
    boolean isExportQuery(Bytes query);

    /** Returns the command that holds the shard's incoming messages for some time, or releases them if that is 0. */
    Bytes hold(UUID id, long millis);
}
